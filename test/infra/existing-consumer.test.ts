// The construct takes a queue, a function and a mapping that exist, and changes nothing of how they work together.
import { App, Duration, Fn, Stack } from 'aws-cdk-lib';
import { Template } from 'aws-cdk-lib/assertions';
import {
  CfnEventSourceMapping,
  type CfnFunction,
  EventSourceMapping,
  type IFunction,
  Function as LambdaFunction,
  StartingPosition,
} from 'aws-cdk-lib/aws-lambda';
import { SqsEventSource } from 'aws-cdk-lib/aws-lambda-event-sources';
import { type IQueue, Queue } from 'aws-cdk-lib/aws-sqs';
import { Construct } from 'constructs';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { IdempotentConsumer } from '../../infra/idempotent-consumer.ts';
import { anyQueue, type RealQueue, realQueues } from './real-queues.ts';
import { consumerIn, inlineFunction, newStack, statementsOf, warnings } from './stack.ts';

const { seconds } = Duration;
const mappingType = 'AWS::Lambda::EventSourceMapping';
const ourMapping = expect.stringMatching(/^OnceMessages/);

const mappingIds = (stack: Stack) => Object.keys(Template.fromStack(stack).findResources(mappingType));
const adopt = (stack: Stack, queue: IQueue, fn: IFunction) =>
  new IdempotentConsumer(stack, 'Once', { queue, function: fn });

function variablesOf(template: Template): Record<string, unknown> {
  return Object.values(template.findResources('AWS::Lambda::Function'))[0]?.Properties.Environment.Variables;
}

function synth(real: RealQueue, construct: 'none' | 'first' | 'last'): Template {
  const stack = newStack();
  const type = real.fifo ? { fifo: true } : {};
  const queue = new Queue(stack, 'Orders', {
    ...type,
    visibilityTimeout: seconds(real.visibility),
    ...(real.receives && {
      deadLetterQueue: { queue: new Queue(stack, 'Dead', type), maxReceiveCount: real.receives },
    }),
  });
  const fn = inlineFunction(stack, { timeout: seconds(real.timeout) });
  if (construct === 'first') adopt(stack, queue, fn);
  fn.addEventSource(
    new SqsEventSource(queue, {
      batchSize: real.batch,
      reportBatchItemFailures: real.partial,
      ...(real.batch > 10 && { maxBatchingWindow: seconds(30) }),
    }),
  );
  if (construct === 'last') adopt(stack, queue, fn);
  return Template.fromStack(stack);
}

function expectKept(real: RealQueue, order: 'first' | 'last'): void {
  const [before, after] = [synth(real, 'none'), synth(real, order)];
  for (const type of [mappingType, 'AWS::SQS::Queue']) {
    expect(after.findResources(type)).toEqual(before.findResources(type));
  }
  expect(Object.keys(after.toJSON().Resources)).toEqual(
    expect.arrayContaining(Object.keys(before.toJSON().Resources)),
  );
  expect(variablesOf(after)).toEqual({
    SQS_ONCE_TABLE: { Ref: expect.stringMatching(/^OnceClaims/) },
    SQS_ONCE_QUEUE_URL: { Ref: expect.stringMatching(/^Orders/) },
    SQS_ONCE_RETENTION_SECONDS: String((real.receives ? (real.fifo ? 17 : 9) : 5) * 86_400),
    SQS_ONCE_PARTIAL_RESPONSES: String(real.partial),
    ...(real.receives && {
      SQS_ONCE_DLQ_URL: { Ref: expect.stringMatching(/^Dead/) },
      SQS_ONCE_MAX_RECEIVE_COUNT: String(real.receives),
    }),
  });
  const rights = Object.fromEntries(statementsOf(after));
  expect(rights.Orders).toEqual(
    expect.arrayContaining(['sqs:GetQueueAttributes', 'sqs:ChangeMessageVisibility']),
  );
  expect(rights.Dead).toEqual(real.receives && ['sqs:SendMessage']);
}

describe('queues and mapping stay as they are', () => {
  it.each(realQueues)('%j', (real) => expectKept(real, 'last'));

  it('with any settings, in either order', { timeout: 120_000 }, () => {
    fc.assert(fc.property(anyQueue, fc.constantFrom('first', 'last'), expectKept), { numRuns: 20 });
  });
});

