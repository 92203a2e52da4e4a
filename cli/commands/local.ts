import { styleText } from 'node:util';
import { Command, InvalidArgumentError } from 'commander';
import { isFifoArn } from '../../lib/message/record.ts';
import type { Report } from '../../testing/aws/events.ts';
import { type LocalAws, startLocalAws } from '../../testing/aws/local-aws.ts';
import { fastBackoff, fastBackoffSeconds } from '../local/fast-backoff.ts';
import { localLines } from '../local/lines.ts';
import { readMessages } from '../local/message-file.ts';
import { startNamingMissingTables } from '../local/missing-table.ts';
import { type LocalOptions, refuseOptions } from '../local/options.ts';
import { type Place, placeOf, sendLine, sendTypedLines } from '../local/send.ts';
import { type LocalSetup, setUp } from '../local/setup.ts';
import { watchImports } from '../local/watch.ts';
import { seededDuplicates } from '../runner/poller.ts';
import { type Runner, startRunner } from '../runner/runner.ts';
import { numberOption } from '../terminal/options.ts';
import { counted, errorText, visible } from '../terminal/output.ts';

/**
 * As the construct gives. Five attempts need 15 at the least, as the doctor says: duplicates that are given back
 * and messages asked for later cost receives too, and what fails on its last delivery is parked as that.
 */
const usualMaxReceiveCount = 50;

const dim = (text: string) => styleText('dim', text);

/** `sqs-once local`: anyone's handler behind a real queue, on this machine. */
export function localCommand(): Command {
  return new Command('local')
    .description('Run a Lambda handler behind a local queue, with worker processes and a claim table.')
    .option(
      '--handler <path.export>',
      'module path without extension, a dot and the export, such as dist/orders.handler',
    )
    .option('--queue <name>', 'name of the queue to create')
    .option(
      '--template <file>',
      'CloudFormation or SAM template to take queues, tables and function from, in JSON or YAML',
    )
    .option('--consumer <id>', "start of the function's logical id, if the template has several consumers")
    .option('--fifo', 'create a FIFO queue', false)
    .option(
      '--group <field>',
      'FIFO: the field of the body that holds the message group id (default: one group for all)',
    )
    .option('--workers <number>', 'worker processes', numberOption, 2)
    .option(
      '--timeout <seconds>',
      "function timeout, after which the worker is killed (default: 30, or the template's)",
      numberOption,
    )
    .option('--batch-size <number>', "messages in a batch (default: 10, or the template's)", numberOption)
    .option('--visibility <seconds>', 'visibility timeout (default: six times the timeout)', numberOption)
    .option('--table <name>', 'name of the claim table to create', 'claims')
    .option('--more-table <name:key>', 'create another table for your handler; can be repeated', repeated)
    .option(
      '--more-queue <name:VARIABLE>',
      'create another queue for your handler, and set this variable to its URL; can be repeated',
      repeated,
    )
    .option(
      '--dlq <deliveries>',
      'deliveries before SQS moves a message to the dead-letter queue',
      numberOption,
      usualMaxReceiveCount,
    )
    .option('--duplicate <share>', 'share of messages to deliver twice, 0 to 1', shareOption)
    .option('--send <file>', 'send the messages in a file: JSON lines, or a pretty-printed JSON array')
    .option('--fast-backoff', 'retry failed messages after 1 second, to see one parked within seconds')
    .option('--watch', 'restart the workers when the handler or a file it imports changes')
    .action(runLocally);
}

function repeated(text: string, given: readonly string[] = []): readonly string[] {
  return [...given, text];
}

function shareOption(text: string): number {
  const share = Number(text);
  if (!(share >= 0 && share <= 1)) throw new InvalidArgumentError('Give a number from 0 to 1.');
  return share;
}

async function runLocally(options: LocalOptions): Promise<void> {
  refuseOptions(options);
  const toSend = options.send === undefined ? [] : readMessages(options.send);
  const aws = await startLocalAws();
  const dynamo = await startNamingMissingTables(aws, (sentence) => console.error(errorText(sentence)));
  try {
    const setup = await setUp(aws, options);
    const place = placeOf(aws, setup.pair, options.group);
    const watching = options.watch ? watchImports(restart) : undefined;
    const start = () => startWorkers(aws, dynamo.endpoint, setup, options, watching?.hear);
    const started = start();
    let runner = await started;
    async function restart(changed: string): Promise<void> {
      // A file may change while the first workers still load.
      await started;
      console.log(dim(`${changed} changed, restarting workers`));
      try {
        await runner.stop();
        runner = await start();
        console.log(dim('workers restarted'));
      } catch (error) {
        console.error(errorText(error));
      }
    }
    console.log(introduction(aws, setup, options));
    const interrupted = nextInterrupt();
    const typed = sendTypedLines(place);
    try {
      await sendAll(place, toSend, options.send);
      await interrupted;
    } finally {
      await watching?.stop();
      typed.close();
      console.log('Waiting for running invocations. Press Ctrl-C again to stop them.');
      void nextInterrupt().then(() => process.exit(130));
      await runner.stop();
    }
  } finally {
    await dynamo.stop();
    await aws.stop();
  }
}

