// On a Node.js that is too old, the command says so before it loads anything else.
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { refusedNode } from '../../lib/core/node-version.ts';

const older = (version: string) =>
  `data:text/javascript,Object.defineProperty(process,'versions',{value:{...process.versions,node:'${version}'}})`;

test('on an older Node.js every command says in one line which version it needs, and exits with 1', () => {
  for (const command of ['local', 'dlq']) {
    const { status, stdout, stderr } = spawnSync(
      process.execPath,
      ['--import', older('20.20.2'), 'cli/main.ts', command],
      { encoding: 'utf8' },
    );
    expect({ status, stdout, stderr }).toEqual({
      status: 1,
      stdout: '',
      stderr: 'Node.js 20.20.2; sqs-once needs 22 or newer\n',
    });
  }
});

test.each([
  "consumeOnce({ scope: 'a' }, () => {})",
  "receiveOnce({ scope: 'a', caller: 'public' }, () => {})",
])('%s says so at cold start', (call) => {
  const program = `(await import('./lib/index.ts')).${call}`;
  const { stderr } = spawnSync(process.execPath, ['--import', older('20.20.2'), '-e', program], {
    encoding: 'utf8',
  });
  expect(stderr).toContain('ConfigurationError: this is Node.js 20.20.2; sqs-once needs 22 or newer');
});

test('the entry imports nothing that an older Node.js might not link', () => {
  const entry = readFileSync('cli/main.ts', 'utf8');
  expect(entry.match(/^import .*/gm)).toEqual(["import { refusedNode } from '../lib/core/node-version.ts';"]);
  expect(readFileSync('lib/core/node-version.ts', 'utf8')).not.toMatch(/^import /m);
});

test('the required version is that of package.json', () => {
  const { engines } = JSON.parse(readFileSync('package.json', 'utf8')) as { engines: { node: string } };
  const least = engines.node.replace('>=', '');
  expect(refusedNode(`${least}.0.0`)).toBeUndefined();
  expect(refusedNode('100.1.0')).toBeUndefined();
  expect(refusedNode(`${Number(least) - 1}.9.0`)).toContain(`needs ${least} or newer`);
});