describe('a mapping is kept', () => {
  const plain = (scope: Construct, functionName: string, { queueArn }: IQueue) =>
    new CfnEventSourceMapping(scope, 'Own', { functionName, eventSourceArn: queueArn });

  it.each<[string, (fn: LambdaFunction, queue: Queue) => unknown]>([
    [
      'beside the function',
      (target, { queueArn }) =>
        new EventSourceMapping(target.stack, 'Own', { target, eventSourceArn: queueArn }),
    ],
    ['by ARN', (fn, queue) => plain(fn.stack, fn.functionArn, queue)],
    ['by reference', (fn, queue) => plain(fn.stack, (fn.node.defaultChild as CfnFunction).ref, queue)],
    ['by a fixed name', (fn, queue) => plain(fn.stack, 'orders', queue)],
    ['on an alias', (fn, queue) => fn.addAlias('live').addEventSource(new SqsEventSource(queue))],
    ['on a version', (fn, queue) => fn.currentVersion.addEventSource(new SqsEventSource(queue))],
    ['that is paused', (fn, queue) => fn.addEventSource(new SqsEventSource(queue, { enabled: false }))],
    [
      'in another stack',
      (fn, queue) => plain(new Stack(fn.node.root, 'Wiring', { env: fn.env }), fn.functionName, queue),
    ],
  ])('%s', (_, map) => {
    const stack = newStack();
    const [queue, fn] = [new Queue(stack, 'Orders'), inlineFunction(stack, { functionName: 'orders' })];
    map(fn, queue);
    adopt(stack, queue, fn);
    expect(mappingIds(stack)).not.toContainEqual(ourMapping);
    expect(variablesOf(Template.fromStack(stack)).SQS_ONCE_PARTIAL_RESPONSES).toBe('false');
  });

  const arn = (stack: Stack, service: string, resource: string) => stack.formatArn({ service, resource });
  const imported = (stack: Stack) => LambdaFunction.fromFunctionName(stack, 'Theirs', 'pay');

  it.each<[string, (stack: Stack, queue: Queue, fn: LambdaFunction) => [string, string, IFunction?]]>([
    ["the queue's fixed name", (stack, _, fn) => [fn.functionName, arn(stack, 'sqs', 'orders')]],
    ["the queue's name", (stack, queue, fn) => [fn.functionName, arn(stack, 'sqs', queue.queueName)]],
    ["the function's fixed name", (stack, queue) => [arn(stack, 'lambda', 'function:pay'), queue.queueArn]],
    [
      "an imported function's name",
      (stack, queue) => [
        `arn:aws:lambda:${stack.region}:${stack.account}:function:pay:live`,
        queue.queueArn,
        imported(stack),
      ],
    ],
    ['the function behind $LATEST', (_, queue, fn) => [fn.functionArn, queue.queueArn, fn.latestVersion]],
  ])('whose ARN has %s', (_, wire) => {
    const stack = newStack();
    const queue = new Queue(stack, 'Orders', { queueName: 'orders' });
    const fn = inlineFunction(stack, { functionName: 'pay' });
    const [functionName, eventSourceArn, given = fn] = wire(stack, queue, fn);
    new CfnEventSourceMapping(stack, 'Own', { functionName, eventSourceArn });
    adopt(stack, queue, given);
    expect(mappingIds(stack)).toEqual(['Own']);
  });

  it('where the queue is imported twice', () => {
    const stack = newStack();
    const imported = (id: string) => Queue.fromQueueArn(stack, id, Fn.importValue('orders'));
    const fn = inlineFunction(stack);
    plain(stack, fn.functionName, imported('One'));
    adopt(stack, imported('Two'), fn);
    expect(mappingIds(stack)).toEqual(['Own']);
  });

  it('of an imported function, whose owner is told to leave partial responses off', () => {
    const said = warnings((stack) => {
      const queue = new Queue(stack, 'Orders');
      const fn = LambdaFunction.fromFunctionName(stack, 'Theirs', 'theirs');
      adopt(stack, queue, fn);
      plain(stack, fn.functionName, queue);
    });
    expect(said.join()).toContain('SQS_ONCE_PARTIAL_RESPONSES=false');
  });
});

