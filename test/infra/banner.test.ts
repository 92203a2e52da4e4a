// Whatever the user's banner is, an ES module has CommonJS's names exactly once.
import { execFileSync } from 'node:child_process';
import { mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Runtime } from 'aws-cdk-lib/aws-lambda';
import { buildSync } from 'esbuild';
import { afterAll, expect, it } from 'vitest';
import { bundlingOptions } from '../../infra/bundling.ts';

const folder = realpathSync(mkdtempSync(join(tmpdir(), 'sqs-once-banner-')));
afterAll(() => rmSync(folder, { recursive: true }));

function outputOf(contents: string, given: string): string {
  const { banner = '', define = {} } = bundlingOptions(Runtime.NODEJS_22_X, { banner: given });
  const outfile = join(folder, 'index.mjs');
  buildSync({
    stdin: { contents },
    bundle: true,
    platform: 'node',
    format: 'esm',
    banner: { js: banner },
    define,
    outfile,
  });
  return execFileSync(process.execPath, [outfile], { encoding: 'utf8' }).trim();
}

const create = "import { createRequire } from 'module';";

it.each([
  '',
  "/* We require credit, and don't set __dirname. */ // const require = 1",
  '#!/usr/bin/env node',
  "require('node:os'); const note = 'require = 1';",
  'globalThis.loaded = { require: typeof require, __dirname: typeof __dirname };',
  `${create} const require = createRequire(import.meta.url);`,
  `${create} const url = 'file://' + import.meta.filename, require = createRequire(url);`,
  `${create} globalThis.require ??= createRequire(import.meta.url);`,
  `${create} function require(name) { return createRequire(import.meta.url)(name); }`,
  'const { dirname: __dirname, filename: __filename } = import.meta;',
])('a bundle starts with the banner %j', (banner) => {
  expect(outputOf("console.log(require('node:path').relative(__dirname, __filename))", banner)).toBe(
    'index.mjs',
  );
});

it('a __dirname that a module or the banner declares keeps its value', () => {
  const declared = "const __dirname = 'mine';";
  expect(outputOf(`export ${declared} console.log(__dirname)`, '')).toBe('mine');
  expect(outputOf('console.log(__dirname)', declared)).toBe('mine');
});
