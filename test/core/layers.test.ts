import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

/** The rows of the map in CONTRIBUTING.md, from the top. */
const [map = ''] = /\| `sql\/`.*?\n\n/s.exec(readFileSync('CONTRIBUTING.md', 'utf8')) ?? [];
const rowOf = (folder: string) => map.split('\n').findIndex((row) => row.includes(`\`${folder}/\``));
const folders = readdirSync('lib').filter((name) => !name.includes('.'));

test('lint refuses exactly the imports that do not go down the map, types included', () => {
  expect(folders.filter((folder) => rowOf(folder) === -1)).toEqual([]);
  const cwd = mkdtempSync(join(tmpdir(), 'layers-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const { overrides } = JSON.parse(readFileSync('biome.json', 'utf8'));
  writeFileSync(join(cwd, 'biome.json'), JSON.stringify({ overrides }));
  const forbidden: string[] = [];
  for (const from of folders) {
    mkdirSync(join(cwd, 'lib', from), { recursive: true });
    for (const to of [...folders.filter((folder) => folder !== from), '../testing']) {
      const file = `lib/${from}/${to.replace('../', '')}.ts`;
      writeFileSync(join(cwd, file), `import type { A } from '../${to}/a.ts';\nexport type B = A;\n`);
      if (rowOf(to) <= rowOf(from)) forbidden.push(file);
    }
  }
  const args = [
    resolve('node_modules/@biomejs/biome/bin/biome'),
    'lint',
    '--reporter=github',
    '--max-diagnostics=none',
  ];
  const { stdout, status } = spawnSync(process.execPath, args, { cwd, encoding: 'utf8' });
  const refused = [...stdout.matchAll(/noRestrictedImports.*?(lib\/[\w-]+\/[\w-]+\.ts)/g)].map(
    ([, file]) => file,
  );
  expect([status, refused.sort()]).toEqual([1, forbidden.sort()]);
});
