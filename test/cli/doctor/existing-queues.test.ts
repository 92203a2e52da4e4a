// On queues that were made without sqs-once, `doctor` reports no error for what works, and never shortens the retries.
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { reportText } from '../../../cli/commands/doctor.ts';
import { checkUp } from '../../../cli/doctor/check-up.ts';
import type { Facts, Seen, Variables } from '../../../cli/doctor/facts.ts';
import { retrySeconds, survivedOutage } from '../../../cli/doctor/outage.ts';
import { anyQueue, type RealQueue, realQueues } from '../../infra/real-queues.ts';
import { again, record } from '../../support/records.ts';
import { world } from '../../support/rig.ts';

const retentionSeconds = 345_600;
const usual: RealQueue = { receives: 3, visibility: 1_800, timeout: 300, batch: 10, partial: false };
const unseen = { status: 'unseen', why: 'not part of this test' } as const;
const seenAs = <Part>(part: Part): Seen<Part> => ({ status: 'seen', part });

function factsOf(real: RealQueue, variables: Variables = {}): Facts {
  const queueNamed = (name: string) => ({
    name,
    url: `https://sqs.example.com/1/${name}`,
    arn: `arn:aws:sqs:us-east-1:1:${name}`,
    fifo: real.fifo ?? false,
    visibilityTimeoutSeconds: real.visibility,
    retentionSeconds,
    delaySeconds: 0,
    waiting: 0,
    redrive: undefined,
  });
  const [queue, dead] = [queueNamed('orders'), queueNamed('dead')];
  const redrive = real.receives ? { targetArn: dead.arn, maxReceiveCount: real.receives } : undefined;
  return {
    queue: seenAs({ ...queue, redrive }),
    deadLetterQueue: redrive ? seenAs(dead) : unseen,
    mapping: seenAs({
      queueArn: queue.arn,
      functionName: 'work',
      state: 'Enabled',
      batchSize: real.batch,
      batchingWindowSeconds: real.batch > 10 ? 30 : 0,
      partialResponses: real.partial,
      maxConcurrency: undefined,
      hasProvisionedPollers: false,
      otherFunctions: [],
    }),
    function: seenAs({
      name: 'work',
      timeoutSeconds: real.timeout,
      runtime: 'nodejs24.x',
      isDurable: false,
      roleArn: undefined,
      reservedConcurrency: { status: 'missing' },
      environment: seenAs({ SQS_ONCE_QUEUE_URL: queue.url, ...variables }),
    }),
    table: unseen,
    alarms: unseen,
    rights: unseen,
  };
}

const findingOf = (facts: Facts, wanted: string) => checkUp(facts).find(({ id }) => id === wanted);

function forEachQueue(check: (real: RealQueue) => void | Promise<void>): Promise<void> {
  const examples = realQueues.map((real): [RealQueue] => [real]);
  return fc.assert(
    fc.asyncProperty(anyQueue, async (real) => check(real)),
    { examples },
  );
}

test('there is no error, and no word of partial responses for batches of one', () =>
  forEachQueue((real) => {
    for (const variables of [{}, { SQS_ONCE_PARTIAL_RESPONSES: String(real.partial) }]) {
      const findings = checkUp(factsOf(real, variables));
      expect(findings.filter(({ level }) => level === 'error')).toEqual([]);
      if (real.batch === 1) expect(JSON.stringify(findings)).not.toMatch(/partial/i);
    }
  }));

test.each<[string, string, Facts]>([
  [
    'partial-responses-off',
    'ReportBatchItemFailures',
    factsOf(usual, { SQS_ONCE_PARTIAL_RESPONSES: 'true' }),
  ],
  [
    'partial-responses-off',
    'to false',
    factsOf({ ...usual, batch: 1 }, { SQS_ONCE_PARTIAL_RESPONSES: 'true' }),
  ],
  ['visibility-too-short', 'at least 1800', factsOf({ ...usual, visibility: 299 })],
  [
    'retention-too-short',
    'at least 347400',
    factsOf({ ...usual, receives: undefined }, { SQS_ONCE_RETENTION_SECONDS: '86400' }),
  ],
  // With 50 in the variable, five short attempts would replace the queue's long waits.
  [
    'receives-disagree',
    'set maxReceiveCount to 3',
    factsOf({ ...usual, receives: 50 }, { SQS_ONCE_MAX_RECEIVE_COUNT: '3' }),
  ],
  ['receives-disagree', 'COUNT to 3', factsOf(usual, { SQS_ONCE_MAX_RECEIVE_COUNT: '50' })],
])('%s is an error, and its fix says "%s"', (id, fix, facts) => {
  expect(findingOf(facts, id)).toMatchObject({ level: 'error', fix: expect.stringContaining(fix) });
});

