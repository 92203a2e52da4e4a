// The evidence on which an `atMostOnce` step runs again. A wrong "no" asks a person, and a wrong "yes" repeats work.
import { directCausesOf, failedToConnect } from './causes.ts';
import { type Cause, hasCodeFor, hasSign, matches, valuesAt } from './clients.ts';
import { httpStatusesOf, retryAfterOf, smtpReplyOf } from './reply.ts';
import { isNamed } from './thrown.ts';

type Evidence = 'not-done' | 'maybe-done' | 'none';

/** Ends a circle of causes. */
const mostVisits = 100;

/**
 * Whether an error proves that the provider did not do the work: no connection was made, the provider refused, or the
 * work itself says so. Every cause has to agree, and no error text counts as proof. Never throws.
 */
export function provesNotDone(thrown: unknown): boolean {
  let visits = 0;
  const weigh = (error: unknown, outer: Cause = {}): Evidence => {
    if (typeof error !== 'object' || error === null) return 'none';
    visits += 1;
    const cause = error as Cause;
    if (visits > mostVisits || followsEarlierRequest(cause)) return 'maybe-done';
    const behind = directCausesOf(cause);
    if (isNamed(cause, 'RetryLaterError') || isNamed(cause, 'PoisonMessageError'))
      return behind.every((next) => weigh(next) === 'not-done') ? 'not-done' : 'maybe-done';
    const own = ownEvidence(cause, outer, behind);
    if (own === 'maybe-done') return own;
    // Beside a refusal, plain data is its explanation, as in `errors: [{ field: 'zip' }]`.
    const others = behind.map((next) => {
      const evidence = weigh(next, cause);
      return evidence === 'none' && !('stack' in Object(next)) ? own : evidence;
    });
    const [agreed = 'none', disagreement] = new Set(own === 'none' ? others : [own, ...others]);
    return disagreement === undefined ? agreed : 'maybe-done';
  };
  try {
    return weigh(thrown) === 'not-done';
  } catch {
    // A getter threw, and may have hidden a doubt.
    return false;
  }
}

/** POST ─▶ booked, 303 ─▶ GET ─▶ 404. The error tells only of the last request. */
function followsEarlierRequest(cause: Cause): boolean {
  const count = (value: unknown) => (Array.isArray(value) ? value.length : Number(value));
  return (
    valuesAt(cause, 'earlierRequests').some((value) => count(value) > 0) ||
    valuesAt(cause, 'requestCounts').some((value) => count(value) > 1) ||
    hasSign(cause, 'retried')
  );
}

/** Codes that arise only before a request can leave. `EHOSTUNREACH` and `ETIMEDOUT` also end an open connection. */
const unconnected =
  /^(ECONNREFUSED|ENOTFOUND|EAI_AGAIN|UND_ERR_CONNECT_TIMEOUT|CERT_HAS_EXPIRED|ERR_TLS_CERT_ALTNAME_INVALID|DEPTH_ZERO_SELF_SIGNED_CERT|SELF_SIGNED_CERT_IN_CHAIN|UNABLE_TO_(VERIFY_LEAF_SIGNATURE|GET_ISSUER_CERT_LOCALLY))$/;

const interrupted =
  /(Abort|Timeout|FencedOut|StepUnknown|StepUsage)Error$|^(ECONN(RESET|ABORTED|ECTION)|EPIPE|ETIMEDOUT|ERR_CANCELED|UND_ERR_SOCKET)$/;

function ownEvidence(cause: Cause, outer: Cause, behind: readonly unknown[]): Evidence {
  const { syscall, name, code } = cause;
  const statuses = httpStatusesOf(cause);
  if (!statuses.every((status) => isRefusal(status, cause, outer))) return 'maybe-done';
  // A connection that broke brought no status, so the client has made this one up.
  if (statuses.length > 0 && hasSign(cause, 'broken')) return 'maybe-done';
  if (syscall !== undefined) return failedToConnect(cause) ? 'not-done' : 'maybe-done';
  if (matches(unconnected, code) || hasCodeFor(cause, 'unconnected')) return 'not-done';
  // A reply that came unasked, as the connection closed, refuses nothing.
  if ((smtpReplyOf(cause) ?? 0) >= 400)
    return cause.command === 'CONN' && matches(interrupted, code) ? 'maybe-done' : 'not-done';
  // Clients copy the code of their cause, which knows in which call it arose.
  const isCopied = behind.some((next) => Object(next).code === code);
  if (matches(interrupted, name) || (!isCopied && matches(interrupted, code))) return 'maybe-done';
  return statuses.length > 0 || hasCodeFor(cause, 'throttled') ? 'not-done' : 'none';
}

/** A timeout, a conflict with a request that still runs, and a caller that left. */
const openStatuses = [408, 409, 499];

function isRefusal(status: number, cause: Cause, outer: Cause): boolean {
  if (status !== 503) return status >= 400 && status < 500 && !openStatuses.includes(status);
  // Heroku's router sends a bare 503 while the work goes on. A returned error has its headers beside it.
  const holders = [cause, Object(cause.cause), outer.error === cause ? outer : {}];
  return holders.some((holder) => retryAfterOf(holder) !== undefined) || hasCodeFor(cause, 'throttled');
}
