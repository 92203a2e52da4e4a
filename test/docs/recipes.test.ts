// Law: every program of docs/recipes.md and docs/migration.md runs as it stands there, and does its work once for two
// deliveries.
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { GetItemCommand } from '@aws-sdk/client-dynamodb';
import { ReceiveMessageCommand } from '@aws-sdk/client-sqs';
import { unmarshall } from '@aws-sdk/util-dynamodb';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { type LocalAws, redeliver, sqsEvent, startLocalAws } from '../../testing/index.ts';
import { program } from './program.ts';

/** Requests that went to services other than DynamoDB and SQS, by what they asked for. */
const asked: string[] = [];

/** What S3 answers for some objects, by `GET /bucket/key`. */
const objects = new Map<string, readonly [status: number, body: string]>();

/** Stands in for S3, SES and Step Functions: enough for a client to be content. */
const services = createServer((request, response) => {
  const target = String(request.headers['x-amz-target'] ?? `${request.method} ${request.url?.split('?')[0]}`);
  asked.push(target);
  request.resume();
  request.on('end', () => {
    const [status, body] = objects.get(target) ?? [];
    if (status !== undefined) return void response.writeHead(status).end(body);
    response.setHeader('content-type', 'application/json');
    response.end('{"executionArn":"arn:x","startDate":0,"MessageId":"m"}');
  });
});

let aws: LocalAws;

beforeAll(async () => {
  aws = await startLocalAws();
  await new Promise<void>((resolve) => services.listen(0, '127.0.0.1', resolve));
  await aws.createTable('search-index', 'id');
  const tableName = await aws.createClaimTable();
  const endpoint = `http://127.0.0.1:${(services.address() as AddressInfo).port}`;
  const environment = {
    ...aws.env,
    AWS_ENDPOINT_URL: endpoint,
    SQS_ONCE_TABLE: tableName,
    STATE_MACHINE_ARN: 'arn:x',
  };
  for (const [name, value] of Object.entries(environment)) vi.stubEnv(name, value);
});

afterAll(async () => {
  vi.unstubAllEnvs();
  services.close();
  await aws.stop();
});

async function item(TableName: string, id: string): Promise<Record<string, unknown> | undefined> {
  const { Item } = await aws.dynamo().send(new GetItemCommand({ TableName, Key: { id: { S: id } } }));
  return Item === undefined ? undefined : unmarshall(Item);
}

const notification = (message: object) => ({
  Type: 'Notification',
  TopicArn: 'arn:aws:sns:eu-north-1:111122223333:orders',
  MessageId: 'notification-1',
  Message: JSON.stringify(message),
  Signature: String(Math.random()),
});

test.each([
  ['e-mail', 1, { userId: 'u-1', email: 'ann@example.com' }, 'POST /v2/email/outbound-emails'],
  ['Step Functions', 2, { orderId: 'o-1' }, 'AWSStepFunctions.StartExecution'],
])('%s is asked once', async (_, place, body, call) => {
  const { handler } = await import(program(place));
  await redeliver(handler, sqsEvent([{ body }]), 2);
  expect(asked.filter((target) => target === call)).toHaveLength(1);
});

test("SNS with a key of one's own applies a second update, and skips a late copy of the first", async () => {
  const { handler } = await import(program(0));
  const first = { updateId: 'u-1', customerId: 'c-1', name: 'Ann' };
  for (const update of [first, { ...first, updateId: 'u-2', name: 'Anna' }, first]) {
    expect(await handler(sqsEvent([{ body: notification(update) }]))).toEqual({ batchItemFailures: [] });
  }
  expect(await item('search-index', 'c-1')).toMatchObject({ text: 'Anna' });
});

describe('a pointer to S3', () => {
  const type = 'software.amazon.payloadoffloading.PayloadS3Pointer';
  const location = (s3Key: string, s3BucketName = 'report-payloads') => ({ s3BucketName, s3Key });
  const store = (key: string, reportId: string) =>
    objects.set(`GET /report-payloads/${key}`, [200, JSON.stringify({ reportId, title: 'sales' })]);
  const fail = (key: string, status: number, code: string) =>
    objects.set(`GET /report-payloads/${key}`, [status, `<Error><Code>${code}</Code></Error>`]);
  let QueueUrl: string;

  beforeAll(async () => {
    QueueUrl = (await aws.createQueuePair({ name: 'reports' })).deadLetterQueueUrl;
  });

  async function deliver(body: unknown, messageId: string = crypto.randomUUID()) {
    const { handler } = await import(program(3));
    const { batchItemFailures } = await handler(sqsEvent([{ body, messageId }], { queue: 'reports' }));
    const { Messages = [] } = await aws
      .sqs()
      .send(new ReceiveMessageCommand({ QueueUrl, WaitTimeSeconds: 0 }));
    return { retried: batchItemFailures.length, parked: Messages.map(({ Body = '' }) => JSON.parse(Body)) };
  }

  test('is the same message as its payload, in both forms', async () => {
    store('a', 'r-1');
    store('b', 'r-1');
    const older = ['com.amazon.sqs.javamessaging.MessageS3Pointer', location('b')];
    for (const body of [[type, location('a')], older, { reportId: 'r-1', title: 'sales' }]) {
      expect(await deliver(body)).toEqual({ retried: 0, parked: [] });
      expect(await item('search-index', 'r-1')).toMatchObject({ text: 'sales' });
    }
  });

  test('is retried while S3 fails', async () => {
    fail('c', 500, 'InternalError');
    expect(await deliver([type, location('c')], 'm-1')).toEqual({ retried: 1, parked: [] });
    store('c', 'r-2');
    expect(await deliver([type, location('c')], 'm-1')).toEqual({ retried: 0, parked: [] });
    expect(await item('search-index', 'r-2')).toMatchObject({ text: 'sales' });
  });

  test('is parked if its object is gone or its bucket is not allowed', async () => {
    fail('gone', 404, 'NoSuchKey');
    for (const where of [location('gone'), location(''), location('a', 'salaries')]) {
      expect(await deliver([type, where])).toEqual({ retried: 0, parked: [[type, where]] });
    }
    expect(asked).not.toContain('GET /salaries/a');
  });
});

test('moving from Powertools: what it has done is not done again, and what is new is done once', async () => {
  await aws.createTable('idempotency', 'id');
  const said = vi.spyOn(console, 'log').mockReturnValue();
  const file = program(0, 'docs/migration.md');
  const source = readFileSync(file, 'utf8');
  const before = file.replace('.ts', '-before.ts');
  writeFileSync(before, source.replace('const processRecord', 'export const processRecord'));
  const { processRecord } = await import(before);
  const { handler } = await import(file);
  const [old, fresh] = ['A-17', 'B-18'].map((orderId) => sqsEvent([{ body: { orderId } }]));
  await processRecord(old?.Records[0]);
  for (const event of [old, fresh]) {
    const answers = await redeliver(handler, event ?? sqsEvent([]), 2);
    expect(answers).toEqual([{ batchItemFailures: [] }, { batchItemFailures: [] }]);
  }
  expect(said.mock.calls).toEqual([['order A-17 is packed'], ['order B-18 is packed']]);
});
