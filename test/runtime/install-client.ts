import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const folder = join(import.meta.dirname, 'client');
const installed = join(folder, 'node_modules/aws-lambda-ric');

export const runtimeClient = join(installed, 'index.mjs');

/** Installs and compiles AWS's runtime client, unless that is done. Vitest calls it before the tests. */
export function setup(): void {
  if (process.platform !== 'linux') throw new Error("AWS's runtime client builds only on Linux");
  if (isCompiled()) return;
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

function isCompiled(): boolean {
  const manifestIn = (place: string) => JSON.parse(readFileSync(join(place, 'package.json'), 'utf8'));
  return (
    existsSync(join(installed, 'rapid-client.node')) &&
    manifestIn(installed).version === manifestIn(folder).dependencies['aws-lambda-ric']
  );
}

/** The Node.js that `npm ci` installs has its headers with it, so node-gyp need not download them. */
function folderWithHeaders(): string | undefined {
  const prefix = join(process.execPath, '../..');
  return [prefix, join(prefix, `node_modules/node-linux-${process.arch}`)].find((candidate) =>
    existsSync(join(candidate, 'include/node/node_api.h')),
  );
}
