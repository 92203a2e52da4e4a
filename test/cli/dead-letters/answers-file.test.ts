// A file of answers is read as it was meant, or refused as a whole.
import { expect, test } from 'vitest';
import { readAnswersFile, unmatchedLines, unmatchedNotes } from '../../../cli/dead-letters/answers/file.ts';
import { saved } from '../local/saved-file.ts';

const read = (content: string | Uint8Array) => readAnswersFile(saved(content));
const lines = [
  { id: 'a', key: 'hush', step: 'pay:YQ==', done: true, result: { to: 'Jörg, "J"' }, note: 'by phone' },
  { id: 'b', unknownSteps: ['courier'], done: false, result: null },
];
const jsonLines = lines.map((line) => JSON.stringify(line)).join('\r\n');

test.each([
  ['JSON lines', jsonLines],
  ['UTF-16', Buffer.from(`\ufeff${jsonLines}`, 'utf16le')],
  ['an array on one line', JSON.stringify(lines)],
  ['an indented array', JSON.stringify(lines, null, 2)],
  ['the output of jq', lines.map((line) => JSON.stringify(line, null, 2)).join('\n')],
])('%s', (_, content) => {
  expect([...read(content).byId.values()].flat()).toMatchObject([
    { id: 'a', answer: { name: 'pay:YQ==', status: 'done', result: { to: 'Jörg, "J"' } } },
    { id: 'b', answer: { name: 'courier', status: 'again' } },
  ]);
});

test.each([
  ['hush', 'is no JSON'],
  ['"hush"', 'not a JSON object'],
  ['{"key":"hush","step":"s","done":false}', '"id" must be'],
  ['{"id":"c","step":"s"}', '"done" must be'],
  ['{"id":"c","step":"s","done":"false"}', '"done" must be'],
  ['{"id":"c","step":"s","done":true,"done":false}', '"done" twice'],
  ['{"id":"c","step":"s","done":false,"result":"hush"}', 'there is a "result"'],
  ['{"id":"c","step":"s","done":true,"reslut":"hush"}', '"result" is missing'],
  ['{"id":"c","step":"s","done":true,"result":[9400111899223197428490]}', 'would be rounded'],
  ['{"id":"c","step":"s","done":true,"result":9.40011E+21}', 'would be rounded'],
  [`{"id":"c","step":"s","done":true,"result":"${'hush'.repeat(20_000)}"}`, 'cannot be stored'],
  ['{"id":"c","done":false}', '"step" must be'],
  ['{"id":"c","step":["s"],"unknownSteps":["s"],"done":false}', '"step" must be'],
  ['{"id":"c","unknownSteps":["s","t"],"done":false}', 'has 2 unknown steps; write one line for each'],
  ['{"id":"c","unknownSteps":[],"done":false}', 'has no unknown step; remove the line'],
  ['{"id":"c","unknownSteps":[]}', 'has no unknown step; remove the line'],
  ['{"id":"c","unknownSteps":null,"done":false}', 'export it again with --table'],
  ['{"id":"c","step":"","done":false}', '1 to 128 characters'],
  ['{"id":"b","step":"courier","done":true,"result":"hush"}', 'contradicts line 2'],
  ['{"id":"c","key":"hush","step":"pay:YQ==","done":false}', 'contradicts line 1'],
])('bad line %# is named, and not quoted', (line, words) => {
  const readAll = () => read(`${jsonLines}\n\n${line}`);
  expect(readAll).toThrow(new RegExp(`^line 4 of .*${words}`));
  expect(readAll).not.toThrow('hush');
});

test('an item of an array is named by the line where it starts', () => {
  expect(() => read(JSON.stringify([lines[0], { id: 'c' }], null, 2))).toThrow(/^line 12 of/);
});

test('an empty file is refused', () => {
  expect(() => read('\n')).toThrow('has no answers');
});

test('lines that matched nothing are given as ranges', () => {
  const file = read([...'abcde'].map((id) => `{"id":"${id}","step":"s","done":false}`).join('\n'));
  expect(unmatchedNotes(file, unmatchedLines(file, [{ messageId: 'd' }]), false)[0]).toMatch(
    /nothing: 1-3, 5\.$/,
  );
});
