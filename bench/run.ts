import { readFileSync, writeFileSync } from 'node:fs';
import { cpus, loadavg } from 'node:os';
import { parseArgs } from 'node:util';
import type { Measure, Row } from './measure.ts';
import { bundles } from './measures/bundles.ts';
import { coldImport } from './measures/cold-import.ts';
import { cost } from './measures/cost.ts';
import { cpu } from './measures/cpu.ts';
import { existing } from './measures/existing.ts';
import { inFlight } from './measures/in-flight.ts';
import { inbox } from './measures/inbox.ts';
import { oneEvent } from './measures/one-event.ts';
import { replay } from './measures/replay.ts';
import { scale } from './measures/scale.ts';
import { traffic } from './measures/traffic.ts';
import { work } from './measures/work.ts';
import { pictureOf } from './picture.ts';
import { type Circumstances, markdownOf } from './report.ts';

// npm run bench: sqs-once beside Powertools and the bare SDK; writes RESULTS.md and the README's picture anew.
// With names of measures only these, and nothing is written: npm run bench -- work cost

const always: readonly Measure[] = [work, existing, inbox, cost, coldImport, oneEvent, inFlight, bundles];
/** For work on the engine: only when they are asked for. */
const onRequest: readonly Measure[] = [traffic, cpu, replay, scale];

const { positionals } = parseArgs({ allowPositionals: true });
const measures = [...always, ...onRequest];
const unknown = positionals.filter((asked) => !measures.some(({ name }) => name === asked));
if (unknown.length > 0) {
  const there = measures.map(({ name }) => name).join(', ');
  console.error(`there is no measure ${unknown.join(', ')}; there are ${there}`);
  process.exit(1);
}
const isWhole = positionals.length === 0;
const wanted = isWhole ? always : measures.filter(({ name }) => positionals.includes(name));

const startedAt = performance.now();
const loadBefore = loadavg()[0] ?? Number.NaN;
const rows: Row[] = [];
for (const measure of wanted) {
  console.error(`measuring ${measure.name} …`);
  rows.push(...(await measure.run()));
}

const circumstances: Circumstances = {
  date: new Date().toISOString().slice(0, 10),
  machine: `${cpus().length} × ${cpus()[0]?.model.trim() ?? 'an unknown processor'}`,
  node: process.versions.node,
  peer: peerVersions(),
  loadBefore,
  seconds: (performance.now() - startedAt) / 1_000,
};
console.log(markdownOf(rows, circumstances));
if (isWhole) {
  const picture = '../docs/beside-powertools.svg';
  writeFileSync(new URL(picture, import.meta.url), pictureOf(rows));
  writeFileSync(new URL('RESULTS.md', import.meta.url), markdownOf(rows, circumstances));
}

function peerVersions(): string {
  return ['idempotency', 'batch']
    .map((name) => {
      const path = new URL(`../node_modules/@aws-lambda-powertools/${name}/package.json`, import.meta.url);
      const { version } = JSON.parse(readFileSync(path, 'utf8')) as { version: string };
      return `@aws-lambda-powertools/${name} ${version}`;
    })
    .join(' and ');
}
