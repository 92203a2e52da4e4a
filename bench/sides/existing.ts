import { type DynamoDBClient, GetItemCommand } from '@aws-sdk/client-dynamodb';
import { dynamoClaims, type SqsEvent, type WrapHandlerOptions, wrapHandler } from '../../lib/index.ts';
import { ours, silentSqs } from './ours.ts';
import { lambdaContext, type Side, type Work } from './side.ts';

/** A handler without any protection, which works on its records side by side. */
export function openBare(_client: DynamoDBClient, work: Work) {
  return async ({ Records }: SqsEvent, _context?: unknown) => {
    await Promise.all(Records.map(({ body }) => work(JSON.parse(body))));
    return { batchItemFailures: [] };
  };
}

/** The least that a claim and a result can cost: a read of a missing row before the handler, and one after it. */
export const openBetweenRoundTrips: Side['open'] = (client, work) => {
  const bare = openBare(client, work);
  const roundTrip = () =>
    client.send(new GetItemCommand({ TableName: ours.table, Key: { claim: { S: 'none' } } }));
  return async (event) => {
    await roundTrip();
    const response = await bare(event);
    await roundTrip();
    return response;
  };
};

export function openWrapped(options: Pick<WrapHandlerOptions, 'perRecord' | 'concurrency'>): Side['open'] {
  return (client, work) => {
    const claims = dynamoClaims({ client, tableName: ours.table });
    const handler = wrapHandler(
      { scope: 'bench', claims, sqs: silentSqs, ...options },
      openBare(client, work),
    );
    return (event) => handler(event, lambdaContext);
  };
}
