// Records what a released version writes, for the tests beside this file:
//
//   node test/release/record.ts <version> <its checkout, after npm ci> && npm run format
import { mkdirSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { PGlite } from '@electric-sql/pglite';
import { startLocalAws } from '../../testing/index.ts';
import { flagsOf, runOn, shapeOf } from './command-line.ts';
import { readInbox, writeInbox } from './inbox-case.ts';
import { recordTypes } from './record-types.ts';
import { cases, casesOf, hasSteps, type RecordedCase, type Recordings, recordedCase } from './recordings.ts';
import { createStack } from './stack.ts';
import { type Case, createWorld, type Version } from './world.ts';

const commands = [
  'local',
  'chaos',
  'dlq list',
  'dlq show',
  'dlq redrive',
  'dlq drop',
  'dlq open',
  'claims show',
  'claims release',
  'window',
  'doctor',
];

const jsonCommands = [
  'dlq list test-queue-dlq',
  'dlq show test-queue-dlq message-1 --body',
  'dlq redrive test-queue-dlq',
  'dlq drop test-queue-dlq --reason attempts-exhausted --yes',
  'claims show A-17 --scope orders',
  'claims release A-17 --scope orders --yes',
  'doctor --queue test-queue',
];

const [name, checkout] = process.argv.slice(2);
if (!name || !checkout) throw new Error('give the name of a version and the folder of its checkout');
const isFormat0 = name === 'format-0';
const folder = `${import.meta.dirname}/recorded/${name}`;
const sqlEntry = resolve(checkout, 'lib/sql/index.ts');
const entries = {
  lib: resolve(checkout, 'lib/index.ts'),
  testing: resolve(checkout, isFormat0 ? 'lib/testing.ts' : 'testing/index.ts'),
  infra: resolve(checkout, 'infra/index.ts'),
  ...(hasSteps(name) && { 'lib/sql': sqlEntry }),
};
const load = createRequire(entries.lib);
const version: Version = { lib: load(entries.lib), testing: load(entries.testing) };
const cli = {
  main: resolve(checkout, isFormat0 ? 'lib/cli/main.ts' : 'cli/main.ts'),
  aws: await startLocalAws(),
};

try {
  mkdirSync(folder, { recursive: true });
  save('data', await collect(Object.keys(casesOf(name)), (each) => recordCase(cases[each] as Case)));
  save('flags', await collect(commands, (command) => flagsOf(cli, command)));
  save('resources', createStack(load('aws-cdk-lib'), load(entries.infra)).resources());
  if (hasSteps(name)) save('inbox', await recordInbox());
  // Types and output are promised from 0.1.0 on.
  if (!isFormat0) {
    const parked = recordedCase(name, 'a dead letter with a key');
    save('shapes', await collect(jsonCommands, (command) => shapeOf(cli, parked, command)));
    writeFileSync(`${folder}/types.ts`, recordTypes(entries));
  }
} finally {
  await cli.aws.stop();
}

async function recordCase({ write, redrive, read }: Case): Promise<RecordedCase> {
  const atMillis = Date.now();
  const writer = createWorld(version, atMillis);
  await write(writer);
  const stored = writer.stored();
  const { rows, redriven: sent } = redrive
    ? await runOn(cli, stored, ['dlq', 'redrive', 'test-queue-dlq', ...redrive])
    : { rows: stored.rows, redriven: stored.sent };
  const reader = createWorld(version, atMillis, rows);
  await read(reader, sent);
  return { atMillis, rows, sent, observed: reader.observed };
}

async function recordInbox(): Promise<Recordings['inbox']> {
  await using database = await PGlite.create();
  const withSql = { ...version, sql: load(sqlEntry) };
  const stored = await writeInbox(withSql, database, Date.now());
  return { ...stored, observed: await readInbox(withSql, database, stored) };
}

async function collect<Value>(names: readonly string[], record: (name: string) => Promise<Value>) {
  const values: Record<string, Value> = {};
  for (const each of names) values[each] = await record(each);
  return values;
}

function save<Part extends keyof Recordings>(part: Part, recording: Recordings[Part]): void {
  writeFileSync(`${folder}/${part}.json`, JSON.stringify(recording));
}
