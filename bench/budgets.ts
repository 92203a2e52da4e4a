import { bundleOf, type Program } from './bundles.ts';
import { trafficOf } from './measures/traffic.ts';
import { ours, oursOneByOne, oursWithCommit } from './sides/ours.ts';
import type { Side } from './sides/side.ts';
import { startTables } from './tables.ts';

// npm run budgets: counts that may not grow unnoticed. Never times: those belong to the machine. A limit is
// raised on purpose, in the commit that needs it. Those of bundles stay about 5 % above the real size.

const mostBytes: readonly (readonly [Program, 'outside' | 'inside', number])[] = [
  ['sqs-once', 'outside', 143_000],
  ['sqs-once, Middy', 'outside', 160_000],
  // All of the SQS client is in it: it is loaded when it is needed, and esbuild drops nothing of such a module.
  ['sqs-once', 'inside', 559_000],
];

const mostTraffic: readonly {
  readonly side: Side;
  readonly first: readonly [requests: number, bytes: number];
  readonly duplicate: readonly [requests: number, bytes: number];
}[] = [
  { side: ours, first: [0.2, 770], duplicate: [0.1, 50] },
  { side: oursOneByOne, first: [2, 1_270], duplicate: [1, 100] },
  { side: oursWithCommit, first: [0.1, 530], duplicate: [0.1, 50] },
];

const excesses: string[] = [];

function check(what: string, count: number, most: number): void {
  const line = `${what}: ${count.toLocaleString('en')} of ${most.toLocaleString('en')}`;
  console.log(line);
  if (count > most) excesses.push(line);
}

for (const [program, sdk, most] of mostBytes) {
  const { bytes } = await bundleOf(program, sdk);
  check(`bytes of the bundle "${program}", SDK ${sdk}`, bytes, most);
}

const tables = await startTables(mostTraffic.map(({ side }) => side));
try {
  for (const { side, first, duplicate } of mostTraffic) {
    const counted = await trafficOf(side, tables.endpoint);
    check(`${side.name}: requests per message`, counted.first.requests, first[0]);
    check(`${side.name}: bytes per message`, counted.first.sentBytes, first[1]);
    check(`${side.name}: requests per duplicate`, counted.duplicate.requests, duplicate[0]);
    check(`${side.name}: bytes per duplicate`, counted.duplicate.sentBytes, duplicate[1]);
  }
} finally {
  await tables.stop();
}

if (excesses.length > 0) {
  console.error(`\nover budget:\n${excesses.map((line) => `  ${line}`).join('\n')}`);
  process.exitCode = 1;
}
