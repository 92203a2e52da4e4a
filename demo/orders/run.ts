import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { instrumented } from '../../cli/chaos/instrumented.ts';
import { fastBackoff } from '../../cli/local/fast-backoff.ts';
import { onceEnvironment } from '../../cli/runner/environment.ts';
import { seededDuplicates } from '../../cli/runner/poller.ts';
import { startRunner } from '../../cli/runner/runner.ts';
import { counted } from '../../cli/terminal/output.ts';
import { step } from '../../cli/terminal/prompts.ts';
import { sqlInbox } from '../../lib/sql/index.ts';
import { startLocalAws } from '../../testing/aws/local-aws.ts';
import { readQueue, sendAll } from '../../testing/aws/queues.ts';
import { type OrdersDatabase, query } from './database.ts';
import { type FaultPlan, Faults } from './faults.ts';
import { startProviders } from './providers.ts';
import type { Shipped } from './report.ts';

export interface OrdersOptions extends FaultPlan {
  readonly workers: number;
  readonly withoutSteps: boolean;
  readonly startDatabase: () => Promise<OrdersDatabase>;
}

const claimTable = 'claims';
const root = join(import.meta.dirname, '../..');

/** Also the lease and the visibility timeout. Far more than a batch takes, so that only a fault interrupts one. */
const timeoutSeconds = 15;

/** Long enough for another worker to take over. */
const freezeMillis = (timeoutSeconds + 5) * 1_000;

/** Ships orders while workers are killed and frozen, and shows its progress. Everything has ended when it resolves. */
export async function shipOrders(options: OrdersOptions): Promise<Shipped> {
  const stops: (() => unknown)[] = [];
  try {
    const shop = await step(
      `Start DynamoDB, SQS, the database, a courier, a mail service and ${counted(options.workers, 'worker')}`,
      () => startShop(options, (stop) => stops.unshift(stop)),
    );
    return await ship(shop, options);
  } finally {
    for (const stop of stops) await stop();
  }
}

async function ship(shop: Awaited<ReturnType<typeof startShop>>, options: OrdersOptions): Promise<Shipped> {
  const { aws, database, queues, ledger, faults, runner } = shop;
  // Far more than it takes, so that a run that is stuck ends all the same.
  const signal = AbortSignal.timeout(300_000 + options.messages * 300);
  const progress = () =>
    `${ledger.bookings.length} bookings, ${ledger.mails.length} mails, ${faults.done.kills} killed`;
  const orderIds = Array.from({ length: options.messages }, (_, place) => `order-${place + 1}`);
  const messages = orderIds.map((orderId) => ({
    MessageBody: JSON.stringify({ orderId, email: `${orderId}@example.com`, address: '1 Main Street' }),
  }));

  await step(
    `Ship ${counted(orderIds.length, 'order')}, fail courier and mail calls, and kill ${counted(options.kills, 'worker')}`,
    () => sendAll(aws.sqs(), queues.queueUrl, messages).then(() => runner.drained(signal)),
    progress,
  );

  const { messages: deadLetters } = await readQueue(aws.sqs(), queues.deadLetterQueueUrl);
  const { rows } = await query(database, 'SELECT order_id "orderId", order_number "orderNumber" FROM orders');
  return {
    orderIds,
    rows,
    deadLetters,
    ...ledger,
    ...faults.done,
    interruptedMails: faults.interruptedMails,
  };
}

async function startShop(options: OrdersOptions, atEnd: (stop: () => unknown) => void) {
  const { workers, seed, withoutSteps } = options;
  const database = await options.startDatabase();
  atEnd(database.stop);
  await query(database, await readFile(join(root, 'handlers/orders.sql'), 'utf8'));
  await query(database, sqlInbox({ dialect: 'postgres' }).schema);

  const aws = await startLocalAws();
  atEnd(() => aws.stop());
  await aws.createClaimTable(claimTable);
  const queues = await aws.createQueuePair({
    name: 'orders',
    visibilityTimeoutSeconds: timeoutSeconds,
    maxReceiveCount: 50,
  });

  const faults = new Faults(options, freezeMillis);
  const providers = await startProviders(seed, (provider, orderId) => faults.reach(provider, orderId));
  atEnd(providers.stop);

  const compiled = await mkdtemp(join(tmpdir(), 'sqs-once-orders-'));
  atEnd(() => rm(compiled, { recursive: true, force: true, maxRetries: 5 }));
  // The handler keeps its default waits of 30 seconds and more. Here a failed message is back after one.
  const shortenWaits = fastBackoff(aws.sqs(), queues.queueUrl);
  const runner = await startRunner({
    aws,
    queueUrl: queues.queueUrl,
    handler: join(root, withoutSteps ? 'demo/orders/without-steps.handler' : 'handlers/ship-order.handler'),
    workers,
    timeoutSeconds,
    env: {
      ...onceEnvironment(claimTable, queues),
      ...providers.env,
      DATABASE_URL: database.url,
      NODE_OPTIONS: instrumented(process.env.NODE_OPTIONS),
      NODE_COMPILE_CACHE: compiled,
    },
    duplicate: seededDuplicates({ probability: 0.1, seed }),
    onEvent(event) {
      faults.hear(event);
      shortenWaits(event);
    },
  });
  atEnd(runner.stop);
  faults.runner = runner;
  return { aws, database, queues, ledger: providers.ledger, faults, runner };
}
