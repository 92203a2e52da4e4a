// Converts the compiled ES modules to CommonJS, file by file, for loaders that cannot require an ES module, such as Jest.
// Node.js and bundlers get the ES modules, through the conditions `module-sync` and `module` in package.json.
import { globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { build, type Plugin } from 'esbuild';

const compiled = 'dist/{lib,infra,testing}/**';
const commonJsPath = (file: string) => join('dist/cjs', relative('dist', file));

/** `import.meta.url` keeps naming the ES module, because the programs of child processes exist only beside that. */
const moduleUrl: Plugin = {
  name: 'module-url',
  setup({ onLoad }) {
    onLoad({ filter: /\.js$/ }, async ({ path }) => {
      const code = await readFile(path, 'utf8');
      if (!code.includes('import.meta.url')) return undefined;
      const original = JSON.stringify(relative(dirname(commonJsPath(path)), path).replaceAll('\\', '/'));
      const url = `new URL(${original}, require('node:url').pathToFileURL(__filename)).href`;
      return { contents: `const esModuleUrl = ${url};\n${code}` };
    });
  },
};

rmSync('dist/cjs', { recursive: true, force: true });
await build({
  entryPoints: globSync(`${compiled}/*.js`, { exclude: ['**/{fauxqs,guardian}-process.js'] }),
  outbase: 'dist',
  outdir: 'dist/cjs',
  format: 'cjs',
  platform: 'node',
  target: 'node22',
  // Jest has no `import()` without an experimental flag.
  supported: { 'dynamic-import': false },
  define: { 'import.meta.url': 'esModuleUrl' },
  logOverride: { 'empty-import-meta': 'error' },
  plugins: [moduleUrl],
});
for (const file of globSync(`${compiled}/*.d.ts`)) {
  // The compiler leaves `.ts` in the imports of declarations. TypeScript 4.9 would make `any` of all that they name.
  const text = readFileSync(file, 'utf8').replace(
    /((?:from |import ?\(?)['"]\.[^'"]*)\.ts(?=['"])/g,
    '$1.js',
  );
  for (const target of [file, commonJsPath(file)]) writeFileSync(target, text);
}
writeFileSync('dist/cjs/package.json', `${JSON.stringify({ type: 'commonjs', sideEffects: false })}\n`);
