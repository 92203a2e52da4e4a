/** Where the queue's own policy applies, and where options, final reasons and other queues end it. */
import { describe, expect, test } from 'vitest';
import type { ConsumerOptions } from '../../lib/api/options.ts';
import { PoisonMessageError, RetryLaterError } from '../../lib/core/errors.ts';
import { waitsForLease } from '../../lib/core/queue-policy.ts';
import { deadLetterQueueUrl, type FakeSqsOptions } from '../support/fake-sqs.ts';
import { again, failedIds, fifoRecord, record } from '../support/records.ts';
import { middys, type World, wholeEvent, world } from '../support/rig.ts';

type Options = Partial<ConsumerOptions<never>>;

const queue = (sqs: FakeSqsOptions) => world({ sqs: { attributes: { VisibilityTimeout: '300' }, ...sqs } });
const eight = { maxReceiveCount: 8 };
const none = { deadLetterQueue: false };

/** Delivers a failing message until it is acknowledged, at most 12 times. */
async function keepFailing(
  w: World,
  options: Options = {},
  error = new Error('down'),
  message = record('m1'),
) {
  const isLast: boolean[] = [];
  const deliver = w.consumer((_: unknown, attempt) => {
    isLast.push(attempt.isLast);
    throw error;
  }, options);
  for (let receives = 1; receives <= 12; receives += 1)
    if (failedIds(await deliver([again(message, receives)])).length === 0) break;
  return {
    runs: isLast.length,
    isLast,
    waits: [...w.sqs.visibility.values()],
    parked: w.sqs.inputsOf('SendMessage').length,
  };
}

const backoff = [23, 68, 203, 608];

test.each<[string, FakeSqsOptions, Options, object]>([
  [
    '8 receives',
    eight,
    {},
    {
      runs: 8,
      parked: 1,
      waits: [300, 300, 300, 608, 675, 675, 675],
      isLast: [...Array(7).fill(false), true],
    },
  ],
  ['8 receives under with-commit', eight, { claim: 'with-commit' }, { runs: 8, parked: 1 }],
  ['8 receives and a key', eight, { key: () => 'order' }, { runs: 8, parked: 1 }],
  ['a given backoff', eight, { backoff: { minSeconds: 4, factor: 1 } }, { runs: 8, waits: Array(7).fill(3) }],
  ['a given maxAttempts', eight, { maxAttempts: 5 }, { runs: 5, waits: backoff }],
  ['15 receives', { maxReceiveCount: 15 }, {}, { runs: 5, waits: backoff }],
  ['no dead-letter queue', none, {}, { runs: 12, parked: 0, waits: [] }],
  [
    'a dead-letter queue only in the options',
    none,
    { deadLetterQueueUrl },
    { runs: 5, parked: 1, waits: [300, 300, 300, 608] },
  ],
  [
    'a visibility timeout of 12 hours',
    { attributes: { VisibilityTimeout: '43200' } },
    {},
    { runs: 5, waits: [] },
  ],
])('a message that keeps failing, with %s', async (_, sqs, options, expected) => {
  expect(await keepFailing(queue(sqs), options)).toMatchObject(expected);
});

test('a policy that cannot be read changes nothing', async () => {
  const w = queue(eight);
  w.sqs.answer('GetQueueAttributes', () => Promise.reject(new Error('denied')));
  expect(await keepFailing(w, { deadLetterQueueUrl })).toMatchObject({ runs: 5, waits: backoff });
});

test('the wait that a handler asks for stays', async () => {
  const { waits } = await keepFailing(
    queue({ maxReceiveCount: 3 }),
    {},
    new RetryLaterError({ afterSeconds: 7 }),
  );
  expect(waits).toEqual([7, 7]);
});

test('a first delivery that succeeds, and its duplicate, ask SQS nothing', async () => {
  const w = queue(eight);
  const deliver = w.consumer(() => 'done');
  await deliver([record('m1')]);
  await deliver([again(record('m1'))]);
  expect([w.sqs.calls, w.row('m1')?.status]).toEqual([[], 'completed']);
});

describe('without a dead-letter queue', () => {
  test('poison runs once', async () => {
    expect((await keepFailing(queue(none), {}, new PoisonMessageError('never'))).runs).toBe(1);
  });

  test('a held group stays held', async () => {
    expect((await keepFailing(queue(none), { fifoPoison: 'hold' }, undefined, fifoRecord('a1'))).runs).toBe(
      5,
    );
  });

  test.each([
    ['poison', 0],
    ['effect-key-expired', 0],
    ['limit-exceeded', 0],
    ['let-go', 0],
    ['attempts-exhausted', 12],
    ['outage', 12],
  ])('a stored row that was stopped as %s runs %i times', async (reason, runs) => {
    const w = queue(none);
    w.seed({
      claim: 'tests#m1',
      status: 'released',
      fence: 5,
      owner: 'o',
      attempts: 5,
      settledAt: 1,
      expiresAt: 3e9,
      reason,
    });
    expect((await keepFailing(w)).runs).toBe(runs);
  });
});

describe('on the last delivery of a FIFO queue', () => {
  const fail = () => Promise.reject(new Error('down'));

  test('only the last message of a group is left for SQS to move, with its error in the row', async () => {
    const w = queue({ maxReceiveCount: 1 });
    expect(failedIds(await w.consumer(fail)([fifoRecord('a1'), fifoRecord('a2')]))).toEqual(['a2']);
    expect(w.rows()).toMatchObject([
      { status: 'parked' },
      { status: 'released', lastError: expect.stringContaining('down') },
    ]);
    expect(w.sqs.visibility.size).toBe(0);
  });

  test('without partial responses it is parked, so that finished messages are not moved with it', async () => {
    const w = queue({ maxReceiveCount: 1 });
    const deliver = w.consumer(({ key }) => key === 'a2' && fail(), { partialResponses: false });
    expect(failedIds(await deliver([fifoRecord('a1'), fifoRecord('a2')]))).toEqual([]);
  });

  test.each(middys)('none is parked if the handler threw for all, under %s', async (_, middy) => {
    const w = queue({ maxReceiveCount: 1 });
    const deliver = wholeEvent(middy, w.options({ partialResponses: false }), fail);
    await expect(deliver([fifoRecord('a1'), fifoRecord('a2')])).rejects.toThrow('down');
    expect(w.rows().map(({ status }) => status)).toEqual(['released', 'released']);
  });

  test('poison, a message with steps, and one under a given maxAttempts are parked', async () => {
    const w = queue({ maxReceiveCount: 1 });
    await w.consumer(() => Promise.reject(new PoisonMessageError('never')))([fifoRecord('a1')]);
    await w.consumer((_: unknown, attempt) => attempt.step('book', () => 1).then(fail))([fifoRecord('b1')]);
    await w.consumer(fail, { maxAttempts: 5 })([fifoRecord('c1')]);
    expect(w.rows().map(({ status }) => status)).toEqual(['parked', 'parked', 'parked']);
  });
});

test.each([
  [2, 30, 1, true],
  [6, 30, 1, false],
  [3, 5, 1, false],
  [6, 30, 0, true],
  [3, 5, 0, true],
  [16, 30, 0, false],
  [4.5, 5, 0, false],
])(
  'a lease of %d s, in a function of %d s with %i receives left, is waited for: %s',
  (lease, timeout, receivesLeft, waits) => {
    const time = { wholeMillis: timeout * 1_000, remainingMillis: timeout * 1_000, startMillis: 1_000 };
    expect(waitsForLease({ ...time, freeInMillis: lease * 1_000, receivesLeft })).toBe(waits);
  },
);
