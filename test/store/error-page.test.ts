import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { expect, test } from 'vitest';
import { consumeOnce, dynamoClaims, type OnceEvent } from '../../lib/index.ts';
import { memorySqs, sqsEvent } from '../../testing/index.ts';

test.each([
  ['<h1>Internal Server Error</h1>', /status 500 .*batching: false/],
  ['{"__type":"InternalServerError"}', /status 500 \(InternalServerError\)$/],
])('a table that answers 500 with %s', async (body, text) => {
  await using server = createServer((_, response) => response.writeHead(500).end(body));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const client = new DynamoDBClient({
    endpoint: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    region: 'us-east-1',
    credentials: { accessKeyId: 'dummy', secretAccessKey: 'dummy' },
    maxAttempts: 1,
  });
  const events: OnceEvent[] = [];
  const claims = dynamoClaims({ client, tableName: 'claims' });
  const observers = [(event: OnceEvent) => void events.push(event)];
  const handler = consumeOnce(
    { scope: 'test', claims, sqs: memorySqs(), observers, partialResponses: true },
    () => {},
  );
  await handler(sqsEvent([{ body: 1 }, { body: 2 }]));
  expect(events.find(({ error }) => error)?.error?.message).toMatch(text);
});
