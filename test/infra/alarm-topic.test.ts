// An alarm may publish to its topic, or synth says why it may not.
import { App, Stack } from 'aws-cdk-lib';
import { Template } from 'aws-cdk-lib/assertions';
import { PolicyDocument, ServicePrincipal } from 'aws-cdk-lib/aws-iam';
import { Alias, Key } from 'aws-cdk-lib/aws-kms';
import { type CfnTopic, CfnTopicPolicy, type ITopic, Topic, TopicPolicy } from 'aws-cdk-lib/aws-sns';
import { expect, it } from 'vitest';
import { ShopStack } from '../../infra/example/shop-stack.ts';
import { IdempotentReceiver } from '../../infra/idempotent-receiver.ts';
import { acknowledge, consumerIn, inlineFunction, isOldCdk, newStack, warnings } from './stack.ts';

/** The statements for CloudWatch in the stack's topic and key policies. */
function grantsIn(stack: Stack): { Sid: string }[] {
  const template = Template.fromStack(stack);
  return ['AWS::SNS::TopicPolicy', 'AWS::KMS::Key']
    .flatMap((type) => Object.values(template.findResources(type)))
    .flatMap(({ Properties }) => (Properties.PolicyDocument ?? Properties.KeyPolicy).Statement)
    .filter(({ Principal }) => Principal.Service === 'cloudwatch.amazonaws.com');
}

const publish = {
  Effect: 'Allow',
  Action: 'sns:Publish',
  Resource: { Ref: expect.stringMatching('^OnCall') },
};

it.skipIf(isOldCdk).each([true, false])(
  'the example grants once, and has a subscriber (minimizePolicies: %s)',
  (minimize) => {
    const app = new App({
      context: { 'aws:cdk:bundling-stacks': [], '@aws-cdk/aws-iam:minimizePolicies': minimize },
    });
    const stack = new ShopStack(app, 'Shop', {
      gatewayUrl: 'https://example.com',
      alarmEmail: 'me@example.com',
    });
    expect(grantsIn(stack)).toMatchObject([publish]);
    Template.fromStack(stack).hasResourceProperties('AWS::SNS::Subscription', { Endpoint: 'me@example.com' });
  },
);

it('a topic without a policy keeps the default, on which other publishers rely', () => {
  const stack = newStack();
  consumerIn(stack, { alarmTopic: new Topic(stack, 'OnCall') });
  Template.fromStack(stack).resourceCountIs('AWS::SNS::TopicPolicy', 0);
});

it.each<[string, (topic: Topic) => unknown]>([
  ['a grant', (topic) => topic.grantPublish(new ServicePrincipal('events.amazonaws.com'))],
  ['a TopicPolicy', (topic) => new TopicPolicy(topic.stack, 'Own', { topics: [topic], enforceSSL: true })],
])('a policy that %s makes later is added to, not replaced', (_, addPolicy) => {
  const stack = newStack();
  const alarmTopic = new Topic(stack, 'OnCall');
  consumerIn(stack, { alarmTopic });
  addPolicy(alarmTopic);
  const Condition = { StringEquals: { 'aws:SourceAccount': '111122223333' } };
  expect(grantsIn(stack)).toMatchObject([{ ...publish, Condition }]);
  Template.fromStack(stack).resourceCountIs('AWS::SNS::TopicPolicy', 1);
});

it('two topics under one policy get statements with different ids, as SNS requires', () => {
  const stack = newStack();
  const topics = [new Topic(stack, 'OnCallDay'), new Topic(stack, 'OnCallNight')];
  new TopicPolicy(stack, 'Own', { topics });
  for (const [index, alarmTopic] of topics.entries()) {
    consumerIn(new Stack(stack.node.root, `Team${index}`, { env: alarmTopic.env }), { alarmTopic });
  }
  const grants = grantsIn(stack);
  expect(grants).toMatchObject([publish, publish]);
  expect(grants[0]?.Sid).not.toBe(grants[1]?.Sid);
});

it.each(['ref', 'attrTopicArn'] as const)('a policy is found that names the topic by %s', (attribute) => {
  const stack = newStack();
  const alarmTopic = new Topic(stack, 'OnCall');
  const topics = [(alarmTopic.node.defaultChild as CfnTopic)[attribute]];
  new CfnTopicPolicy(stack, 'Own', { topics, policyDocument: new PolicyDocument() });
  consumerIn(stack, { alarmTopic });
  expect(grantsIn(stack)).toMatchObject([publish]);
});

it('an encrypted topic in another stack allows the alarms of a receiver, without a cycle', () => {
  const app = new App();
  const [shared, stack] = [new Stack(app, 'Shared'), new Stack(app, 'Shop')];
  const alarmTopic = new Topic(shared, 'OnCall', { enforceSSL: true, masterKey: new Key(shared, 'Key') });
  new IdempotentReceiver(stack, 'Hook', { function: inlineFunction(stack), alarmTopic });
  expect(grantsIn(shared)).toMatchObject([publish, { Action: ['kms:Decrypt', 'kms:GenerateDataKey*'] }]);
  expect(shared.dependencies).toEqual([]);
});

const importedFrom = (region: string) => (stack: Stack) =>
  Topic.fromTopicArn(stack, 'OnCall', `arn:aws:sns:${region}:111122223333:on-call`);
const encryptedWith = (alias: string) => (stack: Stack) =>
  new Topic(stack, 'OnCall', { masterKey: Alias.fromAliasName(stack, 'Key', alias) });

function withJsonPolicy(stack: Stack): Topic {
  const topic = new Topic(stack, 'OnCall');
  new CfnTopicPolicy(stack, 'Own', { topics: [topic.topicArn], policyDocument: { Statement: [] } });
  return topic;
}

function inAnotherAccount({ node, region }: Stack): Topic {
  const central = new Stack(node.root, 'Central', { env: { account: '444455556666', region } });
  return new Topic(central, 'OnCall', { topicName: 'on-call' });
}

it.each<[string, (stack: Stack) => ITopic]>([
  ['is not part of this app', importedFrom('eu-north-1')],
  ['is in us-east-1', importedFrom('us-east-1')],
  ['is a FIFO topic', (stack) => new Topic(stack, 'OnCall', { fifo: true })],
  ['is encrypted with alias/aws/sns', encryptedWith('alias/aws/sns')],
  ['is encrypted with a key that the construct cannot change', encryptedWith('alias/ours')],
  ['has a policy in plain JSON', withJsonPolicy],
  ['belongs to another account', inAnotherAccount],
])('synth warns of a topic that %s', (said, topic) => {
  expect(warnings((stack) => consumerIn(stack, { alarmTopic: topic(stack) })).join()).toContain(
    `OnCall ${said}`,
  );
});

it('the warning can be acknowledged on the consumer', () => {
  const said = warnings((stack) => {
    const consumer = consumerIn(stack, { alarmTopic: importedFrom('eu-north-1')(stack) });
    acknowledge(consumer, 'sqs-once:alarmTopicPolicy');
  });
  expect(said).toEqual([]);
});
