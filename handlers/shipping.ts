import { z } from 'zod';
import { setting } from './environment.ts';

const courierUrl = setting('COURIER_URL');
const mailUrl = setting('MAIL_URL');

export const Order = z.object({ orderId: z.string(), email: z.email(), address: z.string() });
export type Order = z.infer<typeof Order>;

const Booking = z.object({ trackingId: z.string() });
type Booking = z.infer<typeof Booking>;

const Refusal = z.object({ refused: z.literal('no-van') });

/** Below the function's timeout, so that a provider that hangs counts as an outage. */
const callMillis = 10_000;

/** The courier has answered that it booked nothing. */
export class NoVanError extends Error {
  override name = 'NoVanError';
}

/** Books a courier. The provider takes no idempotency key: every call sends a van. */
export async function bookCourier({ orderId, address }: Order, signal: AbortSignal): Promise<Booking> {
  const response = await post(courierUrl, { orderId, address }, signal);
  const answer = z.union([Booking, Refusal]).parse(await response.json());
  if ('refused' in answer) throw new NoVanError('the courier has no van free');
  return answer;
}

/** The order's booking, if the courier lists one. A new booking takes a few seconds to appear. */
export async function findBooking({ orderId }: Order, signal: AbortSignal): Promise<Booking | undefined> {
  const url = new URL(courierUrl);
  url.searchParams.set('orderId', orderId);
  // Only an empty list means "not booked". An error, or an answer of another form, has to throw.
  const response = await call(url, {}, signal);
  return z.array(Booking).parse(await response.json())[0];
}

/** Tells the customer that the order is on its way. */
export async function sendMail(
  { orderId, email }: Order,
  details: { readonly orderNumber: number; readonly trackingId: string },
  signal: AbortSignal,
): Promise<void> {
  await post(mailUrl, { to: email, orderId, ...details }, signal);
}

function post(url: string, body: object, signal: AbortSignal): Promise<Response> {
  const headers = { 'content-type': 'application/json' };
  // After a redirect, a refused connection would look as if nothing had been sent.
  return call(url, { method: 'POST', headers, body: JSON.stringify(body), redirect: 'manual' }, signal);
}

async function call(url: string | URL, request: RequestInit, attemptSignal: AbortSignal): Promise<Response> {
  const signal = AbortSignal.any([attemptSignal, AbortSignal.timeout(callMillis)]);
  const response = await fetch(url, { ...request, signal });
  // `isTransient` and `atMostOnce` read the status from the cause.
  if (!response.ok) throw new Error(`the provider answered ${response.status}`, { cause: response });
  return response;
}
