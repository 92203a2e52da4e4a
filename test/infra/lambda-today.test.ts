// What Lambda allows since autumn 2026 is passed through; what it still refuses, or what cannot work, is said at synth.
import { Duration } from 'aws-cdk-lib';
import { Match, Template } from 'aws-cdk-lib/assertions';
import { SecurityGroup, Subnet } from 'aws-cdk-lib/aws-ec2';
import { CapacityProvider, RecursiveLoop, Runtime, RuntimeFamily } from 'aws-cdk-lib/aws-lambda';
import { Queue } from 'aws-cdk-lib/aws-sqs';
import { Construct } from 'constructs';
import { describe, expect, it } from 'vitest';
import { IdempotentConsumer } from '../../infra/idempotent-consumer.ts';
import { IdempotentReceiver } from '../../infra/idempotent-receiver.ts';
import { consumerIn, inlineFunction, isOldCdk, newStack, refusal, templateOf, warnings } from './stack.ts';

const { seconds, minutes } = Duration;

describe('a function', () => {
  it('may run for 30 minutes, and its messages stay hidden for six times as long', () => {
    const template = templateOf({}, { timeout: minutes(30) });
    template.hasResourceProperties('AWS::SQS::Queue', { VisibilityTimeout: 10_800 });
  });

  it('may run no longer', () => {
    const longer = { timeout: seconds(1_801) };
    const said = "the function's timeout is 1801 s; give at most 1800 s, the longest Lambda lets it run";
    expect(refusal((stack) => consumerIn(stack, {}, longer))).toContain(said);
    const receiver = refusal(
      (stack) => new IdempotentReceiver(stack, 'Hook', { function: inlineFunction(stack, longer) }),
    );
    expect(receiver).toContain(said);
  });

  it.skipIf(isOldCdk)('may run for 90 minutes on Lambda Managed Instances', () => {
    const stack = newStack();
    const instances = new CapacityProvider(stack, 'Instances', {
      subnets: [Subnet.fromSubnetId(stack, 'Subnet', 'subnet-1')],
      securityGroups: [SecurityGroup.fromSecurityGroupId(stack, 'Group', 'sg-1')],
    });
    const fn = inlineFunction(stack, { timeout: minutes(90) });
    instances.addFunction(fn);
    new IdempotentConsumer(stack, 'Payments', { function: fn });
    Template.fromStack(stack).hasResourceProperties('AWS::SQS::Queue', {
      VisibilityTimeout: 32_400,
      RedrivePolicy: Match.anyValue(),
    });
  });

  it.skipIf(isOldCdk)('is refused where it is a durable one, with what to do instead', () => {
    const durableConfig = { executionTimeout: Duration.days(1) };
    const message = refusal((stack) => consumerIn(stack, {}, { durableConfig }));
    expect(message).toContain('the function is a durable function');
    expect(message).toContain('start the durable one from it');
  });

  it.each([22, 24, 26])('may run on Node.js %i', (major) => {
    const runtime = new Runtime(`nodejs${major}.x`, RuntimeFamily.NODEJS);
    const stack = newStack();
    stack.node.setContext('aws:cdk:bundling-stacks', []);
    new IdempotentConsumer(stack, 'Payments', { entry: 'test/infra/handlers/pay.ts', runtime });
    Template.fromStack(stack).hasResourceProperties('AWS::Lambda::Function', { Runtime: runtime.name });
  });
});

describe('the event source mapping', () => {
  const provisionedPollers = { minimumPollers: 2, maximumPollers: 10_000 };

  it('has as many pollers as Lambda has', () => {
    templateOf({ provisionedPollers }).hasResourceProperties('AWS::Lambda::EventSourceMapping', {
      ProvisionedPollerConfig: { MinimumPollers: 2, MaximumPollers: 10_000 },
    });
  });

  const large = { fifo: true, batchSize: 5_000, maxBatchingWindow: seconds(1), provisionedPollers };

  it('takes FIFO batches of thousands, of which ten of a group count in the sum of receives', () => {
    const template = templateOf(large);
    template.hasResourceProperties('AWS::Lambda::EventSourceMapping', { BatchSize: 5_000 });
    template.hasResourceProperties('AWS::SQS::Queue', { RedrivePolicy: { maxReceiveCount: 50 } });
  });

  it('warns of them, because not every Region takes them yet', () => {
    const said = warnings((stack) => consumerIn(stack, large));
    expect(said).toHaveLength(1);
    expect(said[0]).toContain('batchSize is 5000 on a FIFO queue');
    expect(said[0]).toContain('if the deployment is refused, give 10');
    expect(warnings((stack) => consumerIn(stack, { ...large, batchSize: 10 }))).toEqual([]);
  });
});

it('a second consumer of one queue is warned of: it takes messages away from the first', () => {
  const said = warnings((stack) => {
    const deadLetterQueue = new Queue(stack, 'Dead', { retentionPeriod: Duration.days(14) });
    const queue = new Queue(stack, 'Orders', {
      deadLetterQueue: { queue: deadLetterQueue, maxReceiveCount: 50 },
    });
    for (const name of ['Payments', 'Receipts']) {
      new IdempotentConsumer(stack, name, {
        queue,
        function: inlineFunction(new Construct(stack, `${name}Code`)),
      });
    }
  });
  expect(said).toHaveLength(1);
  expect(said[0]).toContain(
    'Shop/Payments reads the queue Shop/Orders too, and each message reaches only one of the two',
  );
});

describe('follow-ups that come back to their function', () => {
  it.each<[string, (consumer: IdempotentConsumer) => unknown]>([
    ['grantFollowUps', (consumer) => consumer.grantFollowUps(consumer.queue)],
    ['grantSendMessages', (consumer) => consumer.grantSendMessages(consumer.function)],
  ])('are warned of after %s, unless the function allows loops', (_, grant) => {
    expect(warnings((stack) => grant(consumerIn(stack)))).toEqual([
      expect.stringContaining('after about 16'),
    ]);
    expect(warnings((stack) => grant(consumerIn(stack, {}, { recursiveLoop: RecursiveLoop.ALLOW })))).toEqual(
      [],
    );
  });

  it('are found through other consumers, and only for those in the loop', () => {
    const said = warnings((stack) => {
      const consumer = (id: string) =>
        new IdempotentConsumer(stack, id, { function: inlineFunction(new Construct(stack, `${id}Code`)) });
      const [start, ping, pong] = [consumer('Start'), consumer('Ping'), consumer('Pong')];
      start.grantFollowUps(ping.queue);
      ping.grantFollowUps(pong.queue);
      pong.grantFollowUps(ping.queue);
    });
    expect(said.map((text) => /Shop\/(\w+)/.exec(text)?.[1]).sort()).toEqual(['Ping', 'Pong']);
  });
});
