// Settings that work at a cost are warnings, and each can be acknowledged.
import { Aspects, Duration, type Stack } from 'aws-cdk-lib';
import { Runtime } from 'aws-cdk-lib/aws-lambda';
import { SqsEventSource, type SqsEventSourceProps } from 'aws-cdk-lib/aws-lambda-event-sources';
import { CfnQueue, Queue } from 'aws-cdk-lib/aws-sqs';
import { expect, it } from 'vitest';
import type { IdempotentConsumer } from '../../infra/idempotent-consumer.ts';
import { acknowledge, consumerIn, warnings } from './stack.ts';

const { seconds, days } = Duration;

const deadLetterQueueIn = (stack: Stack, id = 'Dead') => new Queue(stack, id, { retentionPeriod: days(14) });

function withSource(consumer: IdempotentConsumer, props: SqsEventSourceProps): IdempotentConsumer {
  consumer.function.addEventSource(
    new SqsEventSource(consumer.queue, { reportBatchItemFailures: true, ...props }),
  );
  return consumer;
}

function shortenedByAspect(stack: Stack): IdempotentConsumer {
  Aspects.of(stack).add({
    visit(node) {
      if (node instanceof CfnQueue) node.visibilityTimeout = 5;
    },
  });
  return consumerIn(stack);
}

function queueWithRawPolicy(stack: Stack): Queue {
  const queue = new Queue(stack, 'Own');
  const deadLetterTargetArn = deadLetterQueueIn(stack).queueArn;
  (queue.node.defaultChild as CfnQueue).redrivePolicy = { deadLetterTargetArn, maxReceiveCount: 5 };
  return queue;
}

it.each<[id: string, said: string, build: (stack: Stack) => IdempotentConsumer]>([
  [
    'shortVisibility',
    'is 3 s; give at least 18 s',
    (stack) => consumerIn(stack, { visibilityTimeout: seconds(3) }),
  ],
  ['shortVisibility', 'is 5 s; give at least 18 s', shortenedByAspect],
  [
    'shortVisibility',
    '+ 20 s of batching window',
    (stack) => withSource(consumerIn(stack), { maxBatchingWindow: seconds(20) }),
  ],
  ['longLease', 'is 19; give at most 18', (stack) => consumerIn(stack, { leaseSeconds: 19 })],
  ['fewReceives', 'is 4; give a number from 5 to 14', (stack) => consumerIn(stack, { maxReceiveCount: 4 })],
  [
    'fewReceives',
    'is 14; give at least 15',
    (stack) => consumerIn(stack, { maxReceiveCount: 14, maxAttempts: 5 }),
  ],
  [
    'fewReceives',
    'is 49; give at least 50',
    (stack) => consumerIn(stack, { maxReceiveCount: 49, fifo: true }),
  ],
  ['fewReceives', 'give 1000', (stack) => consumerIn(stack, { maxReceiveCount: 500, maxAttempts: 400 })],
  [
    'noRedrivePolicy',
    'until SQS deletes it',
    (stack) => consumerIn(stack, { queue: new Queue(stack, 'Own') }),
  ],
  [
    'noRedrivePolicy',
    'only the function moves',
    (stack) =>
      consumerIn(stack, { queue: new Queue(stack, 'Own'), deadLetterQueue: deadLetterQueueIn(stack) }),
  ],
  [
    'otherDeadLetterQueue',
    'give it as deadLetterQueue',
    (stack) => consumerIn(stack, { queue: queueWithRawPolicy(stack) }),
  ],
  [
    'otherDeadLetterQueue',
    'spread over two queues',
    (stack) =>
      consumerIn(stack, {
        queue: queueWithRawPolicy(stack),
        deadLetterQueue: deadLetterQueueIn(stack, 'Other'),
      }),
  ],
  [
    'foreignQueue',
    'If it has a dead-letter queue',
    (stack) =>
      consumerIn(stack, {
        queue: Queue.fromQueueArn(stack, 'Own', 'arn:aws:sqs:eu-north-1:111122223333:own'),
      }),
  ],
  [
    'deadLetterTimeLeft',
    'give at least 4 days',
    (stack) => consumerIn(stack, { fifo: true, deadLetterRetentionPeriod: days(2) }),
  ],
  [
    'reservedConcurrency',
    'from 2 to 5',
    (stack) => consumerIn(stack, {}, { reservedConcurrentExecutions: 5 }),
  ],
  [
    'reservedConcurrency',
    'both at least 2',
    (stack) => consumerIn(stack, {}, { reservedConcurrentExecutions: 1 }),
  ],
  [
    'noPartialResponses',
    'returns its whole batch',
    (stack) => withSource(consumerIn(stack), { reportBatchItemFailures: false }),
  ],
  [
    'ignoredMappingProps',
    'set maxConcurrency there',
    (stack) => withSource(consumerIn(stack, { batchSize: 5, maxConcurrency: 2 }), { batchSize: 5 }),
  ],
  ['oldRuntime', 'is nodejs20.x', (stack) => consumerIn(stack, {}, { runtime: Runtime.NODEJS_20_X })],
])('%s: %s', (id, said, build) => {
  expect(warnings(build)).toEqual([expect.stringContaining(said)]);
  expect(warnings((stack) => acknowledge(build(stack), `sqs-once:${id}`))).toEqual([]);
});

it.each<[string, (stack: Stack) => unknown]>([
  ['five receives', (stack) => consumerIn(stack, { maxReceiveCount: 5 })],
  [
    'batches of one without partial responses',
    (stack) => withSource(consumerIn(stack), { batchSize: 1, reportBatchItemFailures: false }),
  ],
  [
    'a reservation that the kept mapping respects',
    (stack) => withSource(consumerIn(stack, {}, { reservedConcurrentExecutions: 5 }), { maxConcurrency: 5 }),
  ],
])('synth is silent about %s', (_, build) => {
  expect(warnings(build)).toEqual([]);
});
