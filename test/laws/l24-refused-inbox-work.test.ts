// L24, for the SQL inbox: work that we refused keeps its message from being done, whatever the handler catches.
import { PGlite } from '@electric-sql/pglite';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import type { Attempt } from '../../lib/index.ts';
import { fromPg, sqlInbox } from '../../lib/sql/index.ts';
import { throwing } from '../support/shipping.ts';
import { forms, ignore, type Setup, type StepJob, stepJob } from '../support/step-forms.ts';
import { caught, engineWith } from '../support/twins.ts';

const pglite = new PGlite();
const inbox = sqlInbox({ dialect: 'postgres' });
const unmigrated = sqlInbox({ dialect: 'postgres', table: 'missing' });
beforeAll(() => pglite.exec(inbox.schema), 120_000);
afterAll(() => pglite.close());

const save = (attempt: Attempt, work: () => unknown = ignore, within = inbox) =>
  pglite.transaction((tx) => within.once(attempt, 'save dGVh==', fromPg(tx), work));

/** The database fails the statement that follows the work. */
const saveWithoutResult = (attempt: Attempt) =>
  pglite.transaction((tx) =>
    inbox.once(attempt, 'save', fromPg(tx), () => tx.exec('SET TRANSACTION READ ONLY').then(ignore)),
  );

type Handler = (attempt: Attempt, job: StepJob) => Promise<unknown>;

async function rowAfter(handler: Handler, setup: Setup = {}) {
  await pglite.exec('DELETE FROM sqs_once_inbox');
  const job: StepJob = stepJob((attempt) => handler(attempt, job).catch(ignore), setup);
  await job.send().catch(ignore);
  return job.row();
}

describe.each<[string, Handler]>([
  ['time is running out', (attempt, { w }) => w.clock.pass(9_600).then(() => save(attempt))],
  ['cancelled', (attempt, { w }) => save(attempt, () => w.clock.pass(9_600).then(throwing('cancelled')))],
  ['is missing', (attempt) => save(attempt, ignore, unmigrated)],
  ['cannot be stored', (attempt) => save(attempt, () => 1n)],
  ['read-only transaction', saveWithoutResult],
  ['used twice', (attempt) => save(attempt).then(() => save(attempt))],
  ['not in a transaction', (attempt) => inbox.once(attempt, 'save', fromPg(pglite), ignore)],
  ['as its name', (attempt) => inbox.once(attempt, '', fromPg(pglite), ignore)],
])('%s', (words, handler) => {
  async function isNotDone(setup: Setup) {
    const { status, lastError } = await rowAfter(handler, setup);
    expect(status).not.toBe('completed');
    expect(lastError).toContain(words);
  }

  test.each(forms)('%s', (form) => isNotDone({ form }));

  test('a broken twin that believes the handler is caught', async () =>
    caught(isNotDone({ engine: await engineWith({ failIfInterrupted: (end: unknown) => end }) })));
});

test('a transaction that the handler retries after an error of the database is done', async () => {
  const row = await rowAfter((attempt) => save(attempt, ignore, unmigrated).catch(() => save(attempt)));
  expect(row.status).toBe('completed');
});

test("the handler may still catch a failure of the work's own", async () => {
  const row = await rowAfter((attempt) => save(attempt, throwing(new Error('no such customer'))));
  expect(row.status).toBe('completed');
});

test('no fallback work starts after a step whose end is unknown', async () => {
  const markAsFailed = vi.fn();
  const row = await rowAfter((attempt) =>
    attempt.step('van', throwing('oops'), { atMostOnce: true }).catch(() => save(attempt, markAsFailed)),
  );
  expect([row.reason, markAsFailed.mock.calls]).toEqual(['step-unknown', []]);
});

test('a result that JSON empties is named in a warning', async () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(ignore);
  onTestFinished(() => warn.mockRestore());
  await rowAfter((attempt) => save(attempt, () => ({ ids: new Set([1]) })));
  expect(warn.mock.calls).toEqual([[expect.stringMatching(/inbox.once "save .*result\.ids \(Set\)/)]]);
});
