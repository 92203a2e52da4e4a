import type { LocalAws } from '../../testing/aws/local-aws.ts';
import type { QueuePair } from '../../testing/aws/queues.ts';
import { instrumented } from '../chaos/instrumented.ts';
import { onceEnvironment } from '../runner/environment.ts';
import {
  type LocalOptions,
  refuseOverTemplate,
  usualTimeoutSeconds,
  usualVisibilitySeconds,
} from './options.ts';
import { consumerOf, handlerOf } from './template/consumer.ts';
import { environmentOf } from './template/environment.ts';
import { leftOutOf } from './template/left-out.ts';
import { readTemplate } from './template/read.ts';
import { type SeededQueue, seedStack } from './template/seed.ts';
import { isTrue, listOf, type Resource, redriveOf, textOf } from './template/template.ts';

/** The queue, table and settings a consumer runs with. */
export interface LocalSetup {
  readonly handler: string;
  /** A template's queue may have no dead-letter queue. */
  readonly pair: Pick<QueuePair, 'queueUrl' | 'queueArn'> & Partial<QueuePair>;
  readonly tableName: string;
  readonly timeoutSeconds: number;
  readonly batchSize: number;
  readonly batchingWindowSeconds: number;
  readonly reportBatchItemFailures: boolean;
  /** Infinite without a dead-letter queue. */
  readonly maxReceiveCount: number;
  readonly env: Readonly<Record<string, string>>;
  /** Environment variables whose values exist only on AWS. */
  readonly unknown: readonly string[];
  /** What else of the template has no effect locally. */
  readonly leftOut: readonly string[];
}

/** Creates queues and tables, from the options or from a template. */
export async function setUp(aws: LocalAws, options: LocalOptions): Promise<LocalSetup> {
  const setup =
    options.template === undefined
      ? await setupOfOptions(aws, options)
      : await setupOfTemplate(aws, options.template, options);
  return { ...setup, env: { ...setup.env, ...(await createMore(aws, options)) } };
}

/** Creates the tables and queues of --more-table and --more-queue; returns the variables with the queues' URLs. */
async function createMore(
  aws: LocalAws,
  { moreTable = [], moreQueue = [] }: LocalOptions,
): Promise<Readonly<Record<string, string>>> {
  for (const table of moreTable) {
    const [, name = '', key = ''] = /^([\w.-]{3,255}):([\w.-]+)$/.exec(table) ?? [];
    if (name === '')
      throw new Error(`--more-table is "${table}"; give its name, a colon and its partition key`);
    await aws.createTable(name, key);
  }
  const env: Record<string, string> = {};
  for (const queue of moreQueue) {
    const [, name = '', fifo, variable = ''] = /^([\w-]{1,71})(\.fifo)?:(\w+)$/.exec(queue) ?? [];
    if (name === '') throw new Error(`--more-queue is "${queue}"; give its name, a colon and a variable`);
    env[variable] = (await aws.createQueuePair({ name, fifo: fifo !== undefined })).queueUrl;
  }
  return env;
}

async function setupOfOptions(aws: LocalAws, options: LocalOptions): Promise<LocalSetup> {
  const {
    handler,
    queue: name,
    fifo,
    dlq: maxReceiveCount,
    timeout: timeoutSeconds = usualTimeoutSeconds,
    batchSize = 10,
  } = options;
  if (handler === undefined || name === undefined) {
    throw new Error('give --handler and --queue, or --template with a synthesized stack');
  }
  const visibilityTimeoutSeconds = options.visibility ?? usualVisibilitySeconds(timeoutSeconds);
  const tableName = await aws.createClaimTable(options.table);
  const pair = await aws.createQueuePair({
    name,
    ...(fifo ? { fifo } : {}),
    maxReceiveCount,
    visibilityTimeoutSeconds,
  });
  const env = { ...onceEnvironment(tableName, pair), NODE_OPTIONS: instrumented(process.env.NODE_OPTIONS) };
  const plain = { batchingWindowSeconds: 0, reportBatchItemFailures: true, unknown: [], leftOut: [] };
  return { handler, pair, tableName, timeoutSeconds, batchSize, maxReceiveCount, env, ...plain };
}

async function setupOfTemplate(aws: LocalAws, file: string, options: LocalOptions): Promise<LocalSetup> {
  const template = readTemplate(file);
  const consumer = consumerOf(template, options.consumer);
  const { mapping, queue, fn } = consumer;
  const batchingWindowSeconds = numberOf(mapping, 'MaximumBatchingWindowInSeconds', 0);
  refuseOverTemplate(options, {
    visibilityTimeoutSeconds: numberOf(queue, 'VisibilityTimeout', 30),
    mostInBatch: batchingWindowSeconds >= 1 && !isTrue(queue.properties.FifoQueue) ? 10_000 : 10,
  });
  const stack = await seedStack(aws, template);
  const { target, maxReceiveCount } = redriveOf(template, queue);
  const source = stack.queues.get(queue.id) as SeededQueue;
  const deadLetters = stack.queues.get(target?.id ?? '');
  const { env, unknown, overruled } = environmentOf(fn, stack);
  const tableName = unknown.includes('SQS_ONCE_TABLE') ? options.table : env.SQS_ONCE_TABLE;
  // The claim table may be in another stack. --more-table may create it too.
  const created = [
    ...stack.tables.values(),
    ...(options.moreTable ?? []).map((table) => table.split(':')[0]),
  ];
  if (tableName && !created.includes(tableName)) await aws.createClaimTable(tableName);
  return {
    handler: options.handler ?? handlerOf(template, fn),
    pair: {
      queueUrl: source.url,
      queueArn: source.arn,
      ...(deadLetters && { deadLetterQueueUrl: deadLetters.url, deadLetterQueueArn: deadLetters.arn }),
    },
    tableName: tableName ?? 'none: SQS_ONCE_TABLE is not set',
    timeoutSeconds: options.timeout ?? numberOf(fn, 'Timeout', 3),
    batchSize: options.batchSize ?? numberOf(mapping, 'BatchSize', 10),
    batchingWindowSeconds,
    reportBatchItemFailures: listOf(mapping.properties.FunctionResponseTypes).includes(
      'ReportBatchItemFailures',
    ),
    maxReceiveCount: deadLetters ? maxReceiveCount : Number.POSITIVE_INFINITY,
    env: {
      ...env,
      ...(tableName && { SQS_ONCE_TABLE: tableName }),
      NODE_OPTIONS: instrumented(env.NODE_OPTIONS ?? process.env.NODE_OPTIONS),
    },
    unknown: unknown.filter((name) => name !== 'SQS_ONCE_TABLE'),
    leftOut: [
      ...leftOutOf(template, consumer),
      ...overruled.map((name) => `your shell's ${name}: the function gets the template's value`),
    ],
  };
}

/** @throws Error for a property that is not a number */
function numberOf({ id, properties }: Resource, name: string, byDefault: number): number {
  const number = Number(textOf(properties[name]) ?? byDefault);
  if (Number.isNaN(number)) throw new Error(`${id}.${name} of the template is not a number`);
  return number;
}
