import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { fraction } from '../../testing/draw.ts';
import { type Booking, Courier, type CourierAnswer, type CourierLedger } from './courier.ts';

export interface Mail extends Booking {
  readonly orderNumber: number;
}

/** What the courier and the mail service have done. */
export interface Ledger extends CourierLedger {
  readonly mails: Mail[];
  refusedMails: number;
}

const refusedShare = 1 / 3;

/**
 * A courier and a mail service on loopback. Neither knows idempotency keys. The mail service answers a third of its calls
 * with 503.
 *
 * @param onEffect is called when the work is done and the caller has no answer yet
 */
export async function startProviders(
  seed: number,
  onEffect: (provider: 'courier' | 'mail', orderId: string) => void,
) {
  const courier = new Courier(seed, (orderId) => onEffect('courier', orderId));
  const ledger: Ledger = Object.assign(courier.ledger, { mails: [], refusedMails: 0 });

  function send(mail: Mail): 204 | 503 {
    if (fraction(seed, 'mail', ledger.mails.length + ledger.refusedMails) < refusedShare) {
      ledger.refusedMails += 1;
      return 503;
    }
    ledger.mails.push(mail);
    onEffect('mail', mail.orderId);
    return 204;
  }

  async function answerTo(request: IncomingMessage): Promise<CourierAnswer> {
    const { pathname, searchParams } = new URL(request.url ?? '', url);
    if (request.method === 'GET') return courier.find(searchParams.get('orderId') ?? '');
    // The caller may be killed in the middle of its request.
    const body = (await json(request).catch(() => undefined)) as Mail | undefined;
    if (body === undefined) return { status: 400 };
    return pathname === '/bookings' ? courier.book(body.orderId) : { status: send(body) };
  }

  // An idle connection stays open: closing it could cut off a call that no fault hit.
  const server = createServer({ keepAliveTimeout: 0 }, async (request, response) => {
    const answer = await answerTo(request);
    if (answer === 'hang-up') response.destroy();
    else response.writeHead(answer.status).end(JSON.stringify(answer.body));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return {
    ledger,
    env: { COURIER_URL: `${url}/bookings`, MAIL_URL: `${url}/mails` },
    stop: () => server.close().closeAllConnections(),
  };
}
