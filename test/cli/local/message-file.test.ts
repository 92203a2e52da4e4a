import fc from 'fast-check';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { readMessages } from '../../../cli/local/message-file.ts';
import { saved } from './saved-file.ts';

beforeEach(() => void vi.spyOn(console, 'error').mockImplementation(() => {}));
afterEach(() => vi.mocked(console.error).mockRestore());

const read = (content: string | Uint8Array) => readMessages(saved(content));
const bodies = ['{"name":"Jörg 🎉"}', '{"10":1.0,"9":9007199254740993}'];
const lines = bodies.join('\n');

test.each([
  ['a byte order mark', `\ufeff${lines}`],
  ['files with a mark, joined', bodies.map((body) => `\ufeff${body}\n`).join('')],
  ['CRLF and blank lines', `\r\n${bodies.join('\r\n\r\n')}\r\n`],
  ['CR', bodies.join('\r')],
  ['UTF-16', Buffer.from(`\ufeff${lines}`, 'utf16le')],
  ['UTF-16 without a mark', Buffer.from(lines, 'utf16le')],
  ['big-endian UTF-16', Buffer.from(`\ufeff${lines}`, 'utf16le').swap16()],
  ['an array', `[\n\t${bodies.join(',\n\t')}\n]\n`],
])('%s gives the same messages', (_, content) => {
  expect(read(content)).toEqual(bodies);
  expect(console.error).not.toHaveBeenCalled();
});

test('Windows-1252 is decoded, with a notice', () => {
  expect(read(Buffer.from('"Jörg \x80"', 'latin1'))).toEqual(['"Jörg €"']);
  expect(console.error).toHaveBeenCalledWith(expect.stringContaining('read as Windows-1252'));
});

test('any pretty-printed array gives its items', () => {
  const givesItems = fc.property(fc.array(fc.jsonValue(), { minLength: 1 }), (items) => {
    expect(read(JSON.stringify(items, null, 2))).toEqual(items.map((item) => JSON.stringify(item)));
  });
  fc.assert(givesItems, { seed: 1, numRuns: 50 });
});

test('a pretty-printed object is one message', () => {
  expect(read('{\n  "a": [1, 2],\n  "b": "c, d"\n}')).toEqual(['{"a":[1,2],"b":"c, d"}']);
});

test('objects as jq prints them are a message each', () => {
  expect(read('{\n  "a": {\n  }\n}\n{\n  "b": 2\n}\n')).toEqual(['{"a":{}}', '{"b":2}']);
});

test('a body that only resembles an export is sent as it is', () => {
  const body = '{"id":"1","key":"k","reason":"r","body":"b","attributes":{}}';
  expect(read(body)).toEqual([body]);
});

test('an array on one line is one message, with a notice', () => {
  expect(read('[1,2]\n')).toEqual(['[1,2]']);
  expect(console.error).toHaveBeenCalledWith(expect.stringContaining('its array is one message'));
});

test.each([
  [/line 3 of \S+ is no JSON/, '1\n\nhush'],
  [/syntax error in line 4/, '[\n[\n"hush",\n],\n1\n]'],
  [/syntax error in line 1/, '{"hush":NaN}\n{}'],
  [/syntax error in line 2/, '[\n"hush",\n'],
  [/syntax error in line 3/, '[\n"hush"\n"hush"\n]'],
  [/message 2 of \S+ has the character U\+FFFE/, '[\n1,"hush\uffff"]'],
  [/syntax error in line 5/, '{\n"a":1\n}\n{\n"hush" 1\n}'],
  [
    /line 1 of \S+ is a dead letter whose "body"/,
    '{"id":"1","reason":"r","unknownSteps":[],"body":["hush"]}',
  ],
  [/line 2 is not UTF-8/, Buffer.concat([Buffer.from('"ö"\n'), Buffer.from('"hush ö"', 'latin1')])],
  [/it is not text/, 'PK\x03\x04\0\0hush'],
  [/it is not text/, Buffer.from('"hush"', 'utf16le').subarray(0, -1)],
])('refuses with %s, and quotes nothing', (words, content) => {
  expect(() => read(content)).toThrow(words);
  expect(() => read(content)).not.toThrow('hush');
});
