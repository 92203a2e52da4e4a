// The project that `cdk init app --language typescript` creates: CommonJS with Jest. Only source files are added to it.
import { globSync } from 'node:fs';
import { appendFile, cp, mkdir, readFile, symlink, unlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { build } from 'esbuild';
import { afterAll, beforeAll, describe, expect, inject, test } from 'vitest';
import { makeProject, type Project, testedVersion, toolOf } from './installed.ts';
import { blockOf } from './shown.ts';

let shop: Project;

const file = (name: string) => join(shop.folder, name);
const readJson = async (name: string) => JSON.parse(await readFile(file(name), 'utf8'));

/** The CDK's command line contacts nobody. */
const offline = {
  AWS_ACCESS_KEY_ID: 'local',
  AWS_SECRET_ACCESS_KEY: 'local',
  AWS_REGION: 'us-east-1',
  AWS_ENDPOINT_URL: 'http://127.0.0.1:9',
  AWS_EC2_METADATA_DISABLED: 'true',
  CDK_DISABLE_CLI_TELEMETRY: 'true',
  CDK_DISABLE_VERSION_CHECK: 'true',
};

async function runJest(...files: string[]): Promise<unknown> {
  await shop.run('npm', ['test', '--', '--json', '--outputFile=jest.json', ...files]);
  return readJson('jest.json');
}

beforeAll(async () => {
  shop = await makeProject('shop');
  const init = ['init', 'app', '--language', 'typescript', '--generate-only', '--no-notices'];
  await shop.run(toolOf('.bin/cdk'), init, offline);
  await shop.run('npm', ['install', inject('tarball')]);
  for (const name of ['fauxqs', '@dynoxide']) await symlink(toolOf(name), file(`node_modules/${name}`));
  await cp(join(import.meta.dirname, 'cdk-project'), shop.folder, { recursive: true });
  await mkdir(file('src'), { recursive: true });
  await writeFile(file('src/welcome.ts'), blockOf('README.md', '// src/welcome.ts'));
});

afterAll(() => shop?.[Symbol.asyncDispose]());

test('npm test passes', async () => {
  expect(await runJest()).toMatchObject({ success: true, numPassedTestSuites: 2, numPendingTests: 0 });
});

test('the types hold, and cdk synth bundles the ES modules without the test kit', async () => {
  await shop.shell('npm run build && npx cdk synth --no-notices', offline);
  const [bundle = ''] = globSync(file('cdk.out/asset.*/index.mjs'));
  const code = await readFile(bundle, 'utf8');
  expect(code).toContain('sqs-once/dist/lib/');
  expect(code.match(/sqs-once\/dist\/(cjs|testing)\/.*/g)).toBeNull();
});

test('a bundler gets the ES modules for require too', async () => {
  const { metafile } = await build({
    stdin: { contents: "module.exports = require('sqs-once');", resolveDir: shop.folder },
    bundle: true,
    platform: 'node',
    external: ['@aws-sdk/*', '@aws-lambda-powertools/*'],
    write: false,
    metafile: true,
  });
  const inputs = Object.keys(metafile.inputs);
  expect(inputs).toContainEqual(expect.stringContaining('dist/lib/index.js'));
  expect(inputs).not.toContainEqual(expect.stringContaining('dist/cjs/'));
});

// Last, because it changes the configuration.
describe('with the recipe of docs/install.md', () => {
  beforeAll(async () => {
    await appendFile(file('jest.config.js'), blockOf('docs/install.md', 'module.exports'));
    const config = await readJson('tsconfig.json');
    Object.assign(config.compilerOptions, JSON.parse(blockOf('docs/install.md', '{ "paths"')));
    await writeFile(file('tsconfig.json'), JSON.stringify(config));
    await cp(join(import.meta.dirname, 'cdk-project-middy'), shop.folder, { recursive: true });
    // npm would follow these links into this repository.
    for (const name of ['fauxqs', '@dynoxide']) await unlink(file(`node_modules/${name}`));
  });

  test.each([
    [6, 'middy6'],
    [7, '@middy/core'],
  ])('Middy %i compiles, runs under Jest and is bundled', async (_, name) => {
    await shop.run('npm', ['install', `@middy/core@${testedVersion(name)}`]);
    await shop.shell('npm run build');
    expect(await runJest('test/middy', 'test/shop')).toMatchObject({ success: true, numPassedTests: 2 });
  });
});
