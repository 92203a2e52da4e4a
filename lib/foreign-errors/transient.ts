import { isNetworkFailure, kindsOf, statusesOf } from './causes.ts';

const transientStatuses: readonly number[] = [429, 502, 503, 504];

/** Names and codes with which a service says that it is overloaded or not ready. */
const unavailable = [
  // AWS throttles with the status 400.
  /Throttl(ing|ed)(Exception)?$/,
  /^(ProvisionedThroughputExceeded|RequestLimitExceeded|TooManyRequests|SlowDown|ServiceUnavailable)(Exception)?$/,
  // PostgreSQL: no connection, too many connections, shutting down or starting up.
  /^(0800[01346]|53300|57P0[123])$/,
  // MySQL: too many connections, shutting down.
  /^ER_(CON_COUNT_ERROR|TOO_MANY_USER_CONNECTIONS|SERVER_SHUTDOWN)$/,
  // Prisma: unreachable, timed out, connection closed, no connection free.
  /^P(1001|1002|1008|1017|2024|2037)$/,
  /^StripeRateLimitError$/,
];

/**
 * Whether an error says that a service is unavailable for now: a refused or broken connection, a timeout, a failed DNS
 * lookup, HTTP 429, 502, 503 or 504, or throttling by AWS. It looks along `cause`, takes any value and never throws.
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
    kindsOf(error).some((kind) => unavailable.some((pattern) => pattern.test(kind))) ||
    statusesOf(error).some((status) => transientStatuses.includes(status))
  );
}
