// L6, nothing lost, and L4, done is done, under a handler that takes its event whole: each result decides over the
// record in its place, in `event.Records` as the handler leaves it.
import { describe, expect, test } from 'vitest';
import { attemptFor } from '../../lib/consumer/whole-event/attempt-for.ts';
import type { SqsRecord } from '../../lib/message/record.ts';
import { failedIds, fifoRecord, record } from '../support/records.ts';
import { type Engine, type Middy, middys, wholeEvent, world } from '../support/rig.ts';

type Event = { Records: SqsRecord[] };

const byId = (a: SqsRecord, b: SqsRecord) => b.messageId.localeCompare(a.messageId);

/** What handlers do to their event before they work through it. */
const changes: readonly (readonly [string, (event: Event) => void, failed: readonly string[]])[] = [
  ['sorts them', ({ Records }) => void Records.sort(byId), ['m1']],
  ['reverses them', ({ Records }) => void Records.reverse(), ['m1']],
  [
    'puts sorted copies in their place',
    (event) => void Object.assign(event, { Records: structuredClone(event.Records).sort(byId) }),
    ['m1'],
  ],
  ['takes one out', ({ Records }) => void Records.splice(1, 1), ['m1', 'm2']],
  [
    'filters them',
    (event) =>
      void Object.assign(event, { Records: event.Records.filter(({ messageId }) => messageId !== 'm3') }),
    ['m1', 'm3'],
  ],
];

/** The first message fails, whatever its place. */
const work = ({ messageId }: SqsRecord) => {
  if (messageId === 'm1') throw new Error('fails');
};

async function resultsFit(
  middy: Middy,
  change: (event: Event) => void,
  failed: readonly string[],
  engine?: Engine,
): Promise<void> {
  const w = world();
  const handler = (event: Event) => {
    change(event);
    return Promise.allSettled(event.Records.map(async (each) => work(each)));
  };
  const deliver = wholeEvent(middy, w.options(), handler, engine);
  const messages = ['m1', 'm2', 'm3', 'm4'].map((id) => record(id));
  expect(failedIds(await deliver(messages, w.clock.context(9_000)))).toEqual(failed);
  const completed = w.rows().filter(({ status }) => status === 'completed');
  expect(completed).toHaveLength(messages.length - failed.length);
}

describe.each(middys)('under %s', (_, middy) => {
  test.each(changes)('a handler that %s has its results matched to them', (_name, change, failed) =>
    resultsFit(middy, change, failed),
  );

  test('a handler that takes them out one by one, and all succeed, is done', async () => {
    const w = world();
    const deliver = wholeEvent(middy, w.options(), async ({ Records }) => {
      const results = [];
      while (Records.length > 0) results.push({ status: 'fulfilled', value: Records.pop()?.messageId });
      return results;
    });
    expect(failedIds(await deliver([record('m1'), record('m2')], w.clock.context(9_000)))).toEqual([]);
  });

  test('one that took them out and had a failure has all of them back: nobody knows which one failed', async () => {
    const w = world();
    const deliver = wholeEvent(middy, w.options(), async ({ Records }) => {
      const taken = Records.splice(0).reverse();
      return Promise.allSettled(taken.map(async (each) => work(each)));
    });
    const answer = await deliver([record('m1'), record('m2')], w.clock.context(9_000));
    expect(failedIds(answer)).toEqual(['m1', 'm2']);
  });

  test('a result that holds unfinished work is awaited, and its failure fails the message', async () => {
    const w = world();
    const lines = async (each: SqsRecord) => [w.clock.wait(100), w.clock.wait(200).then(() => work(each))];
    const deliver = wholeEvent(middy, w.options(), ({ Records }) => Promise.allSettled(Records.map(lines)));
    const answer = deliver([record('m1'), record('m2')], w.clock.context(9_000));
    expect(failedIds(await w.clock.until(answer))).toEqual(['m1']);
    expect(w.row('m2')?.status).toBe('completed');
  });

  test.each([
    ['after the time to settle', record, 29_800],
    ['with a FIFO group that takes longer than there is', fifoRecord, 29_500],
  ])('work that ends %s is recorded before the answer', async (_name, message, tookMillis) => {
    const w = world();
    w.faults.intercept(async (call) => {
      if (call.purpose === 'settle') await w.clock.wait(40);
      return call.make();
    });
    const deliver = wholeEvent(middy, w.options(), () => w.clock.wait(tookMillis));
    const ids = Array.from({ length: 10 }, (_, place) => `m${place}`);
    const answer = deliver(
      ids.map((id) => message(id)),
      w.clock.context(30_000),
    );
    expect(failedIds(await w.clock.until(answer))).toEqual([]);
    expect(ids.filter((id) => w.row(id)?.status !== 'completed')).toEqual([]);
  });

  test('what is returned at the last moment comes back when it should, with something collected or without', async () => {
    const w = world();
    const deliver = wholeEvent(middy, w.options(), async ({ Records: [first] }) => {
      attemptFor(first as SqsRecord).transaction.put({ TableName: 'ledger', Item: { id: 'm1' } });
      await w.clock.wait(29_800);
    });
    const context = w.clock.context(30_000);
    const message = record('m1');
    const answer = await w.clock.until(deliver([message, record('m2')], context));
    expect(failedIds(answer)).toEqual(['m1']);
    expect(w.sqs.visibility.get(message.receiptHandle)).toBeGreaterThan(0);
    expect(context.getRemainingTimeInMillis?.()).toBeGreaterThan(100);
  });

  test('a handler that answers with an empty list is done: a list of what failed, or of results nobody made', async () => {
    const w = world();
    const deliver = wholeEvent(middy, w.options(), () => []);
    expect(failedIds(await deliver([record('m1'), record('m2')], w.clock.context(9_000)))).toEqual([]);
    expect(w.rows().map(({ status }) => status)).toEqual(['completed', 'completed']);
  });
});
