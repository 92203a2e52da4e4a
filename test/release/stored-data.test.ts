// What an earlier version stored means the same to this one. The expected values are that version's own: see record.ts.
import { describe, expect, test } from 'vitest';
import * as lib from '../../lib/index.ts';
import * as testing from '../../testing/index.ts';
import { cases, casesOf, recorded, recordedCase, releases, versions } from './recordings.ts';
import { requestCases } from './request-cases.ts';
import { requestStepCases } from './step-cases.ts';
import { arriving, createWorld, type Stored, summaryOf } from './world.ts';

const today = { lib, testing };

/** Here 0.1.0 behaves differently from format 0, and wins: it skips a finished commit, and takes text as a body. */
const changedIn010 = ['a row written with the commit', 'a fingerprint of text'];

describe.each(versions)('data of %s', (version) => {
  test('has rows in every status', () => {
    const rows = Object.values(recorded(version, 'data')).flatMap((each) => each.rows);
    expect(new Set(rows.map(({ status }) => status?.S))).toEqual(
      new Set(['leased', 'released', 'completed', 'rejected', 'parked']),
    );
  });

  const unchanged = Object.entries(casesOf(version)).filter(
    ([name]) => version !== 'format-0' || !changedIn010.includes(name),
  );
  test.each(unchanged)('%s', async (name, { read }) => {
    const { atMillis, rows, sent, observed } = recordedCase(version, name);
    const world = createWorld(today, atMillis, rows);
    await read(world, sent);
    expect(world.observed).toEqual(observed);
  });
});

/** A row without what is random or only wording. A step may have gained members. */
function stable({ owner, parkId, lastError, steps, ...rest }: Stored['rows'][number]): object {
  const withoutWording = (name: string, value: unknown) => (name === 'notKept' ? typeof value : value);
  return { ...rest, ...(steps?.S && { steps: JSON.parse(steps.S, withoutWording) }) };
}

describe.each(releases)('for a rollback, a consumer still writes what %s wrote', (version) => {
  const written = Object.entries(casesOf(version)).filter(
    ([name, { redrive }]) => !redrive && !(name in requestCases || name in requestStepCases),
  );
  test.each(written)('%s', async (name, { write }) => {
    const { atMillis, rows, sent } = recordedCase(version, name);
    const world = createWorld(today, atMillis);
    await write(world);
    expect(world.stored().rows.map(stable)).toMatchObject(rows.map(stable));
    expect(world.stored().sent.map(summaryOf)).toEqual(sent.map(summaryOf));
  });
});

describe('format 0', () => {
  test('a row written with the commit is read as 0.1.0 reads its own', async () => {
    const name = 'a row written with the commit';
    const { atMillis, rows } = recordedCase('format-0', name);
    const world = createWorld(today, atMillis, rows);
    await cases[name]?.read(world, []);
    expect(world.observed).toEqual(recordedCase('0.1.0', name).observed);
  });

  test.each(['a redriven message', 'a follow-up that both versions send'])(
    '%s stays done if 0.1.0 ran it under its message id',
    async (name) => {
      const { atMillis, rows } = recordedCase('0.1.0', 'a completed row without its result');
      const world = createWorld(today, atMillis, rows);
      const [letter] = JSON.parse(
        JSON.stringify(recordedCase('format-0', name).sent).replaceAll('message-1', 'first id'),
      );
      await world.deliver({ ...arriving(letter, 'message-1'), receives: 2 });
      expect(world.observed).toMatchObject([{ duplicate: { status: 'completed' } }, 'acknowledged']);
    },
  );

  test('a redrive that its row has counted does not reset the attempts again', async () => {
    const { atMillis, rows } = recordedCase('format-0', 'a redriven message that failed again');
    const world = createWorld(today, atMillis, rows);
    await world.deliver(arriving(recordedCase('format-0', 'a redriven message').sent[0], 'back'));
    expect(world.observed).toMatchObject([{ attempt: 2 }, 'acknowledged']);
  });

  test('an unknown end in a released row stays unknown', async () => {
    const { atMillis, rows } = recordedCase('format-0', 'a released row');
    const world = createWorld(
      today,
      atMillis,
      rows.map((row) => ({ ...row, reason: { S: 'end-unknown' } })),
    );
    await world.deliver({ options: { key: () => 'A-17', abandoned: 'park' }, receives: 2 });
    expect(world.observed).toMatchObject([{ reason: 'abandoned' }, 'acknowledged']);
  });
});
