// The ECS worker of docs/recipes.md, as a real process on a local queue.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { ScanCommand } from '@aws-sdk/client-dynamodb';
import { GetQueueAttributesCommand, ReceiveMessageCommand, SendMessageCommand } from '@aws-sdk/client-sqs';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { type LocalAws, startLocalAws } from '../../testing/index.ts';
import { program } from '../docs/program.ts';

let aws: LocalAws;
let claimTable: string;

beforeAll(async () => {
  aws = await startLocalAws();
  claimTable = await aws.createClaimTable();
  await aws.createTable('search-index', 'id');
});

afterAll(() => aws.stop());

const MessageAttributes = { signature: { DataType: 'Binary', BinaryValue: Uint8Array.of(0xff, 0) } };

async function startWorker(name: string, file: string, bodies: readonly object[]) {
  const queues = await aws.createQueuePair({ name });
  const { queueUrl: QueueUrl, queueArn } = queues;
  for (const body of bodies) {
    await aws
      .sqs()
      .send(new SendMessageCommand({ QueueUrl, MessageBody: JSON.stringify(body), MessageAttributes }));
  }
  const worker = spawn(process.execPath, [file], {
    env: { ...process.env, ...aws.env, SQS_ONCE_TABLE: claimTable, QUEUE_URL: QueueUrl, QUEUE_ARN: queueArn },
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  onTestFinished(() => void worker.kill('SIGKILL'));
  return { worker, ...queues };
}

async function messagesIn(QueueUrl: string): Promise<number> {
  const { Attributes } = await aws
    .sqs()
    .send(new GetQueueAttributesCommand({ QueueUrl, AttributeNames: ['All'] }));
  return (
    Number(Attributes?.ApproximateNumberOfMessages) +
    Number(Attributes?.ApproximateNumberOfMessagesNotVisible)
  );
}

async function receive(QueueUrl: string, WaitTimeSeconds: number) {
  const command = new ReceiveMessageCommand({ QueueUrl, WaitTimeSeconds, MessageAttributeNames: ['All'] });
  return (await aws.sqs().send(command)).Messages ?? [];
}

test('does the work, deletes a duplicate and parks poison with its attributes', {
  timeout: 60_000,
}, async () => {
  const order = { orderId: 'w-1', title: 'mugs' };
  const { queueUrl, deadLetterQueueUrl } = await startWorker('work', program(4), [order, order, {}]);
  await vi.waitFor(async () => expect(await messagesIn(queueUrl)).toBe(0), 50_000);
  const { Items } = await aws.dynamo().send(new ScanCommand({ TableName: 'search-index' }));
  expect(Items).toContainEqual({ id: { S: 'w-1' }, text: { S: 'mugs' } });
  expect(await receive(deadLetterQueueUrl, 1)).toMatchObject([{ Body: '{}', MessageAttributes }]);
});

test('hides a slow message, finishes it after SIGTERM and keeps a failed one', {
  timeout: 60_000,
}, async () => {
  const file = program(4);
  const waitForStdin = `if (!body.title) throw new Error('no title');
    console.log('started');
    await process.stdin.toArray();`;
  const slow = readFileSync(file, 'utf8')
    .replace('visibilityTimeout: 60', 'visibilityTimeout: 4')
    .replace('heartbeatInterval: 20', 'heartbeatInterval: 1')
    .replace('attempt.transaction', `${waitForStdin} attempt.transaction`);
  writeFileSync(file, slow);
  const { worker, queueUrl } = await startWorker('slow', file, [
    { orderId: 'w-2', title: 'pots' },
    { orderId: 'w-3' },
  ]);
  await once(createInterface(worker.stdout), 'line');
  worker.kill('SIGTERM');
  expect(await receive(queueUrl, 5)).toEqual([]);
  expect(await receive(queueUrl, 0)).toEqual([]);
  worker.stdin.end();
  expect(await once(worker, 'exit')).toEqual([0, null]);
  expect(await messagesIn(queueUrl)).toBe(1);
});