test('no advised number shortens the retries', () =>
  forEachQueue((real) => {
    for (const variables of [{}, { SQS_ONCE_MAX_ATTEMPTS: '4' }]) {
      const facts = factsOf(real, variables);
      const numbersIn = (id: string) => findingOf(facts, id)?.fix.match(/\d+/g)?.map(Number) ?? [];
      const advised = [
        ...numbersIn('receives-too-few').map((receives) => ({ ...real, receives })),
        ...numbersIn('visibility-too-short').map((visibility) => ({ ...real, visibility })),
      ];
      for (const changed of advised) {
        expect(retrySeconds(factsOf(changed, variables))).toBeGreaterThanOrEqual(retrySeconds(facts));
      }
      expect(
        checkUp(facts)
          .map(({ fix }) => fix)
          .join(),
      ).not.toMatch(/dead-letter queue|attempts/i);
    }
  }));

test.each([
  [3, /^allow/],
  [50, /^give the option backoff: false/],
])('with %i receives, the right to set waits is advised so that they stay as long', (receives, fix) => {
  const rights = seenAs([{ action: 'sqs:ChangeMessageVisibility', resource: 'orders', allowed: false }]);
  const finding = findingOf({ ...factsOf({ ...usual, receives }), rights }, 'right-missing');
  expect(finding).toMatchObject({ level: 'warning', fix: expect.stringMatching(fix) });
});

test("without the right to look up the queue's URL, five attempts wait for the visibility timeout", () => {
  const rights = seenAs([
    { action: 'sqs:GetQueueUrl', resource: 'arn:aws:sqs:us-east-1:1:orders', allowed: false },
  ]);
  expect(retrySeconds({ ...factsOf({ ...usual, receives: 8 }), rights })).toBe(4 * usual.visibility);
});

test.each<[number | undefined, Variables, string]>([
  [3, {}, 'retries last 1 hour'],
  [3, { SQS_ONCE_MAX_ATTEMPTS: '5' }, 'retries last 1 minute'],
  [15, {}, 'retries last 10 minutes'],
  [1, {}, 'a message that fails is not retried'],
  [undefined, {}, 'retries last 4 days'],
  [undefined, { SQS_ONCE_DLQ_URL: 'https://sqs.example.com/1/dead' }, 'retries last 2 hours'],
])('%s receives and %j: %s', (receives, variables, said) => {
  const outage = survivedOutage(factsOf({ ...usual, receives }, variables));
  expect(reportText({ name: 'orders', findings: [], outage })).toContain(`${said}\n`);
});

test('the time is what the consumer takes with its shortest waits', () =>
  forEachQueue(async (real) => {
    const { receives: maxReceiveCount, visibility } = real;
    if (maxReceiveCount === undefined) return;
    const attributes = { VisibilityTimeout: `${visibility}`, MessageRetentionPeriod: `${retentionSeconds}` };
    const { consumer, clock, sqs } = world({
      sqs: { maxReceiveCount, attributes },
      store: (store) => ({ ...store, ambient: { ...store.ambient, chance: () => 0 } }),
    });
    const deliver = consumer(() => Promise.reject(new Error('the provider is down')));
    let seconds = 0;
    for (let receives = 1; seconds < retentionSeconds; receives += 1) {
      const message = again(record('order'), receives);
      const { batchItemFailures } = await clock.until(deliver([message]));
      if (batchItemFailures.length === 0) break;
      const waitSeconds = sqs.visibility.get(message.receiptHandle) ?? visibility;
      seconds += waitSeconds;
      await clock.pass(waitSeconds * 1_000);
    }
    expect(retrySeconds(factsOf(real))).toBe(Math.min(seconds, retentionSeconds));
  }));
