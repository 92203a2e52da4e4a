import { execFileSync } from 'node:child_process';
import { build } from 'esbuild';
import { loadPrisma } from '../e2e/sql/load-prisma.ts';

const folder = import.meta.dirname;

/** Installs the clients, checks the tests' types, and bundles the consumer with and without minifying. */
export async function setup(): Promise<void> {
  const here = { cwd: folder, stdio: 'inherit' } as const;
  execFileSync('npm', ['ci', '--ignore-scripts', '--no-audit', '--no-fund', '--prefer-offline'], here);
  await loadPrisma();
  execFileSync('tsc', ['-p', '.'], here);
  for (const name of ['plain', 'minified']) {
    await build({
      absWorkingDir: folder,
      entryPoints: ['consumer.ts'],
      outfile: `dist/${name}.mjs`,
      minify: name === 'minified',
      bundle: true,
      platform: 'node',
      format: 'esm',
      external: ['pg-hstore'],
      banner: { js: "const require = process.getBuiltinModule('module').createRequire(import.meta.url);" },
    });
  }
}