describe('a mapping is made', () => {
  it.each<[string, string, (fn: LambdaFunction, queue: Queue) => unknown]>([
    ['another queue', 'false', (fn) => fn.addEventSource(new SqsEventSource(new Queue(fn.stack, 'Other')))],
    [
      'another queue',
      'true',
      (fn) =>
        fn.addEventSource(
          new SqsEventSource(new Queue(fn.stack, 'Other'), { reportBatchItemFailures: true }),
        ),
    ],
    [
      'another function',
      'true',
      (fn, queue) =>
        inlineFunction(new Construct(fn.stack, 'Other')).addEventSource(new SqsEventSource(queue)),
    ],
    [
      'a standby alias',
      'false',
      (fn, queue) => fn.addAlias('next').addEventSource(new SqsEventSource(queue, { enabled: false })),
    ],
    [
      'a stream',
      'true',
      (fn) =>
        fn.addEventSourceMapping('Stream', {
          eventSourceArn: Fn.importValue('stream'),
          startingPosition: StartingPosition.LATEST,
        }),
    ],
  ])('beside one of %s, with partial responses %s', (_, partial, map) => {
    const stack = newStack();
    const [queue, fn] = [new Queue(stack, 'Orders'), inlineFunction(stack)];
    map(fn, queue);
    adopt(stack, queue, fn);
    expect(mappingIds(stack)).toContainEqual(ourMapping);
    expect(variablesOf(Template.fromStack(stack)).SQS_ONCE_PARTIAL_RESPONSES).toBe(partial);
  });

  it.each([
    ['another account', { account: '999999999999', resource: 'orders' }],
    ['a longer name', { resource: 'orders-2' }],
  ])('beside one of a queue with %s', (_, parts) => {
    const stack = newStack();
    const fn = inlineFunction(stack);
    fn.addEventSourceMapping('Other', { eventSourceArn: stack.formatArn({ service: 'sqs', ...parts }) });
    adopt(stack, new Queue(stack, 'Orders', { queueName: 'orders' }), fn);
    expect(mappingIds(stack)).toContainEqual(ourMapping);
  });

  it.each<[string, (stack: Stack) => IFunction]>([
    ['a fixed name', (stack) => inlineFunction(stack, { functionName: 'orders' })],
    [
      'an imported function',
      (stack) =>
        LambdaFunction.fromFunctionArn(
          stack,
          'Theirs',
          `arn:aws:lambda:eu-north-1:111111111111:function:orders`,
        ),
    ],
  ])('in each of two equal stacks with %s', (_, functionIn) => {
    const app = new App();
    const stacks = ['Test', 'Live'].map((id) => new Stack(app, id));
    for (const stack of stacks)
      adopt(stack, Queue.fromQueueArn(stack, 'Orders', Fn.importValue('orders')), functionIn(stack));
    expect(stacks.map(mappingIds)).toEqual([[ourMapping], [ourMapping]]);
  });
});

it.each([
  [4, 'give the dead-letter queue a retentionPeriod of 14 days'],
  [14, 'give the source queue a shorter retentionPeriod'],
])('where both queues keep messages for %i days, the advice is: %s', (days, advice) => {
  const said = warnings((stack) => {
    const retentionPeriod = Duration.days(days);
    const deadLetterQueue = { queue: new Queue(stack, 'Dead', { retentionPeriod }), maxReceiveCount: 3 };
    adopt(stack, new Queue(stack, 'Orders', { retentionPeriod, deadLetterQueue }), inlineFunction(stack));
  });
  expect(said.join()).toContain(advice);
});

it('without a dead-letter queue, what needs one names the cause', () => {
  const stack = newStack();
  const consumer = consumerIn(stack, { queue: new Queue(stack, 'Orders') });
  const said = 'the queue has no dead-letter queue that can be seen';
  expect(() => consumer.deadLetterQueue).toThrow(said);
  expect(() => consumer.alarms.deadLetters).toThrow(said);
  expect(() => consumer.grantRedrive(consumer.function)).toThrow(said);
  expect(consumer.alarms.all[0]).toBe(consumer.alarms.stalled);
});
