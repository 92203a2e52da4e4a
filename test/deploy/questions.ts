import { setTimeout as sleep } from 'node:timers/promises';
import { CreateEventSourceMappingCommand, LambdaClient } from '@aws-sdk/client-lambda';
import {
  ChangeMessageVisibilityCommand,
  type Message,
  ReceiveMessageCommand,
  SendMessageCommand,
  type SQSClient,
  StartMessageMoveTaskCommand,
} from '@aws-sdk/client-sqs';
import { linesNamespace, misnamingVisibilitySeconds } from './account-parts.ts';
import { sumOfMetric } from './alarms.ts';
import type { Deployment } from './deployment.ts';
import { eventually } from './outside.ts';
import { interruption } from './step.ts';

export type Question = readonly [question: string, answer: (deployment: Deployment) => Promise<string>];

/**
 * What the documentation leaves open. The product is right under either answer, so nothing here can fail the
 * check; what AWS answered is printed.
 */
export const openQuestions: readonly Question[] = [
  ['what survives a move task from a dead-letter queue?', afterAMoveTask],
  ['does an answer under a wrong top-level key delete the messages?', wrongTopLevelKey],
  ['does Lambda take FIFO batches over ten in this Region?', largeFifoBatches],
];

/** To be asked when both consumers have run. */
export const logLevelQuestion: Question = [
  'what arrives from JSON logs at the level WARN?',
  linesAtLevelWarn,
];

const wait = (seconds: number) => sleep(seconds * 1_000, undefined, { signal: interruption.signal });

async function linesAtLevelWarn({ outputs, parts }: Deployment): Promise<string> {
  const lines = (logger: string) => sumOfMetric(linesNamespace, `${parts.FifoFunction}-${logger}`);
  const completed = (FunctionName: string, Scope: string) =>
    sumOfMetric('SqsOnce', 'Completed', { FunctionName, Scope });
  // A zero means something only after what must arrive has arrived.
  await eventually(
    'warnings of the console',
    () => lines('console'),
    (sum) => sum > 0,
    300,
  );
  await eventually(
    'metrics from a text log',
    () => completed(outputs.Function, 'capture'),
    (sum) => sum > 0,
    300,
  );
  await wait(120);
  const fate = (sum: number) => (sum > 0 ? 'arrive' : 'are dropped');
  return `metrics ${fate(await completed(parts.FifoFunction, 'in-order'))}, pino's warnings ${fate(await lines('pino'))}`;
}

async function afterAMoveTask({ parts, outside }: Deployment): Promise<string> {
  const sqs = outside.queues;
  const QueueUrl = parts.Moved;
  await sqs.send(
    new SendMessageCommand({
      QueueUrl,
      MessageBody: 'where do I go',
      MessageGroupId: 'tenant',
      MessageAttributes: { mark: { DataType: 'String', StringValue: 'kept' } },
    }),
  );
  const before = await receive(sqs, QueueUrl);
  const putBack = { QueueUrl, ReceiptHandle: before.ReceiptHandle, VisibilityTimeout: 0 };
  await sqs.send(new ChangeMessageVisibilityCommand(putBack));
  // The next receive finds it over the limit and moves it.
  await sqs.send(new ReceiveMessageCommand({ QueueUrl, WaitTimeSeconds: 5 }));
  await receive(sqs, parts.MovedDead, 0);
  await sqs.send(new StartMessageMoveTaskCommand({ SourceArn: parts.MovedDeadArn }));
  return compared(before, await receive(sqs, QueueUrl));
}

async function wrongTopLevelKey(deployment: Deployment): Promise<string> {
  await deployment.outside.send(deployment.parts.Misnaming, 'delete me or not');
  await deployment.untilCounted('misnamed');
  await wait(3 * misnamingVisibilitySeconds);
  const deliveries = await deployment.runs('misnamed');
  return `${deliveries === 1 ? 'yes' : 'no'}; deliveries in three visibility timeouts: ${deliveries}`;
}

/** The mapping is never enabled, because provisioned pollers are paid by the hour. The clean-up deletes it. */
async function largeFifoBatches({ parts }: Deployment): Promise<string> {
  const lambda = new LambdaClient();
  try {
    const { BatchSize } = await lambda.send(
      new CreateEventSourceMappingCommand({
        EventSourceArn: parts.UnreadFifoArn,
        FunctionName: parts.FifoFunction,
        Enabled: false,
        BatchSize: 100,
        MaximumBatchingWindowInSeconds: 1,
        ProvisionedPollerConfig: { MinimumPollers: 2, MaximumPollers: 2 },
      }),
    );
    return `yes: it made a mapping with batches of ${BatchSize}`;
  } finally {
    lambda.destroy();
  }
}

function receive(sqs: SQSClient, QueueUrl: string, VisibilityTimeout = 30): Promise<Message> {
  const command = new ReceiveMessageCommand({
    QueueUrl,
    VisibilityTimeout,
    WaitTimeSeconds: 5,
    MessageSystemAttributeNames: ['All'],
    MessageAttributeNames: ['All'],
  });
  return eventually(
    'a message',
    async () => (await sqs.send(command)).Messages?.[0] ?? {},
    ({ MessageId }) => MessageId !== undefined,
  );
}

function compared(before: Message, after: Message): string {
  const told = (name: string, of: (message: Message) => unknown): string =>
    `${name} ${of(before)} → ${of(after)}`;
  return [
    told('message id', ({ MessageId }) => MessageId),
    told('sent', ({ Attributes }) => Attributes?.SentTimestamp),
    told('receives', ({ Attributes }) => Attributes?.ApproximateReceiveCount),
    told('group', ({ Attributes }) => Attributes?.MessageGroupId),
    told('attribute', ({ MessageAttributes }) => MessageAttributes?.mark?.StringValue),
  ].join(', ');
}
