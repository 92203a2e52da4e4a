// `sqs-once local --watch`: the next message runs the latest code.
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { newProject, ours, type Project, saying } from '../cli/local-project.ts';

vi.setConfig({ testTimeout: 180_000, hookTimeout: 60_000 });

let project: Project;
beforeEach(() => {
  project = newProject();
});
afterEach(() => project.remove());

test('the next message runs the changed code; an error in the code is shown, and the next change tries again', async () => {
  project.write('greet.js', saying("'hello ' + body"));
  const { shown, type } = await project.open('--handler', 'greet.handler', '--queue', 'greet', '--watch');
  type('"ada"');
  await shown('hello "ada"');

  project.write('greet.js', saying("'good evening ' + body"));
  await shown(/greet\.js changed, restarting workers/);
  await shown('workers restarted');
  type('"bob"');
  await shown('good evening "bob"');

  project.write('greet.js', 'export const handler = (');
  await shown(/The handler in .* does not load: SyntaxError/);

  project.write('greet.js', saying("'good night ' + body"));
  await shown('workers restarted', 2);
  type('"cyd"');
  await shown('good night "cyd"');
});

test('a change to an imported file restarts the workers, wherever the file is; other files do not', async () => {
  mkdirSync(join(project.folder, 'handlers'));
  project.write('words.js', "export const words = 'hello ';");
  const imports = "import { appendFileSync } from 'node:fs'; import { words } from '../words.js';";
  project.write(
    'handlers/greet.js',
    `${imports} appendFileSync('seen.txt', 'loaded'); ${saying('words + body')}`,
  );
  const opened = await project.open('--handler', 'handlers/greet.handler', '--queue', 'greet', '--watch');
  opened.type('"ada"');
  await opened.shown('hello "ada"');
  // First what nobody imports: a restart would be told before that of the file changed after it.
  project.write('other.js', 'export const other = 1;');
  await sleep(400);
  project.write('words.js', "export const words = 'good evening ';");
  await opened.shown('words.js changed, restarting workers');
  await opened.shown('workers restarted');
  opened.type('"bob"');
  await opened.shown('good evening "bob"');
  expect(ours(opened)).not.toMatch(/seen\.txt|other\.js/);
});

test('creating a missing import restarts the workers', async () => {
  project.write('greet.js', saying('body'));
  const opened = await project.open('--handler', 'greet.handler', '--queue', 'greet', '--watch');
  project.write('greet.js', `import { words } from './words.js'; ${saying('words + body')}`);
  await opened.shown(/does not load: .*Cannot find module .*words\.js/);
  project.write('words.js', "export const words = 'hello ';");
  await opened.shown('words.js changed, restarting workers');
  await opened.shown('workers restarted');
  opened.type('"ada"');
  await opened.shown('hello "ada"');
});

test('TypeScript that needs a compiler is refused with the advice to build it', async () => {
  project.write('greet.ts', saying('body'));
  const { shown } = await project.open('--handler', 'greet.handler', '--queue', 'greet', '--watch');
  project.write('greet.ts', `import { words } from './words'; ${saying('words + body')}`);
  await shown('build it and give the JavaScript');
});
