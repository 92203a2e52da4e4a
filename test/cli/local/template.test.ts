// Templates as people write them: YAML, SAM, parameters, aliases, and resources in other stacks.
import { join } from 'node:path';
import { DescribeTableCommand } from '@aws-sdk/client-dynamodb';
import { Template } from 'aws-cdk-lib/assertions';
import { SqsEventSource } from 'aws-cdk-lib/aws-lambda-event-sources';
import { Queue } from 'aws-cdk-lib/aws-sqs';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { type LocalSetup, setUp } from '../../../cli/local/setup.ts';
import { consumerOf } from '../../../cli/local/template/consumer.ts';
import { environmentOf } from '../../../cli/local/template/environment.ts';
import { readTemplate } from '../../../cli/local/template/read.ts';
import { type LocalAws, startLocalAws } from '../../../testing/index.ts';
import { inlineFunction, newStack } from '../../infra/stack.ts';
import { saved } from './saved-file.ts';

const template = join(import.meta.dirname, 'sam-template.yaml');

describe('a SAM template', () => {
  let aws: LocalAws;
  let setup: LocalSetup;
  beforeAll(async () => {
    vi.stubEnv('SHOP_VERSION', 'mine');
    aws = await startLocalAws();
    setup = await setUp(aws, { template, table: 'claims', fifo: false, workers: 1, dlq: 50 });
  });
  afterAll(() => aws?.stop());

  test('has the settings of its globals, parameters, mappings and anchors', () => {
    expect(setup).toMatchObject({
      handler: join(import.meta.dirname, 'ship.handler'),
      pair: { queueArn: 'arn:aws:sqs:us-east-1:000000000000:local-orders-dev.fifo' },
      timeoutSeconds: 20,
      batchSize: 10,
      maxReceiveCount: 25,
      reportBatchItemFailures: true,
    });
  });

  test('has its variables evaluated', () => {
    const { NODE_OPTIONS, ...env } = setup.env;
    const label = `SamStock no \${kept}`;
    expect(env).toEqual({
      SQS_ONCE_TABLE: 'claims',
      SHOP_STAGE: 'dev',
      SHOP_VERSION: '1.10',
      SHOP_QUEUE: setup.pair.queueUrl,
      SHOP_LABEL: label,
      SHOP_SAME_LABEL: label,
      SHOP_PATH: 'a/b',
    });
  });

  test.each([
    ['claims', 'claim', 'S'],
    ['SamStock', 'sku', 'N'],
  ])('gets the table %s', async (TableName, AttributeName, AttributeType) => {
    const { Table } = await aws.dynamo().send(new DescribeTableCommand({ TableName }));
    expect(Table?.AttributeDefinitions).toEqual([{ AttributeName, AttributeType }]);
  });

  test('names what is left out', () => {
    expect(setup.unknown).toEqual(['SHOP_SIZE', 'SHOP_TOKEN', 'SHOP_PASSWORD']);
    expect(setup.leftOut).toEqual([
      'Ship.Orders.BatchSize: its value exists only on AWS, so the default is used',
      'Ship.Orders.FilterCriteria: not supported locally',
      'AWS::S3::Bucket: Uploads',
      'Schedule event: Ship.Nightly',
      "your shell's SHOP_VERSION: the function gets the template's value",
    ]);
  });
});

test('the shell overrides a default and an unknown value, but not a literal', () => {
  const { fn } = consumerOf(readTemplate(template));
  const shell = { SHOP_STAGE: 'mine', SHOP_TOKEN: 'mine', SHOP_VERSION: 'mine' };
  const { env, overruled } = environmentOf(fn, { queues: new Map(), tables: new Map() }, shell);
  expect(env).toMatchObject({ ...shell, SHOP_VERSION: '1.10' });
  expect(overruled).toEqual(['SHOP_VERSION']);
});

test('a mapping that the CDK makes for an alias or a version leads to the function', () => {
  const stack = newStack();
  const fn = inlineFunction(stack);
  fn.addAlias('live').addEventSource(new SqsEventSource(new Queue(stack, 'ByAlias')));
  fn.currentVersion.addEventSource(new SqsEventSource(new Queue(stack, 'ByVersion')));
  const synthesized = readTemplate(saved(JSON.stringify(Template.fromStack(stack).toJSON())));
  for (const queue of ['ByAlias', 'ByVersion']) {
    expect(consumerOf(synthesized, queue).fn.type).toBe('AWS::Lambda::Function');
  }
  expect(() => consumerOf(synthesized)).toThrow(/the consumers By\w+, By\w+;/);
});

test.each([
  ['tab as indent in line 2', 'Resources:\n\thush: 1'],
  ['an alias cannot be resolved', 'Resources: *hush'],
  ['it has no Resources', ''],
  ['it has no Resources', '{"Resources":null}'],
  ['joins no queue', 'Resources:\n  Empty:'],
  ['joins no queue', 'Conditions: { A: !Not [!Condition A] }\nResources: { B: { Condition: A } }'],
  [
    'Mapping is left out: it names no queue of this template',
    'Resources: { Mapping: { Type: AWS::Lambda::EventSourceMapping, Properties: { EventSourceArn: !ImportValue hush } } }',
  ],
])('refuses with "%s", and quotes nothing', (words, text) => {
  const read = () => consumerOf(readTemplate(saved(text)));
  expect(read).toThrow(words);
  expect(read).not.toThrow('hush');
});
