// A template's queue runs locally although its dead-letter queue is missing, or in another stack.
import { expect, onTestFinished, test } from 'vitest';
import { setUp } from '../../../cli/local/setup.ts';
import { startLocalAws } from '../../../testing/index.ts';
import { saved } from './saved-file.ts';

const imported = { deadLetterTargetArn: { 'Fn::ImportValue': 'dead-letters' }, maxReceiveCount: 3 };

function templateWithQueue(Properties: object): string {
  const Resources = {
    Orders: { Type: 'AWS::SQS::Queue', Properties },
    Consumer: { Type: 'AWS::Lambda::Function', Properties: {} },
    Mapping: {
      Type: 'AWS::Lambda::EventSourceMapping',
      Properties: { EventSourceArn: { 'Fn::GetAtt': ['Orders', 'Arn'] }, FunctionName: { Ref: 'Consumer' } },
    },
  };
  return saved(JSON.stringify({ Resources }));
}

test.each([
  ['no', {}, []],
  ['an imported', { RedrivePolicy: imported }, ['Orders.RedrivePolicy: its queue is not in this template']],
])(
  'a queue with %s dead-letter queue has no last delivery',
  { timeout: 60_000 },
  async (_, queue, leftOut) => {
    const aws = await startLocalAws();
    onTestFinished(() => aws.stop());
    const options = { handler: 'orders.handler', table: 'claims', fifo: false, workers: 1, dlq: 50 };
    const setup = await setUp(aws, { ...options, template: templateWithQueue(queue) });
    expect(setup.pair).toEqual({ queueUrl: expect.stringMatching(/Orders$/), queueArn: expect.any(String) });
    expect(setup).toMatchObject({ maxReceiveCount: Number.POSITIVE_INFINITY, leftOut });
  },
);
