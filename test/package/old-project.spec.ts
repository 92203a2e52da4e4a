// A project that was not updated for years: CommonJS, ts-jest, and pinned versions of all that we work with.
import { appendFile, cp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, inject, onTestFinished, test } from 'vitest';
import { sendAll } from '../../testing/aws/queues.ts';
import { startLocalAws } from '../../testing/index.ts';
import { makeProject, type Project, testedVersion } from './installed.ts';
import { blockOf } from './shown.ts';

const sdk = { '@aws-sdk/client-dynamodb': '3.540.0', '@aws-sdk/client-sqs': '3.540.0' };

const dependencies = {
  ...sdk,
  '@aws-sdk/lib-dynamodb': '3.540.0',
  '@aws-lambda-powertools/metrics': '1.5.1',
  '@middy/core': '2.5.7',
  '@opentelemetry/api': '1.0.4',
  '@types/aws-lambda': '8.10.136',
  '@types/jest': '29.5.12',
  '@types/node': '18.19.26',
  jest: '29.7.0',
  'ts-jest': '29.1.2',
  typescript: '4.9.5',
  middy1: 'npm:@middy/core@1',
  middy3: 'npm:@middy/core@3',
  middy4: 'npm:@middy/core@4',
  middy5: 'npm:@middy/core@5',
  middy6: 'npm:@middy/core@6.0.0',
};

let old: Project;

const file = (name: string) => join(old.folder, name);

/** Adds the package to a project that has its lock file already. */
async function install({ folder, run }: Project, own: object, ...flags: string[]): Promise<void> {
  await writeFile(join(folder, 'package.json'), JSON.stringify({ private: true, dependencies: own }));
  await run('npm', ['install', '--package-lock-only']);
  await run('npm', ['install', '--ignore-scripts', ...flags, inject('tarball')]);
  await run('npm', ['ci', '--dry-run', '--ignore-scripts']);
}

beforeAll(async () => {
  old = await makeProject('old');
  await cp(join(import.meta.dirname, 'old-project'), old.folder, { recursive: true });
  await install(old, dependencies);
});

afterAll(() => old?.[Symbol.asyncDispose]());

// The newest util-dynamodb asks for the newest client, so as a peer alone it would stop npm.
test('it installs beside an old CDK, and an old SDK without util-dynamodb', async () => {
  await using project = await makeProject('bare');
  await install(project, { ...sdk, 'aws-cdk-lib': '2.133.0' }, '--package-lock-only');
  const { packages } = JSON.parse(await readFile(join(project.folder, 'package-lock.json'), 'utf8'));
  const clients = Object.keys(packages).filter((path) => path.endsWith('/client-dynamodb'));
  expect(clients.map((path) => packages[path].version)).toEqual(['3.540.0']);
});

test("it shares the project's util-dynamodb, which knows NumberValue by its class", async () => {
  const copies = await old.shell('npm ls --parseable @aws-sdk/util-dynamodb');
  expect(copies.trim().split('\n')).toHaveLength(1);
});

test('the types hold under TypeScript 4.9', async () => {
  expect(await old.shell('npx tsc --noEmit')).toBe('');
});

test('a consumer and the commands work with SDK 3.540', async () => {
  const aws = await startLocalAws();
  onTestFinished(() => aws.stop());
  await aws.createTable('orders', 'orderId');
  const env = {
    ...aws.env,
    AWS_EC2_METADATA_DISABLED: 'true',
    SQS_ONCE_TABLE: await aws.createClaimTable(),
    QUEUE_ARN: (await aws.createQueuePair({ name: 'orders' })).queueArn,
    RECEIPTS_URL: (await aws.createQueuePair({ name: 'receipts' })).queueUrl,
  };
  await old.shell('npx jest --runInBand', env);
  expect(await old.shell('npx sqs-once dlq list orders-dlq', env)).toContain('no such order');
  expect(await old.shell('npx sqs-once dlq redrive orders-dlq', env)).toContain('1 redriven');

  // This SDK has another name for the parameter that asks for a message's group.
  const { deadLetterQueueUrl } = await aws.createQueuePair({ name: 'ledger', fifo: true });
  await sendAll(aws.sqs(), deadLetterQueueUrl, [
    { MessageBody: '1', MessageGroupId: 'ann', MessageDeduplicationId: '1' },
  ]);
  const listed = await old.shell(`npx sqs-once dlq list ${deadLetterQueueUrl} --group ann --json`, env);
  expect(JSON.parse(listed).messages).toHaveLength(1);
});

test('Powertools 1 writes the metrics', async () => {
  expect(JSON.parse(await old.shell('node metrics.mjs'))).toMatchObject({
    Completed: 1,
    _aws: { CloudWatchMetrics: [{ Namespace: 'SqsOnce', Dimensions: [['FunctionName', 'Scope']] }] },
  });
});

test.each(['middy1', '@middy/core', 'middy3', 'middy4', 'middy5'])(
  '%s is refused before the handler',
  async (name) => {
    expect(JSON.parse(await old.shell(`node middy.mjs ${name}`))).toEqual({
      runs: 0,
      ends: Array(3).fill(expect.stringContaining('needs Middy 6 or newer')),
    });
  },
);

test('Middy 6.0 is not refused', async () => {
  expect(JSON.parse(await old.shell('node middy.mjs middy6'))).toEqual({
    runs: 3,
    ends: Array(3).fill('answered'),
  });
});

// Last, because it changes the project.
test('the recipe of docs/install.md runs Middy 7 under the preset ts-jest', async () => {
  await old.shell('npm uninstall @aws-lambda-powertools/metrics');
  await old.run('npm', ['install', `@middy/core@${testedVersion('@middy/core')}`, 'typescript@5.4']);
  await old.shell(blockOf('docs/install.md', 'npm install --save-dev @swc'));
  await appendFile(file('jest.config.js'), blockOf('docs/install.md', 'module.exports'));
  const config = JSON.parse(await readFile(file('tsconfig.json'), 'utf8'));
  Object.assign(config.compilerOptions, JSON.parse(blockOf('docs/install.md', '{ "paths"')));
  await writeFile(file('tsconfig.json'), JSON.stringify(config));
  await cp(join(import.meta.dirname, 'cdk-project-middy/test'), file('test'), { recursive: true });
  expect(JSON.parse(await old.shell('npx jest --json test/middy'))).toMatchObject({ numPassedTests: 1 });
});
