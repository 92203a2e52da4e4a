// The subscription recipe, from a request that the package `stripe` signs to the row and the notice.
import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { GetItemCommand } from '@aws-sdk/client-dynamodb';
import { DeleteMessageCommand, ReceiveMessageCommand } from '@aws-sdk/client-sqs';
import fc from 'fast-check';
import Stripe from 'stripe';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { onceEnvironment } from '../../cli/runner/environment.ts';
import { toSqsRecord } from '../../lib/index.ts';
import { root } from '../../scripts/docs/pages.ts';
import type { QueuePair } from '../../testing/aws/queues.ts';
import { httpEvent, type LocalAws, startLocalAws } from '../../testing/index.ts';

const secret = 'whsec_test';

let aws: LocalAws;
let changes: QueuePair;
let notices: QueuePair;

beforeAll(async () => {
  aws = await startLocalAws();
  changes = await aws.createQueuePair({ name: 'changes' });
  notices = await aws.createQueuePair({ name: 'notices' });
  const environment = {
    ...aws.env,
    ...onceEnvironment(await aws.createClaimTable(), changes),
    STRIPE_WEBHOOK_SECRET: secret,
    SUBSCRIPTIONS_TABLE: await aws.createTable('subscriptions', 'id'),
    CHANGES_QUEUE_URL: changes.queueUrl,
    NOTICES_QUEUE_URL: notices.queueUrl,
  };
  for (const [name, value] of Object.entries(environment)) vi.stubEnv(name, value);
}, 60_000);

afterAll(() => aws?.stop());

const eventOf = (id: string, type: string, second: number, status: string) => ({
  id: `evt_${randomUUID()}`,
  type: `customer.subscription.${type}`,
  created: 1_798_000_000 + second,
  data: { object: { id, customer: 'cus_1', status, description: 'Café' } },
});

const sign = (payload: string, more = {}) =>
  Stripe.webhooks.generateTestHeaderString({ payload, secret, ...more });

async function post(event: object, signatureOf: (body: string) => string = sign) {
  const { handler } = await import('../../handlers/stripe-webhook.ts');
  const body = JSON.stringify(event, null, 2);
  return (await handler(httpEvent({ headers: { 'stripe-signature': signatureOf(body) }, body }))).statusCode;
}

async function take(QueueUrl: string) {
  const { Messages = [] } = await aws.sqs().send(
    new ReceiveMessageCommand({
      QueueUrl,
      MaxNumberOfMessages: 10,
      MessageAttributeNames: ['All'],
      MessageSystemAttributeNames: ['All'],
    }),
  );
  for (const { ReceiptHandle } of Messages) {
    await aws.sqs().send(new DeleteMessageCommand({ QueueUrl, ReceiptHandle }));
  }
  return Messages;
}

/** Sends each event twice, and delivers each message twice. Returns the statuses in the notices. */
async function deliver(events: readonly object[]): Promise<string[]> {
  const { handler } = await import('../../handlers/update-subscription.ts');
  for (const event of events) {
    expect([await post(event), await post({ ...event, pending_webhooks: 2 })]).toEqual([204, 204]);
    const Records = (await take(changes.queueUrl)).map((message) => toSqsRecord(message, changes.queueArn));
    expect(Records).toHaveLength(1);
    expect(await handler({ Records })).toEqual({ batchItemFailures: [] });
    expect(await handler({ Records })).toEqual({ batchItemFailures: [] });
  }
  expect(await take(changes.deadLetterQueueUrl)).toEqual([]);
  return (await take(notices.queueUrl)).map(({ Body = '' }) => JSON.parse(Body).status);
}

async function statusOf(id: string): Promise<string | undefined> {
  const read = new GetItemCommand({ TableName: 'subscriptions', Key: { id: { S: id } } });
  return (await aws.dynamo().send(read)).Item?.status?.S;
}

test.each<[string, (body: string) => string]>([
  ['is empty', () => ''],
  ['has no value', () => 't=1,v1='],
  ['is of another secret', (body) => sign(body, { secret: 'whsec_other' })],
  ['is of another body', (body) => sign(`${body} `)],
  ['is old', (body) => sign(body, { timestamp: 1 })],
])('a signature that %s gets 403, and does not use up the event', async (_, signatureOf) => {
  const event = eventOf(randomUUID(), 'created', 0, 'active');
  expect(await post(event, signatureOf)).toBe(403);
  expect(await take(changes.queueUrl)).toEqual([]);
  expect(await deliver([event])).toEqual(['active']);
});

test('another type of event is accepted and not queued', async () => {
  expect(await post({ id: 'evt_other', type: 'charge.succeeded' })).toBe(204);
  expect(await take(changes.queueUrl)).toEqual([]);
});

test.each([
  ['an old past_due', ['updated', 9, 'active'], ['updated', 5, 'past_due']],
  ['the creation in the same second', ['updated', 0, 'active'], ['created', 0, 'incomplete']],
  ['an update in the second of the deletion', ['deleted', 9, 'canceled'], ['updated', 9, 'active']],
] as const)('%s changes nothing and sends no notice', async (id, newer, older) => {
  const events = [newer, older].map(([type, second, status]) => eventOf(id, type, second, status));
  expect(await deliver(events)).toEqual([newer[2]]);
  expect(await statusOf(id)).toBe(newer[2]);
});

test('a second update in the same second is not lost', async () => {
  const statuses = ['past_due', 'active'];
  expect(await deliver(statuses.map((status) => eventOf('tie', 'updated', 0, status)))).toEqual(statuses);
});

test('in any order, the row ends at the newest event', { timeout: 120_000 }, async () => {
  const life = ['trialing', 'active', 'past_due', 'active', 'unpaid'];
  const orders = fc.shuffledSubarray([...life.entries()], { minLength: 3 });
  await fc.assert(
    fc.asyncProperty(orders, async (order) => {
      const id = randomUUID();
      await deliver(order.map(([second, status]) => eventOf(id, 'updated', second, status)));
      expect(await statusOf(id)).toBe(life[Math.max(...order.map(([second]) => second))]);
    }),
    { numRuns: 8 },
  );
});

test("the recipe's script sends a newer and an older event", { timeout: 120_000 }, async () => {
  const page = readFileSync(`${root}/docs/recipes.md`, 'utf8');
  const [, printed = ''] = /^\/\/ try-webhook\.js\n(.*?)^```/ms.exec(page) ?? [];
  const script = printed.replace("'sqs-once/testing'", "'./testing/index.ts'");
  await promisify(execFile)(process.execPath, ['--input-type=module', '--eval', script], { cwd: root });

  const { handler } = await import('../../handlers/update-subscription.ts');
  const Records = (await take(changes.queueUrl)).map((message) => toSqsRecord(message, changes.queueArn));
  expect(Records).toHaveLength(2);
  expect(await handler({ Records })).toEqual({ batchItemFailures: [] });
  expect(await statusOf('sub_1')).toBe('active');
});
