// The templates of docs/existing-consumer.md have the table and the rights that the code needs.
import { createRequire } from 'node:module';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { claimActions } from '../../lib/store/rights.ts';
import { blockOf } from '../package/shown.ts';

// Required, because its types bring the browser's along.
const hcl = createRequire(import.meta.url)('@cdktn/hcl2json');

const page = 'docs/existing-consumer.md';
/** Its templates are compared with the construct. */
const fullPage = 'docs/without-cdk.md';

/** What a role needs beyond the rights of every event source mapping, where no variable has the queues' URLs. */
const rights = [
  [/claims\.arn/i, claimActions],
  [/orders\.arn/i, ['sqs:GetQueueUrl', 'sqs:ChangeMessageVisibility']],
  [/dead_?letters\.arn/i, ['sqs:GetQueueUrl', 'sqs:SendMessage']],
] as const;

test('Terraform', async () => {
  const read = (path: string) => hcl.parse('main.tf', blockOf(path, 'resource "aws_dynamodb_table"'));
  const { resource, data } = await read(page);
  expect((await read(fullPage)).resource.aws_dynamodb_table).toMatchObject(resource.aws_dynamodb_table);
  expect(data.aws_iam_policy_document.claims[0].statement).toEqual(
    rights.map(([arn, actions]) => ({ actions, resources: [expect.stringMatching(arn)] })),
  );
});

test('SAM', () => {
  const read = (path: string, start: string) => parse(blockOf(path, start), { logLevel: 'error' }).Resources;
  const { Claims, Consumer } = read(page, 'Resources:');
  expect(read(fullPage, 'Transform:').Claims).toMatchObject(Claims);
  expect(Consumer.Properties.Environment.Variables).toEqual({ SQS_ONCE_TABLE: 'Claims' });
  expect(Consumer.Properties.Policies[0].Statement).toEqual(
    rights.map(([arn, Action]) => ({ Effect: 'Allow', Action, Resource: expect.stringMatching(arn) })),
  );
});
