import { describe, expect, test } from 'vitest';
import { type Attempt, consumeOnce, receiveOnce } from '../../lib/index.ts';
import { crashAtEveryPoint, httpEvent, sqsEvent } from '../../testing/index.ts';
import { shipping } from '../support/shipping.ts';

const event = sqsEvent([{ body: { orderId: 'A-17' } }]);
const quiet = { scope: 'test', observers: [] };

test('every point around every step is tried, and shows what a crash there costs', async () => {
  const seen: Record<string, unknown> = {};
  await crashAtEveryPoint(async ({ point, deliver }) => {
    const { ship, calls } = shipping();
    const { parked } = await deliver((claims) => consumeOnce({ ...quiet, claims }, ship), event);
    seen[point] = [...calls, ...parked];
  });
  const once = ['courier', 'mail T1'];
  expect(seen).toEqual({
    none: once,
    claim: once,
    'step-start:courier': ['step-unknown'],
    'step-work:courier': ['courier', 'step-unknown'],
    'step-result:courier': once,
    'step-work:mail': [...once, 'mail T1'],
    'step-result:mail': once,
    work: once,
    outcome: once,
  });
});

test('an effect without protection fails the test, and the error names the point', async () => {
  const all = crashAtEveryPoint(async ({ deliver }) => {
    let charges = 0;
    await deliver((claims) => consumeOnce({ ...quiet, claims }, () => ++charges), event);
    expect(charges).toBe(1);
  });
  await expect(all).rejects.toThrow("after a crash at 'work': expected 2 to be 1");
});

test('points that only a later delivery reaches are tried too', async () => {
  const points = await crashAtEveryPoint(async ({ deliver, claims: { sqs } }) => {
    const failing = () => Promise.reject(new Error('503'));
    const { parked } = await deliver(
      (claims) => consumeOnce({ ...quiet, claims, leaseSeconds: 600 }, failing),
      event,
    );
    expect([parked, sqs.sent.length]).toEqual([['attempts-exhausted'], 1]);
  });
  expect(points).toEqual(['claim', 'parking']);
});

test('a request is sent again after each crash', async () => {
  const points = await crashAtEveryPoint(async ({ deliver }) => {
    const { answer } = await deliver(
      (claims) =>
        receiveOnce({ ...quiet, caller: 'public', claims }, async (_, { step }) => ({
          statusCode: await step('save', () => 201),
        })),
      httpEvent({ headers: { 'idempotency-key': 'k' } }),
    );
    expect(answer).toMatchObject({ statusCode: 201 });
  });
  expect(points).toEqual(['claim', 'step-work:save', 'step-result:save', 'work', 'outcome']);
});

describe.each([0, 60, 43_200])('with reconcile after %i seconds', (reconcileAfterSeconds) => {
  function courier(firstCall: 'answers' | 'books and fails' | 'only fails') {
    const done = { calls: 0, bookings: 0 };
    function book(): number {
      const call = ++done.calls === 1 ? firstCall : 'answers';
      if (call !== 'only fails') done.bookings += 1;
      if (call !== 'answers') throw new Error('502');
      return 201;
    }
    const handler = async (_: unknown, attempt: Attempt) => ({
      statusCode: await attempt.step('courier', book, {
        atMostOnce: true,
        reconcile: () => (done.bookings > 0 ? { done: true, result: 201 } : { done: false }),
        reconcileAfterSeconds,
      }),
    });
    return { done, handler };
  }
  const firstCalls = ['answers', 'books and fails', 'only fails'] as const;

  test.each(firstCalls)('a message books once if the first call %s', async (firstCall) => {
    const points = await crashAtEveryPoint(async ({ deliver }) => {
      const { done, handler } = courier(firstCall);
      const { parked } = await deliver((claims) => consumeOnce({ ...quiet, claims }, handler), event);
      expect([done.bookings, parked]).toEqual([1, []]);
    });
    expect(points).toEqual(expect.arrayContaining(['step-start:courier', 'step-work:courier']));
  });

  test.each(firstCalls)('a request books once if the first call %s', async (firstCall) => {
    await crashAtEveryPoint(async ({ deliver }) => {
      const { done, handler } = courier(firstCall);
      const { answer } = await deliver(
        (claims) => receiveOnce({ ...quiet, caller: 'public', claims }, handler),
        httpEvent({ headers: { 'idempotency-key': 'k' } }),
      );
      expect([done.bookings, answer]).toMatchObject([1, { statusCode: 201 }]);
    });
  });
});

test('a reconcile that misses the booking fails the test', async () => {
  const all = crashAtEveryPoint(async ({ deliver }) => {
    let bookings = 0;
    const handler = (_: unknown, { step }: Attempt) =>
      step('courier', () => ++bookings, { atMostOnce: true, reconcile: () => ({ done: false }) });
    await deliver((claims) => consumeOnce({ ...quiet, claims }, handler), event);
    expect(bookings).toBe(1);
  });
  await expect(all).rejects.toThrow("after a crash at 'step-work:courier': expected 2 to be 1");
});

test('a test that delivers nothing does not pass', () =>
  expect(crashAtEveryPoint(() => {})).rejects.toThrow('nothing was claimed'));
