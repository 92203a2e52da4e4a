import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { fraction } from '../../../testing/draw.ts';

export interface Transfer {
  readonly id: string;
  readonly reference: string;
  readonly recipientId: string;
  readonly amountCents: number;
}

/** Whether the bank had paid when its caller died. */
export type Death = 'after paying' | 'before paying';

const throttledShare = 0.1;

/**
 * A bank on loopback. It has no idempotency keys, so every call that it accepts is a payment.
 *
 * @param disturb is called for each transfer, and says if it has killed the caller
 */
export async function startBank(seed: number, disturb: (recipientId: string) => Death | undefined) {
  const ledger = { transfers: [] as Transfer[], callTimesMillis: [] as number[], throttled: 0, lookups: 0 };

  const server = createServer({ keepAliveTimeout: 0 }, async (request, response) => {
    const calls = ledger.callTimesMillis.push(performance.now());
    if (fraction(seed, 'throttle', calls) < throttledShare) {
      ledger.throttled += 1;
      return response.writeHead(429).end();
    }
    if (request.method === 'GET') {
      ledger.lookups += 1;
      const wanted = new URLSearchParams(request.url?.split('?')[1]).get('reference');
      return response.end(JSON.stringify(ledger.transfers.filter(({ reference }) => reference === wanted)));
    }
    // The caller may have timed out in the middle of its request.
    const asked = (await json(request).catch(() => undefined)) as Omit<Transfer, 'id'> | undefined;
    if (asked === undefined) return response.writeHead(400).end();
    const transfer = { ...asked, id: `transfer-${calls}` };
    const death = disturb(asked.recipientId);
    if (death !== 'before paying') ledger.transfers.push(transfer);
    return death === undefined ? response.end(JSON.stringify(transfer)) : response.destroy();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    ledger,
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    stop: () => server.close().closeAllConnections(),
  };
}
