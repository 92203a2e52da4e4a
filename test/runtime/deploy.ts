import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';
import { ReceiveMessageCommand, SendMessageCommand, type SQSClient } from '@aws-sdk/client-sqs';
import { App, Stack } from 'aws-cdk-lib';
import { onTestFinished, vi } from 'vitest';
import { consumerOf, handlerOf } from '../../cli/local/template/consumer.ts';
import { environmentOf } from '../../cli/local/template/environment.ts';
import { readTemplate } from '../../cli/local/template/read.ts';
import { type SeededQueue, seedStack } from '../../cli/local/template/seed.ts';
import { membersOf, type Resource, textOf } from '../../cli/local/template/template.ts';
import { toRecord } from '../../cli/runner/record.ts';
import { IdempotentConsumer, type IdempotentConsumerProps } from '../../infra/index.ts';
import type { SqsEvent } from '../../lib/message/record.ts';
import { startLocalAws } from '../../testing/index.ts';
import type { Order } from './handlers/orders.ts';
import { type Sandbox, startSandbox } from './sandbox.ts';

/** A synthesized consumer, with its queues and tables on the emulators. It is removed when the test ends. */
export interface Deployed {
  /** A cold start. With `threads`, as on Managed Instances. */
  start(threads?: number): Promise<Sandbox>;
  /** Sends a message, and returns the event of its first delivery. */
  send(order: Order): Promise<SqsEvent>;
  /** What the handler has done, in all sandboxes. */
  effects(): readonly string[];
}

/** The answer with which Lambda deletes every message. */
export const acknowledged = { batchItemFailures: [] };

/** @param file a file in `handlers/` */
export async function deploy(file: string, props: IdempotentConsumerProps = {}): Promise<Deployed> {
  const folder = folderWithSdk();
  const effectsFile = join(folder, 'effects.txt');
  writeFileSync(effectsFile, '');
  // Set by `npm exec -c`, and read by the CDK's `npx esbuild` as its own.
  vi.stubEnv('npm_config_call', undefined);
  vi.stubEnv('CDK_VALIDATION', 'false');
  const app = new App({ outdir: folder });
  new IdempotentConsumer(new Stack(app, 'Shop'), 'Orders', {
    ...props,
    entry: join(import.meta.dirname, 'handlers', file),
    environment: { EFFECTS_FILE: effectsFile, ...props.environment },
  });
  const template = readTemplate(app.synth().getStackByName('Shop').templateFullPath);

  const aws = await startLocalAws();
  onTestFinished(() => aws.stop());
  const stack = await seedStack(aws, template);
  const { fn, queue } = consumerOf(template);
  const env = {
    ...lambdaEnvironment(fn, handlerOf(template, fn)),
    ...environmentOf(fn, stack, {}).env,
    ...aws.env,
    AWS_EC2_METADATA_DISABLED: 'true',
  };
  return {
    start: (threads) => startSandbox(env, Number(fn.properties.Timeout) * 1_000, threads),
    send: (order) => sendAndReceive(aws.sqs(), stack.queues.get(queue.id) as SeededQueue, order),
    effects: () => readFileSync(effectsFile, 'utf8').split('\n').slice(0, -1),
  };
}

/** Outside the repository, so that a bundle finds no package but the SDK, as on Lambda. */
function folderWithSdk(): string {
  const folder = mkdtempSync(join(tmpdir(), 'sqs-once-runtime-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'package.json'), '{}');
  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(resolve('node_modules/@aws-sdk'), join(folder, 'node_modules/@aws-sdk'));
  return folder;
}

/** The variables that Lambda makes of a function's settings. */
function lambdaEnvironment({ properties }: Resource, handler: string): NodeJS.ProcessEnv {
  const { LogFormat, ApplicationLogLevel } = membersOf(properties.LoggingConfig);
  return {
    LAMBDA_TASK_ROOT: dirname(handler),
    _HANDLER: basename(handler),
    AWS_EXECUTION_ENV: `AWS_Lambda_${properties.Runtime}`,
    AWS_LAMBDA_FUNCTION_NAME: 'orders',
    AWS_LAMBDA_FUNCTION_VERSION: '$LATEST',
    AWS_LAMBDA_FUNCTION_MEMORY_SIZE: textOf(properties.MemorySize),
    AWS_LAMBDA_LOG_GROUP_NAME: '/aws/lambda/orders',
    AWS_LAMBDA_LOG_STREAM_NAME: 'stream',
    AWS_LAMBDA_LOG_FORMAT: textOf(LogFormat),
    AWS_LAMBDA_LOG_LEVEL: textOf(ApplicationLogLevel),
  };
}

async function sendAndReceive(
  sqs: SQSClient,
  { url: QueueUrl, arn }: SeededQueue,
  order: Order,
): Promise<SqsEvent> {
  const sent = await sqs.send(new SendMessageCommand({ QueueUrl, MessageBody: JSON.stringify(order) }));
  const { Messages = [] } = await sqs.send(
    new ReceiveMessageCommand({ QueueUrl, MaxNumberOfMessages: 10, MessageSystemAttributeNames: ['All'] }),
  );
  const message = Messages.find(({ MessageId }) => MessageId === sent.MessageId);
  if (message === undefined) throw new Error(`the queue did not deliver ${order.id}`);
  return { Records: [toRecord(message, arn)] };
}
