// A fixed limit is refused at once and by name: another attempt would only repeat the work before it.
import { describe, expect, test } from 'vitest';
import type { Attempt, FollowUp } from '../../lib/api/attempt.ts';
import { attemptFor } from '../../lib/consumer/whole-event/attempt-for.ts';
import { RetryLaterError } from '../../lib/core/errors.ts';
import type { SqsRecord } from '../../lib/message/record.ts';
import { parkedIn, storyOf } from '../support/parking/dead-letters.ts';
import { failedIds, record } from '../support/records.ts';
import { middys, wholeEvent, world } from '../support/rig.ts';

const queueUrl = 'https://sqs.us-east-1.amazonaws.com/000000000000/next';
const ids = (count: number) => Array.from({ length: count }, (_, place) => `n${place}`);
const attributes = (count: number) => Object.fromEntries(ids(count).map((id) => [id, 'x']));
const nested = (levels: number): unknown => JSON.parse('['.repeat(levels) + ']'.repeat(levels));

const sends =
  (followUp: Partial<FollowUp>, count = 1) =>
  ({ followUps }: Attempt) => {
    for (const body of ids(count)) followUps.send({ queueUrl, body, ...followUp });
  };
const writes =
  (count: number, value?: unknown) =>
  ({ transaction }: Attempt) => {
    for (const id of ids(count)) transaction.put({ TableName: 'ledger', Item: { id, value } });
  };
const exceed = sends({}, 1_000);

describe.each(['first', 'with-commit'] as const)("under claim '%s'", (claim) => {
  async function deliver(work: (attempt: Attempt) => unknown) {
    const w = world();
    const response = await w.consumer((_: unknown, attempt) => work(attempt), { claim })([record('m1')]);
    return { w, failed: failedIds(response) };
  }

  const catching = (then: (error: unknown) => unknown) => (attempt: Attempt) =>
    Promise.resolve(attempt).then(exceed).catch(then);

  test.each([
    ['128 KiB', exceed],
    ['docs/recipes.md#pay-a-long-list', exceed],
    ['131072', sends({ body: 'x'.repeat(131_072) })],
    ['at most 9 names', sends({ attributes: attributes(10) })],
    ['up to 256', sends({ attributes: { ['n'.repeat(257)]: 'x' } })],
    ['0 to 900', sends({ delaySeconds: 901 })],
    ['1 to 128', sends({ groupId: 'g'.repeat(129) })],
    ['99 writes', writes(100)],
    ['32 levels', writes(1, nested(50_000))],
    ['nested too deeply', writes(1, nested(40))],
    ['4 MB', writes(60, 'x'.repeat(300_000))],
    ['43200', () => new RetryLaterError({ afterSeconds: 43_201 })],
    ['send fewer', catching((cause) => Promise.reject(new Error('wrapped', { cause })))],
  ])('the first attempt parks, and the dead letter says "%s"', async (text, work) => {
    const { w, failed } = await deliver(work);
    expect(failed).toEqual([]);
    expect(parkedIn(w).map(storyOf)).toMatchObject([
      { reason: 'limit-exceeded', error: { message: expect.stringContaining(text) } },
    ]);
    expect(w.seen.of('parked')[0]?.error).toBeInstanceOf(TypeError);
    expect(w.seen.of('follow-up-sent')).toEqual([]);
    expect(w.items('ledger')).toEqual([]);
  });

  test('the limits themselves are allowed', async () => {
    const { w } = await deliver((attempt) => {
      writes(99, nested(31))(attempt);
      sends({ attributes: attributes(9), delaySeconds: 900, groupId: 'g'.repeat(128) })(attempt);
    });
    expect(w.items('ledger')).toHaveLength(99);
  });

  test('a handler that catches the error may succeed, or fail and be retried', async () => {
    expect((await deliver(catching(() => {}))).w.row('m1')?.status).toBe('completed');
    expect((await deliver(catching(() => Promise.reject(new Error('no bucket'))))).failed).toEqual(['m1']);
  });
});

describe.each(middys)('a whole-event handler under %s', (_, middy) => {
  test.each([
    ['throws', (error: unknown) => Promise.reject(error)],
    [
      'lists its failures',
      () => ({ batchItemFailures: [{ itemIdentifier: 'm1' }, { itemIdentifier: 'm2' }] }),
    ],
  ])('that %s has only the message past the limit parked', async (_how, fail) => {
    const w = world();
    const deliver = wholeEvent(middy, w.options(), ({ Records }) =>
      Promise.resolve(attemptFor(Records[1] as SqsRecord))
        .then(exceed)
        .catch<unknown>(fail),
    );
    expect(failedIds(await deliver([record('m1'), record('m2')]))).toEqual(['m1']);
    expect(w.row('m2')).toMatchObject({ status: 'parked', reason: 'limit-exceeded', attempts: 1 });
  });
});
