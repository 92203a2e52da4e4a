// Three consumers that were written without sqs-once get the one line of docs/existing-consumer.md, and a table.
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { cp, readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { ReceiveMessageCommand } from '@aws-sdk/client-sqs';
import { afterAll, beforeAll, describe, expect, inject, test } from 'vitest';
import { type SqsEvent, toSqsRecord } from '../../lib/index.ts';
import { readQueue, sendAll } from '../../testing/aws/queues.ts';
import { type LocalAws, startLocalAws } from '../../testing/index.ts';
import { again } from '../support/records.ts';
import { makeProject, type Project } from './installed.ts';
import { blockOf } from './shown.ts';

const page = 'docs/existing-consumer.md';
const projects = join(import.meta.dirname, 'existing');
const imported = "import { wrapHandler } from 'sqs-once';";
const required = "const { wrapHandler } = require('sqs-once');";

/** The ids that the provider accepted. It refuses `flaky` the first time. */
let accepted: string[] = [];
let hasRefused = false;
const provider = createServer(({ url = '' }, response) => {
  const refuses = url === '/flaky' && !hasRefused;
  if (refuses) hasRefused = true;
  else accepted.push(url.slice(1));
  response.writeHead(refuses ? 500 : 200).end();
});

let aws: LocalAws;
let onLambda: Record<string, string>;

beforeAll(async () => {
  aws = await startLocalAws();
  await once(provider.listen(0, '127.0.0.1'), 'listening');
  onLambda = {
    ...aws.env,
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_LAMBDA_FUNCTION_NAME: 'existing',
    SQS_ONCE_TABLE: await aws.createClaimTable(),
    PROVIDER_URL: `http://127.0.0.1:${(provider.address() as AddressInfo).port}`,
  };
});

afterAll(async () => {
  provider.close();
  await aws?.stop();
});

/** Sends the ids to a new queue, and receives them as one event. */
async function receive(ids: readonly string[], maxReceiveCount = 3) {
  const queue = await aws.createQueuePair({
    name: randomUUID(),
    maxReceiveCount,
    visibilityTimeoutSeconds: 300,
  });
  await sendAll(
    aws.sqs(),
    queue.queueUrl,
    ids.map((id) => ({ MessageBody: JSON.stringify({ id }) })),
  );
  const { Messages = [] } = await aws.sqs().send(
    new ReceiveMessageCommand({
      QueueUrl: queue.queueUrl,
      MaxNumberOfMessages: 10,
      MessageSystemAttributeNames: ['All'],
    }),
  );
  return { ...queue, event: { Records: Messages.map((message) => toSqsRecord(message, queue.queueArn)) } };
}

describe.each([
  { name: 'jest', source: 'handler.ts', main: 'build/handler.js', load: imported, throws: true },
  { name: 'vitest', source: 'handler.ts', main: 'handler.ts', load: imported, throws: false },
  { name: 'plain', source: 'handler.js', main: 'handler.js', load: required, throws: true },
])('the project $name', ({ name, source, main, load, throws }) => {
  let project: Project;

  beforeAll(async () => {
    project = await makeProject(name);
    await cp(join(projects, name), project.folder, { recursive: true });
    await project.shell('npm install --ignore-scripts && npm run build --if-present');
  });

  afterAll(() => project?.[Symbol.asyncDispose]());

  async function wrapWith(options: string): Promise<void> {
    const before = await readFile(join(projects, name, source), 'utf8');
    const after = before.replace('= consume;', `= wrapHandler(${options}, consume);`);
    await writeFile(join(project.folder, source), `${load}\n${after}`);
    await project.shell('npm run build --if-present');
  }

  async function invoke(file: string, ...events: SqsEvent[]): Promise<unknown[]> {
    const texts = events.map((event) => JSON.stringify(event));
    const printed = await project.run('node', [join(projects, 'invoke.mjs'), file, ...texts], onLambda);
    return printed
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
  }

  async function deliverTwice(...ids: string[]) {
    [accepted, hasRefused] = [[], false];
    const { event, queueUrl } = await receive(ids);
    const ends = await invoke(main, event, { Records: event.Records.map((record) => again(record)) });
    return { ends, queueUrl, done: accepted.toSorted() };
  }

  test('before: its tests pass, and duplicates run twice', async () => {
    await project.shell('npm test');
    expect((await deliverTwice('a', 'b')).done).toEqual(['a', 'a', 'b', 'b']);
  });

  test('after: the same tests pass, and duplicates run once', async () => {
    await project.run('npm', ['install', '--ignore-scripts', inject('tarball')]);
    await wrapWith("{ scope: 'orders' }");
    await project.shell('SQS_ONCE_DISABLED=true npm test');
    expect((await deliverTwice('a', 'b')).done).toEqual(['a', 'b']);
  });

  test('with perRecord, a failure repeats no neighbour', async () => {
    await wrapWith("{ scope: 'orders', perRecord: true }");
    const { ends, done, queueUrl } = await deliverTwice('a', 'flaky', 'b');
    expect(done).toEqual(['a', 'b', 'flaky']);
    const error = throws ? 'the provider answered 500' : expect.stringContaining('1 of 3 messages');
    expect(ends).toEqual([{ error }, { answer: { batchItemFailures: [] } }]);
    expect((await readQueue(aws.sqs(), queueUrl)).messages).toBe(throws ? 3 : 1);
  });

  if (name !== 'vitest') return;

  test.each([[['a']], [['a', 'b']]])('Sentry has the error of %j, parked, before the answer', async (ids) => {
    const setup = "import { existingHandler } from './sentry-setup.js';";
    await writeFile(join(project.folder, 'shown.js'), `${setup}\n${blockOf(page, 'import * as Sentry')}`);
    const { event, deadLetterQueueUrl } = await receive(ids, 1);
    const printed = await invoke('shown.js', event);
    expect(printed.at(0)).toMatchObject({
      errors: expect.arrayContaining(['no such customer']),
      tags: { scope: 'orders', reason: expect.any(String) },
    });
    expect(printed.at(-1)).toEqual({ answer: { batchItemFailures: [] } });
    expect((await readQueue(aws.sqs(), deadLetterQueueUrl)).messages).toBe(ids.length);
  });
});
