// What steps send to the claim table, through the real SDK to a local server that accepts every write after 10 ms:
//
//   node --max-old-space-size=128 scripts/step-writes.ts
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import { DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { consumeOnce, dynamoClaims } from '../lib/index.ts';
import { memoryClaims, sqsEvent } from '../testing/index.ts';

process.env.AWS_EC2_METADATA_DISABLED = 'true';

let sentBytes = 0;
const server = createServer(async (request, response) => {
  const body = await text(request);
  sentBytes += body.length;
  const Responses = JSON.parse(body).Statements?.map(() => ({}));
  await setTimeout(10);
  response.end(JSON.stringify({ Responses }));
}).listen(0, '127.0.0.1');
await once(server, 'listening');

const client = new DynamoDBClient({
  endpoint: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
  region: 'us-east-1',
  credentials: { accessKeyId: 'local', secretAccessKey: 'local' },
});
const claims = dynamoClaims({ tableName: 'claims', client });

async function measure(messages: number, steps: number, order: 'side by side' | 'in a row') {
  const names = Array.from({ length: steps }, (_, place) => `item ${place}`);
  const work = () => setTimeout(1, 'x'.repeat(600));
  const handler = consumeOnce(
    { scope: 'steps', claims, sqs: memoryClaims().sqs, concurrency: messages, partialResponses: true },
    async (_, { step }) => {
      if (order === 'side by side') await Promise.all(names.map((name) => step(name, work)));
      else for (const name of names) await step(name, work);
    },
  );
  sentBytes = 0;
  const answer = await handler(sqsEvent(Array.from({ length: messages }, (_, id) => ({ body: { id } }))));
  assert.deepEqual(answer.batchItemFailures, []);
  return { messages, steps, order, 'kB for each message': Math.round(sentBytes / messages / 1_000) };
}

console.table([
  await measure(50, 10, 'side by side'),
  await measure(50, 100, 'side by side'),
  await measure(1, 10, 'in a row'),
  await measure(1, 100, 'in a row'),
]);
client.destroy();
server.close();