async function sendAll(
  place: Place,
  lines: ReturnType<typeof readMessages>,
  file: string | undefined,
): Promise<void> {
  for (const [sent, line] of lines.entries()) {
    await sendLine(place, line).catch((cause: Error) => {
      throw new Error(`message ${sent + 1} of ${file} and those after it were not sent: ${cause.message}`, {
        cause,
      });
    });
  }
  if (file !== undefined) console.log(dim(`${counted(lines.length, 'message')} of ${file} sent`));
}

function startWorkers(
  aws: LocalAws,
  dynamoEndpoint: string,
  { pair, maxReceiveCount, tableName, unknown, leftOut, ...settings }: LocalSetup,
  options: LocalOptions,
  watch: Report = () => {},
): Promise<Runner> {
  const { workers, duplicate } = options;
  const lines = localLines(maxReceiveCount);
  const shorten = options.fastBackoff ? fastBackoff(aws.sqs(), pair.queueUrl) : () => {};
  return startRunner({
    ...settings,
    env: { ...settings.env, AWS_ENDPOINT_URL_DYNAMODB: dynamoEndpoint },
    aws,
    queueUrl: pair.queueUrl,
    workers,
    freezes: true,
    tellsImports: options.watch === true,
    ...(duplicate !== undefined
      ? { duplicate: seededDuplicates({ probability: duplicate, seed: 'local' }) }
      : {}),
    onEvent(event) {
      watch(event);
      shorten(event);
      for (const line of lines(event, new Date())) console.log(line);
    },
  });
}

function nextInterrupt(): Promise<void> {
  return new Promise((resolve) => {
    process.once('SIGINT', () => resolve());
    process.once('SIGTERM', () => resolve());
  });
}

function introduction(
  aws: LocalAws,
  { pair, tableName, unknown, leftOut, env, batchingWindowSeconds }: LocalSetup,
  { fastBackoff }: LocalOptions,
): string {
  const bold = (text: string) => styleText('bold', text);
  const table = env.SQS_ONCE_TABLE === undefined ? {} : { SQS_ONCE_TABLE: env.SQS_ONCE_TABLE };
  const settings = Object.entries({ ...aws.env, ...table }).map(
    ([name, value]) => `  export ${name}=${value}`,
  );
  const group = isFifoArn(pair.queueArn) ? ' --message-group-id local' : '';
  return [
    `${bold('queue')}              ${pair.queueUrl}`,
    `${bold('dead-letter queue')}  ${pair.deadLetterQueueUrl ?? 'none in the template: failed messages stay in the queue'}`,
    `${bold('claim table')}        ${tableName}`,
    ...(unknown.length > 0
      ? [`${bold('not set')}            ${visible(unknown.join(', '))}: their values exist only on AWS`]
      : []),
    ...leftOut.map((line) => `${bold('left out')}           ${visible(line)}`),
    ...(batchingWindowSeconds > 0
      ? [`${bold('batching window')}    messages wait up to ${batchingWindowSeconds} s for a full batch`]
      : []),
    ...(fastBackoff
      ? [
          `${bold('fast backoff')}       failed messages are retried after ${fastBackoffSeconds} second, not after their consumer's backoff`,
        ]
      : []),
    '',
    'Type a message body and press Enter to send it. To work from another terminal:',
    '',
    ...settings,
    `  aws sqs send-message --region $AWS_REGION --endpoint-url $AWS_ENDPOINT_URL_SQS --queue-url ${pair.queueUrl} --message-body '{}'${group}`,
    ...(pair.deadLetterQueueUrl
      ? [`  npx sqs-once dlq open ${pair.deadLetterQueueUrl.split('/').at(-1)}`]
      : []),
    '',
    'Press Ctrl-C to stop.',
    '',
  ].join('\n');
}
