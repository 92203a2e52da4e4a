import { spawnSync } from 'node:child_process';
import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';

const folder = join(import.meta.dirname, 'client');

export const runtimeClient = join(folder, 'node_modules/aws-lambda-ric/index.mjs');

const changedAt = (file: string) => statSync(join(folder, file), { throwIfNoEntry: false })?.mtimeMs ?? 0;

/** Installs and compiles AWS's runtime client, unless that is done. Vitest calls it before the tests. */
export function setup(): void {
  if (process.platform !== 'linux') throw new Error("AWS's runtime client builds only on Linux");
  if (changedAt('node_modules/aws-lambda-ric/rapid-client.node') > changedAt('package-lock.json')) return;
  console.log("Compiling AWS's runtime client. This takes a minute or two, once.");
  const { status } = spawnSync('npm', ['ci', '--no-audit', '--no-fund'], {
    cwd: folder,
    // Its copy of curl compiles sooner without optimization.
    env: { ...process.env, CFLAGS: '-O0', npm_config_nodedir: folderWithHeaders() },
    stdio: ['ignore', 'inherit', 'inherit'],
  });
  if (status !== 0)
    throw new Error("AWS's runtime client was not built. It needs cmake, g++, make, python3 and xz");
}

/** The Node.js that `npm ci` installs has its headers with it, so node-gyp need not download them. */
function folderWithHeaders(): string | undefined {
  const prefix = join(process.execPath, '../..');
  return [prefix, join(prefix, `node_modules/node-linux-${process.arch}`)].find((candidate) =>
    existsSync(join(candidate, 'include/node/node_api.h')),
  );
}
