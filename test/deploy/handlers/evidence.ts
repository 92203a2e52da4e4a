// What the handlers write into the table Runs, for the check to wait for.
import { DynamoDBClient, UpdateItemCommand } from '@aws-sdk/client-dynamodb';
import type { SqsBatchResponse, SqsEvent } from '../../../lib/index.ts';

const client = new DynamoDBClient();

/** Counts that something has happened, and returns how often. */
export async function count(what: string): Promise<number> {
  const { Attributes } = await client.send(
    new UpdateItemCommand({
      TableName: process.env.RUNS,
      Key: { orderId: { S: what } },
      UpdateExpression: 'ADD runs :one',
      ExpressionAttributeValues: { ':one': { N: '1' } },
      ReturnValues: 'UPDATED_NEW',
    }),
  );
  return Number(Attributes?.runs?.N);
}

/** A duplicate leaves no other sign that it was delivered. */
export function notingAcknowledged<Context>(
  handler: (event: SqsEvent, context: Context) => Promise<SqsBatchResponse>,
): typeof handler {
  return async (event, context) => {
    const ids = event.Records.map(({ messageId }) => messageId);
    const answer = await handler(event, context);
    const failed = answer.batchItemFailures.map(({ itemIdentifier }) => itemIdentifier);
    await Promise.all(ids.filter((id) => !failed.includes(id)).map((id) => count(`acknowledged:${id}`)));
    return answer;
  };
}

/** Whether the bundle uses the SDK that is installed around it. esbuild does not follow a name in a variable. */
export async function noteSdk(name = '@aws-sdk/client-dynamodb'): Promise<void> {
  const installed = await import(name);
  await count(installed.DynamoDBClient === DynamoDBClient ? 'sdk:installed' : 'sdk:bundled');
}
