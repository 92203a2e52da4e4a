import { isNetworkFailure, readCauses, statusesOf } from './causes.ts';
import { type Cause, hasSign } from './clients.ts';
import { retryAfterOf, smtpReplyOf } from './reply.ts';

const transientStatuses: readonly unknown[] = [429, 502, 503, 504];

/**
 * Whether an error says that a service is unavailable for now: a refused or broken connection, a timeout, a failed DNS
 * lookup, HTTP 429, 502, 503 or 504, SMTP 4xx, throttling by AWS, or a database that is down or full. It looks along
 * `cause`, takes any value and never throws.
 *
 * `fetch` does not throw for a status, so give its response as the `cause` of your error.
 *
 * @example
 * ```ts
 * export const handler = consumeOnce({ scope: 'notify', outage: { when: isTransient } }, async ({ record }) => {
 *   const response = await fetch('https://api.example.com/notices', { method: 'POST', body: record.body });
 *   if (!response.ok) throw new Error(`the provider answered ${response.status}`, { cause: response });
 * });
 * ```
 */
export function isTransient(error: unknown): boolean {
  return (
    isNetworkFailure(error) ||
    readCauses(error, (cause) => [saysUnavailable(cause)]).includes(true) ||
    statusesOf(error).some((status) => transientStatuses.includes(status))
  );
}

function saysUnavailable(cause: Cause): boolean {
  const smtpReply = smtpReplyOf(cause) ?? 0;
  return (
    (smtpReply >= 400 && smtpReply < 500) ||
    transientStatuses.includes(cause.code) ||
    hasSign(cause, 'throttled') ||
    hasSign(cause, 'unavailable')
  );
}

/** The longest wait that a `Retry-After` among the causes asks for, or 0. Never throws. */
export function retryAfterMillisOf(thrown: unknown, nowMillis: number): number {
  const waits = readCauses(thrown, (cause) => {
    const asked = retryAfterOf(cause) ?? 0;
    return [typeof asked === 'number' ? asked * 1_000 : asked.getTime() - nowMillis];
  });
  return Math.max(0, ...waits);
}
