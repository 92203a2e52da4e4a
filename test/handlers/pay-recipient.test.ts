// The payout recipe against a bank whose answer misleads. test/e2e/payouts.test.ts has the kills and the 429s.
import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { onceEnvironment } from '../../cli/runner/environment.ts';
import { redeliver, sqsEvent, startLocalAws } from '../../testing/index.ts';

async function listen(server: Server): Promise<string> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test('a bank that pays and redirects to a server that is down pays once', { timeout: 60_000 }, async () => {
  const aws = await startLocalAws();
  onTestFinished(() => aws.stop());
  const receipts = createServer();
  const location = await listen(receipts);
  const transfers: { id: string }[] = [];
  const bank = createServer((request, response) => {
    if (request.method === 'GET') return response.end(JSON.stringify(transfers));
    transfers.push({ id: 'transfer' });
    return response.writeHead(303, { location }).end();
  });
  onTestFinished(() => bank.close().closeAllConnections());
  const environment = {
    ...aws.env,
    ...onceEnvironment(await aws.createClaimTable(), await aws.createQueuePair({ name: 'payouts' })),
    BANK_URL: await listen(bank),
  };
  for (const [name, value] of Object.entries(environment)) vi.stubEnv(name, value);
  const { handler } = await import('../../handlers/pay-recipient.ts');
  receipts.close();

  const body = { runId: 'december', recipientId: 'r-1', amountCents: 100 };
  const answers = await redeliver(handler, sqsEvent([{ body }], { queue: 'payouts' }), 2);
  expect(transfers).toHaveLength(1);
  expect(answers.at(-1)).toEqual({ batchItemFailures: [] });
});
