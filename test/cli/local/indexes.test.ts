// A handler can query the indexes of a template's tables.
import { PutItemCommand, QueryCommand } from '@aws-sdk/client-dynamodb';
import { marshall } from '@aws-sdk/util-dynamodb';
import { Fn } from 'aws-cdk-lib';
import { Template } from 'aws-cdk-lib/assertions';
import { AttributeType, ProjectionType, Table, TableV2 } from 'aws-cdk-lib/aws-dynamodb';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { setUp } from '../../../cli/local/setup.ts';
import { type LocalAws, startLocalAws } from '../../../testing/index.ts';
import { consumerIn, newStack } from '../../infra/stack.ts';
import { saved } from './saved-file.ts';

const key = (name: string) => ({ name, type: AttributeType.STRING });

function templateWithIndexes(): string {
  const stack = newStack();
  consumerIn(stack);
  const keys = { partitionKey: key('shop'), sortKey: key('id') };
  const provisioned = new Table(stack, 'Provisioned', { tableName: 'provisioned', ...keys });
  const global = new TableV2(stack, 'Global', { tableName: 'global', ...keys });
  for (const table of [provisioned, global]) {
    table.addLocalSecondaryIndex({
      indexName: 'byDay',
      sortKey: key('day'),
      projectionType: ProjectionType.KEYS_ONLY,
    });
    table.addGlobalSecondaryIndex({
      indexName: 'byCustomer',
      partitionKey: key('customer'),
      projectionType: ProjectionType.INCLUDE,
      nonKeyAttributes: ['note'],
    });
    table.addGlobalSecondaryIndex({
      indexName: 'byMany',
      partitionKey: key('customer'),
      sortKeys: [key('day'), key('note')],
    });
  }
  provisioned.addGlobalSecondaryIndex({ indexName: Fn.importValue('index'), partitionKey: key('other') });
  return saved(JSON.stringify(Template.fromStack(stack).toJSON()));
}

let aws: LocalAws;
beforeAll(async () => {
  aws = await startLocalAws();
}, 60_000);
afterAll(() => aws?.stop());

async function queriedAttributes(TableName: string, IndexName: string, by: string): Promise<string[]> {
  const Item = marshall({ shop: 'a', id: 'a', day: 'a', customer: 'a', note: 'a' });
  await aws.dynamo().send(new PutItemCommand({ TableName, Item }));
  const query = { KeyConditionExpression: `${by} = :a`, ExpressionAttributeValues: { ':a': { S: 'a' } } };
  const { Items = [] } = await aws.dynamo().send(new QueryCommand({ TableName, IndexName, ...query }));
  return Items.flatMap(Object.keys).toSorted();
}

test('global and local indexes are created, and the others are listed as left out', async () => {
  const setup = await setUp(aws, {
    template: templateWithIndexes(),
    handler: 'orders.handler',
    table: 'claims',
    fifo: false,
    workers: 1,
    dlq: 50,
  });
  for (const table of ['provisioned', 'global']) {
    expect(await queriedAttributes(table, 'byCustomer', 'customer')).toEqual([
      'customer',
      'id',
      'note',
      'shop',
    ]);
    expect(await queriedAttributes(table, 'byDay', 'shop')).toEqual(['day', 'id', 'shop']);
  }
  expect(setup.leftOut.filter((line) => line.includes('Indexes'))).toEqual([
    expect.stringMatching(/^Provisioned\w+\.GlobalSecondaryIndexes: .*only on AWS/),
  ]);
}, 60_000);
