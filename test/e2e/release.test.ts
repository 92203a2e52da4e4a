// The command line keeps the flags and the JSON of earlier versions, and redrives their dead letters.
import { afterAll, describe, expect, test } from 'vitest';
import * as lib from '../../lib/index.ts';
import * as testing from '../../testing/index.ts';
import { flagsOf, movedToNow, runOn, shapeOf } from '../release/command-line.ts';
import { cases, recorded, recordedCase, releases, versions } from '../release/recordings.ts';
import { createWorld } from '../release/world.ts';

const cli = { main: 'cli/main.ts', aws: await testing.startLocalAws() };
afterAll(() => cli.aws.stop());

const missing = (old: readonly string[], now: readonly string[]) => old.filter((each) => !now.includes(each));

test.each(Object.keys(recorded('0.2.0', 'flags')))('%s keeps its flags', async (command) => {
  const old = versions.flatMap((version) => recorded(version, 'flags')[command] ?? []);
  expect(missing(old, await flagsOf(cli, command))).toEqual([]);
});

describe.each(releases)('since %s', (version) => {
  test.each(Object.entries(recorded(version, 'shapes')))('%s keeps its JSON', async (command, shape) => {
    const parked = movedToNow(recordedCase(version, 'a dead letter with a key'));
    expect(missing(shape, await shapeOf(cli, parked, command))).toEqual([]);
  });
});

test.each(versions)('a dead letter of %s is redriven with its key and its effect key', async (version) => {
  const parked = movedToNow(recordedCase(version, 'a dead letter'));
  const { redriven } = await runOn(cli, parked, ['dlq', 'redrive', 'test-queue-dlq']);
  const world = createWorld({ lib, testing }, Date.now(), parked.rows);
  await cases['a dead letter']?.read(world, redriven);
  expect(world.observed).toEqual(parked.observed);
});

test('a person can answer for a step that 0.2.0 parked', async () => {
  const name = 'a step answered as done';
  const parked = movedToNow(recordedCase('0.2.0', 'a started step in a parked row'));
  const { rows, redriven } = await runOn(cli, parked, [
    'dlq',
    'redrive',
    'test-queue-dlq',
    ...(cases[name]?.redrive ?? []),
  ]);
  const world = createWorld({ lib, testing }, Date.now(), rows);
  await cases[name]?.read(world, redriven);
  expect(world.observed).toEqual(recordedCase('0.2.0', name).observed);
});
