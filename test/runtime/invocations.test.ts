// Retries, timeouts, freezes, logs and threads on AWS's runtime client.
import { Duration } from 'aws-cdk-lib';
import { ApplicationLogLevel, LoggingFormat } from 'aws-cdk-lib/aws-lambda';
import { describe, expect, test } from 'vitest';
import { deliveredAgain } from '../../cli/runner/record.ts';
import type { SqsEvent } from '../../lib/message/record.ts';
import { acknowledged, deploy } from './deploy.ts';
import type { Sandbox } from './sandbox.ts';

const timeout = Duration.seconds(5);
const patience = { timeout: 60_000, interval: 300 };

const again = ({ Records }: SqsEvent): SqsEvent => ({ Records: Records.map(deliveredAgain) });
const returned = ({ Records }: SqsEvent) => ({
  batchItemFailures: Records.map(({ messageId }) => ({ itemIdentifier: messageId })),
});

/** A message comes back until the lease of an earlier attempt has ended. */
async function deliverUntilDone(sandbox: Sandbox, event: SqsEvent): Promise<void> {
  await expect.poll(() => sandbox.invoke(event), patience).toEqual(acknowledged);
}

test('a retry skips the step that is done', async () => {
  const consumer = await deploy('orders.ts');
  const sandbox = await consumer.start();
  const event = await consumer.send({ id: 'a', trouble: 'throws once' });
  expect(await sandbox.invoke(event)).toEqual(returned(event));
  expect(await sandbox.invoke(again(event))).toEqual(acknowledged);
  expect(consumer.effects()).toEqual(['book a', 'mail a']);
});

test('after a timeout, a new sandbox goes on behind the step that is done', async () => {
  const consumer = await deploy('orders.ts', { timeout });
  const sandbox = await consumer.start();
  const event = await consumer.send({ id: 'a', trouble: 'loops once' });
  expect(await sandbox.invoke(event)).toBe('timed out');
  await deliverUntilDone(await consumer.start(), again(event));
  expect(consumer.effects()).toEqual(['book a', 'loop', 'mail a']);
});

test('a handler that was frozen while another sandbox finished its message starts no further step', async () => {
  const consumer = await deploy('orders.ts', { timeout });
  const frozen = await consumer.start();
  const event = await consumer.send({ id: 'a', trouble: 'is late once' });
  // The answer is due only 250 ms before the deadline, which a busy machine can miss.
  expect(await frozen.invoke(event, { graceMillis: 30_000 })).toEqual(returned(event));
  await deliverUntilDone(await consumer.start(), again(event));
  expect(consumer.effects()).toEqual(['book a', 'late', 'mail a']);

  expect(await frozen.invoke(await consumer.send({ id: 'b' }))).toEqual(acknowledged);
  expect(consumer.effects().toSorted()).toEqual(['book a', 'book b', 'late', 'mail a', 'mail b', 'woke up']);
});

test.each([
  ['text', { loggingFormat: LoggingFormat.TEXT }, /\tWARN\tsqs-once outage .*queue=\w+ /],
  [
    'JSON',
    { loggingFormat: LoggingFormat.JSON, applicationLogLevelV2: ApplicationLogLevel.WARN },
    /^\{.*"level":"WARN".*"message":"sqs-once outage .*queue=\w+ /,
  ],
])(
  'a log in %s has the outage as a warning, and its metric before the freeze',
  async (_, functionProps, line) => {
    const consumer = await deploy('orders.ts', { functionProps });
    const sandbox = await consumer.start();
    const event = await consumer.send({ id: 'a', trouble: 'outage' });
    expect(await sandbox.invoke(event)).toEqual(returned(event));
    // CloudWatch reads a metric only from a line that the runtime has not wrapped.
    const metrics = () =>
      sandbox.lines.filter((each) => each.startsWith('{"_aws"')).map((each) => JSON.parse(each));
    await expect
      .poll(metrics, patience)
      .toMatchObject([{ FunctionName: 'orders', Scope: 'orders', Outage: 1 }]);
    expect(sandbox.lines).toContainEqual(expect.stringMatching(line));
  },
);

describe('with four threads', () => {
  const ids = [...'abcdefgh'];
  const eachOnce = ['book', 'mail'].flatMap((step) => ids.map((id) => `${step} ${id}`));

  test('messages that are delivered twice at the same time run once', async () => {
    const consumer = await deploy('orders.ts');
    const sandbox = await consumer.start(4);
    for (const id of ids) {
      const event = await consumer.send({ id });
      await Promise.all([event, again(event)].map((copy) => deliverUntilDone(sandbox, copy)));
    }
    expect(consumer.effects().toSorted()).toEqual(eachOnce);
    expect(new Set(sandbox.lines.join().match(/thread \d+/g)).size).toBeGreaterThan(1);
  });

  test('a message that loops for ever, also on its retry, does not stop the others', async () => {
    const consumer = await deploy('orders.ts', { timeout });
    const sandbox = await consumer.start(4);
    const stuck = await consumer.send({ id: 'stuck', trouble: 'always loops' });
    expect(await sandbox.invoke(stuck)).toBe('timed out');
    const retry = () => sandbox.invoke(again(stuck)).then(consumer.effects);
    await expect.poll(retry, patience).toEqual(['book stuck', 'loop', 'loop']);

    const healthy: SqsEvent[] = [];
    for (const id of ids) healthy.push(await consumer.send({ id }));
    // Each stuck thread had asked for one more invocation. That one times out, and is delivered again.
    await Promise.all(healthy.map((event) => deliverUntilDone(sandbox, event)));
    expect(consumer.effects().slice(3).toSorted()).toEqual(eachOnce);
  });
});
