// Runs the program of `npm run test:aws` against the stand-in: once to its end, and once with Ctrl-C.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { DynamoDBClient, ListTablesCommand } from '@aws-sdk/client-dynamodb';
import { LambdaClient, ListEventSourceMappingsCommand, ListFunctionsCommand } from '@aws-sdk/client-lambda';
import { ListQueuesCommand, SQSClient } from '@aws-sdk/client-sqs';
import { spawnGuarded } from '../../testing/aws/child-process.ts';
import { eventually } from './outside.ts';
import { step } from './step.ts';

export async function rehearse(endpoint: string): Promise<void> {
  const { stackName, exitCode } = await start(console.log);
  assert.equal(await exitCode, 0);
  await step('test:aws leaves nothing behind', async () => {
    assert.deepEqual(await kindsLeft(endpoint, stackName), []);
  });
}

export function rehearseInterrupted(endpoint: string): Promise<void> {
  return step('test:aws leaves nothing behind after Ctrl-C', async () => {
    const { child, stackName, exitCode } = await start(() => {});
    const left = () => kindsLeft(endpoint, stackName);
    await eventually('resources of every kind', left, (kinds) => kinds.length === 5, 300);
    child.kill('SIGINT');
    assert.equal(await exitCode, 130);
    assert.deepEqual(await left(), []);
  });
}

async function start(print: (line: string) => void) {
  const child = spawnGuarded(process.execPath, ['test/deploy/aws.ts', '--stand-in'], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  assert.ok(child.stdout);
  const closed = once(child, 'close');
  const lines = createInterface({ input: child.stdout }).on('line', print);
  const [first] = await Promise.race([once(lines, 'line'), closed]);
  const stackName = /SqsOnce-\w+/.exec(first)?.[0];
  assert.ok(stackName, `test:aws named no stack: ${first}`);
  return { child, stackName, exitCode: closed.then(([code]) => code) };
}

/** The kinds of resources among which one is named after the stack. */
async function kindsLeft(endpoint: string, stackName: string): Promise<string[]> {
  const [lambda, sqs, dynamo] = [
    new LambdaClient({ endpoint }),
    new SQSClient({ endpoint }),
    new DynamoDBClient({ endpoint }),
  ];
  const listed = {
    functions: await lambda.send(new ListFunctionsCommand()),
    mappings: await lambda.send(new ListEventSourceMappingsCommand()),
    queues: await sqs.send(new ListQueuesCommand()),
    tables: await dynamo.send(new ListTablesCommand()),
    logGroups: await listLogGroups(endpoint),
  };
  for (const client of [lambda, sqs, dynamo]) client.destroy();
  return Object.entries(listed).flatMap(([kind, list]) =>
    JSON.stringify(list).includes(stackName) ? kind : [],
  );
}

interface LogGroup {
  readonly logGroupName: string;
  readonly retentionInDays?: number;
}

/**
 * For an invocation that ends after its stack, the stand-in creates the stack's log group again, without a retention.
 * Those are left out: on AWS, the function's role may not create one.
 */
async function listLogGroups(endpoint: string): Promise<LogGroup[]> {
  const headers = {
    'content-type': 'application/x-amz-json-1.1',
    'x-amz-target': 'Logs_20140328.DescribeLogGroups',
  };
  const response = await fetch(endpoint, { method: 'POST', headers, body: '{}' });
  const { logGroups } = (await response.json()) as { logGroups: LogGroup[] };
  return logGroups.filter(
    ({ logGroupName, retentionInDays }) => retentionInDays || logGroupName.startsWith('/aws/lambda/'),
  );
}
