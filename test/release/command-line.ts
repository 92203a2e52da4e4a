import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { PutItemCommand, ScanCommand } from '@aws-sdk/client-dynamodb';
import { DeleteQueueCommand, ReceiveMessageCommand, SendMessageCommand } from '@aws-sdk/client-sqs';
import type { LocalAws } from '../../testing/index.ts';
import type { RecordedCase } from './recordings.ts';
import type { Letter, Stored } from './world.ts';

/** The command line of one version, with the local AWS that it talks to. */
export interface Cli {
  readonly main: string;
  readonly aws: LocalAws;
}

/** The output, whatever the exit code: `doctor` has findings here. */
function run({ main, aws }: Cli, args: readonly string[], table = ''): Promise<string> {
  // Services without an emulator get a refusal from the local DynamoDB.
  const env = {
    ...aws.env,
    AWS_ENDPOINT_URL: aws.dynamoEndpoint,
    AWS_EC2_METADATA_DISABLED: 'true',
    SQS_ONCE_TABLE: table,
  };
  return new Promise((resolve, reject) => {
    execFile(process.execPath, [main, ...args], { env }, (error, out) =>
      out ? resolve(out) : reject(error),
    );
  });
}

/** The flags in a command's help. Each ends with `<` if it needs a value, and with `[` if it may have one. */
export async function flagsOf(cli: Cli, command: string): Promise<string[]> {
  const help = await run(cli, [...command.split(' '), '--help']);
  // For a command that it does not know, a version prints the help of the parent.
  if (!help.startsWith(`Usage: sqs-once ${command} `)) return [];
  return help.match(/(?<=^ {2}(-\w, )?)--[\w-]+( [<[])?/gm) ?? [];
}

/** Runs a command on a table and a dead-letter queue with this data. Returns its output, what it redrove, and the rows. */
export async function runOn(cli: Cli, { rows, sent }: Stored, args: readonly string[]) {
  const { aws } = cli;
  const TableName = await aws.createClaimTable(randomUUID());
  const { queueUrl, deadLetterQueueUrl } = await aws.createQueuePair({ name: 'test-queue' });
  try {
    for (const Item of rows) await aws.dynamo().send(new PutItemCommand({ TableName, Item }));
    for (const { body, attributes } of sent) {
      const MessageAttributes = mapValues(attributes, (StringValue) => ({ DataType: 'String', StringValue }));
      await aws
        .sqs()
        .send(new SendMessageCommand({ QueueUrl: deadLetterQueueUrl, MessageBody: body, MessageAttributes }));
    }
    const output = await run(cli, args, TableName);
    const { Messages = [] } = await aws
      .sqs()
      .send(new ReceiveMessageCommand({ QueueUrl: queueUrl, MessageAttributeNames: ['All'] }));
    const redriven = Messages.map(
      ({ Body = '', MessageAttributes = {} }): Letter => ({
        body: Body,
        attributes: mapValues(MessageAttributes, ({ StringValue = '' }) => StringValue),
      }),
    );
    const { Items = [] } = await aws.dynamo().send(new ScanCommand({ TableName }));
    return { output, redriven, rows: Items };
  } finally {
    for (const QueueUrl of [queueUrl, deadLetterQueueUrl])
      await aws.sqs().send(new DeleteQueueCommand({ QueueUrl }));
  }
}

function mapValues<From, To>(
  from: Readonly<Record<string, From>>,
  map: (value: From) => To,
): Record<string, To> {
  return Object.fromEntries(Object.entries(from).map(([name, value]) => [name, map(value)]));
}

/** The recording as if it were made now: the command line uses the real clock, and old rows are expired. */
export function movedToNow(recording: RecordedCase): RecordedCase {
  const seconds = Math.floor((Date.now() - recording.atMillis) / 1_000);
  const text = JSON.stringify(recording)
    .replace(/\b\d{13}\b/g, (millis) => String(Number(millis) + seconds * 1_000))
    .replace(/(?<="N":")\d{10}\b/g, (expiresAt) => String(Number(expiresAt) + seconds));
  return JSON.parse(text);
}

/** Every member of a command's JSON, such as `.messages[].reason: string`. */
export async function shapeOf(cli: Cli, stored: Stored, command: string): Promise<string[]> {
  const { output } = await runOn(cli, stored, [...command.split(' '), '--json']);
  return [...new Set(membersOf(JSON.parse(output), ''))];
}

function membersOf(value: unknown, path: string): string[] {
  if (Array.isArray(value))
    return [`${path}: array`, ...value.flatMap((item) => membersOf(item, `${path}[]`))];
  if (typeof value !== 'object' || value === null) return [`${path}: ${typeof value}`];
  return Object.entries(value).flatMap(([name, member]) => membersOf(member, `${path}.${name}`));
}
