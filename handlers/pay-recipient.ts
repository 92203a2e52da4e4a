import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';
import { consumeOnce, isTransient } from '../lib/index.ts'; // in your project: 'sqs-once'

const bankUrl = z.url('BANK_URL must be a URL').parse(process.env.BANK_URL);

const Payout = z.object({ runId: z.string(), recipientId: z.string(), amountCents: z.int().positive() });
const Transfers = z.array(z.object({ id: z.string() }));

async function callBank(path: string, request?: RequestInit): Promise<unknown> {
  const response = await fetch(bankUrl + path, {
    ...request,
    headers: { 'content-type': 'application/json' },
    redirect: 'manual', // a refused connection after a redirect would look like "not paid"
    signal: AbortSignal.timeout(10_000),
  });
  // The cause tells sqs-once the status.
  if (!response.ok) throw new Error(`the bank answered ${response.status}`, { cause: response });
  return response.json();
}

export const handler = consumeOnce(
  {
    scope: 'pay-recipient',
    schema: Payout,
    key: ({ body }) => `${encodeURIComponent(body.runId)}/${body.recipientId}`,
    concurrency: 1,
    outage: { when: isTransient }, // after a 429 the message waits, and uses no attempt
  },
  async ({ body: payout, key: reference }, attempt) => {
    await sleep(100); // keeps the rate
    const body = JSON.stringify({ ...payout, reference });
    return attempt.step('transfer', () => callBank('/transfers', { method: 'POST', body }), {
      atMostOnce: true,
      // After a crash or a timeout the money may have left, so ask before paying again.
      async reconcile() {
        const [found] = Transfers.parse(await callBank(`/transfers?${new URLSearchParams({ reference })}`));
        return found ? { done: true, result: found } : { done: false };
      },
    });
  },
);
