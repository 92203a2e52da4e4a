// The constructs beside the oldest CDK that they support, and beside one that is too old.
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, inject, test } from 'vitest';
import { root } from '../../scripts/docs/pages.ts';
import { makeProject, type Project, testedVersion, toolOf } from './installed.ts';
import { blockOf } from './shown.ts';

let shop: Project;

const file = (name: string) => join(shop.folder, name);
const install = (...packages: string[]) => shop.run('npm', ['install', '--ignore-scripts', ...packages]);

beforeAll(async () => {
  shop = await makeProject('oldest-cdk');
  await writeFile(file('package.json'), '{ "type": "module" }');
  const tools = ['esbuild', '@types/node'].map((name) => `${name}@${testedVersion(name)}`);
  await install('aws-cdk-lib@2.200.0', 'constructs@10.4.2', ...tools, inject('tarball'));
});

afterAll(() => shop?.[Symbol.asyncDispose]());

test('the app of the manual compiles, bundles and synthesizes', async () => {
  await writeFile(file('app.ts'), blockOf('docs/infrastructure.md', '// app.ts'));
  await shop.shell('mkdir handlers');
  await writeFile(file('handlers/capture-payment.ts'), blockOf('README.md', '// src/welcome.ts'));
  await shop.run(toolOf('.bin/tsc'), [
    '--noEmit',
    '--strict',
    '--module',
    'nodenext',
    '--types',
    'node',
    'app.ts',
  ]);
  await shop.run('node', ['app.ts'], { CDK_OUTDIR: 'cdk.out', CDK_DOCKER: 'false' });
  expect(await readFile(file('cdk.out/Shop.template.json'), 'utf8')).toContain('"Runtime": "nodejs24.x"');
});

test('the tests of the constructs pass', async () => {
  const printed = await shop.shell(
    'cd "$ROOT" && node_modules/.bin/vitest run -c test/infra/other-cdk.config.ts',
    { ROOT: root, CDK_PROJECT: shop.folder, NO_COLOR: '1' },
  );
  // Only an old CDK skips tests.
  expect(printed).toMatch(/Tests +\d{3} passed \| \d skipped/);
});

// Last, because it replaces the CDK.
test('an older CDK installs, and both builds name the version that they need', async () => {
  await install('aws-cdk-lib@2.133.0');
  for (const build of ['dist', 'dist/cjs']) {
    await expect(shop.run('node', [`node_modules/sqs-once/${build}/infra/index.js`])).rejects.toThrow(
      'aws-cdk-lib is 2.133.0; sqs-once/infra needs 2.200.0 or newer',
    );
  }
});
