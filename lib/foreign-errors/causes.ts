import { type Cause, clientsOf, hasSign, matches, valuesAt } from './clients.ts';
import { httpStatusesOf } from './reply.ts';
import { returnedErrorOf } from './returned-error.ts';

const mostCauses = 20;

/** What is right behind an error: its `cause`, the `errors` of an `AggregateError`, and what its client keeps elsewhere. */
export function directCausesOf(error: Cause): readonly unknown[] {
  const { cause, errors } = error;
  const elsewhere = [...valuesAt(error, 'causes'), returnedErrorOf(error)];
  const all = new Set([cause, ...(Array.isArray(errors) ? errors : []), ...elsewhere]);
  return [...all].filter((next) => next !== undefined && next !== null);
}

/** What was thrown and everything behind it, outermost first. The list ends where a field cannot be read. */
export function causesOf(thrown: unknown): readonly Cause[] {
  const found: Cause[] = [];
  const visit = (error: unknown): void => {
    if (typeof error !== 'object' || error === null || found.length === mostCauses) return;
    if (found.includes(error as Cause)) return;
    const behind = directCausesOf(error as Cause);
    found.push(error as Cause);
    behind.forEach(visit);
  };
  try {
    visit(thrown);
  } catch {
    // A getter threw. The causes before it still count.
  }
  return found;
}

/** What `read` finds in each cause. A cause whose getter throws gives nothing. */
export function readCauses<Found>(
  thrown: unknown,
  read: (cause: Cause) => readonly Found[],
): readonly Found[] {
  return causesOf(thrown).flatMap((cause) => {
    try {
      return read(cause);
    } catch {
      return [];
    }
  });
}

/** The class, `name` and `code` of each cause, such as `TypeError` and `ECONNREFUSED`. Never throws. */
export function kindsOf(thrown: unknown): readonly string[] {
  return readCauses(thrown, (cause) => [
    cause.constructor?.name,
    cause.name,
    cause.code,
    impliedCodeOf(cause),
  ]).filter((kind) => typeof kind === 'string');
}

/** The system's code that means the same as a client's own sign. */
function impliedCodeOf(cause: Cause): string | undefined {
  if (failedToConnect(cause) || hasSign(cause, 'unconnected')) return 'EHOSTUNREACH';
  return hasSign(cause, 'broken') ? 'ECONNRESET' : undefined;
}

/** Whether the system call that failed comes before any request. A client may replace the code, and keep the call. */
export function failedToConnect({ syscall }: Cause): boolean {
  return matches(/^(connect|getaddrinfo|queryA(aaa)?)$/, syscall);
}

/** The HTTP statuses of the causes, those that we can only assume included. Never throws. */
export function statusesOf(thrown: unknown): readonly number[] {
  return readCauses(thrown, (cause) => {
    const statuses = httpStatusesOf(cause);
    return statuses.length > 0
      ? statuses
      : clientsOf(cause).flatMap(({ droppedStatus }) => droppedStatus ?? []);
  });
}

/** A gateway stopped waiting for the provider behind it. Cloudflare says so with 524. */
const gatewayTimeouts = [504, 524];

/** No connection was made, so no request left. */
const neverSent = /^(ECONNREFUSED|ENOTFOUND|EAI_AGAIN|EHOSTUNREACH|ENETUNREACH|UND_ERR_CONNECT_TIMEOUT)$/;

/** The caller stopped waiting. `FencedOutError` is the reason of `attempt.signal`, which `fetch` rejects with. */
const aborted = /(Abort|FencedOut)Error$|^(ABORT_ERR|ERR_CANCELED|(UND_)?ERR_ABORTED)$/;

const timedOut = /TimeoutError$|^E(SOCKET)?TIMEDOUT$/;

const brokenConnection =
  /(ConnectionError|_(RES|HTTP)_CONTENT_LENGTH_MISMATCH)$|^(ECONN(RESET|ABORTED|ECTION)|EPIPE|ESOCKET|UND_ERR_(SOCKET|(HEADERS|BODY)_TIMEOUT)|ERR_(STREAM_PREMATURE_CLOSE|HTTP2_(STREAM|SESSION)_\w+)|HPE_INVALID_EOF_STATE)$/;

/** A hand-written timeout, or an error that was thrown again without its `cause`, has only its text. */
const cutOffTexts = [
  /timed?[ _-]?out|deadline[ _]exceeded/i,
  /^aborted$|(operation|request) (was )?aborted/i,
  /socket hang up|ECONNRESET/,
  /\b(HTTP|status|code|answered|returned|responded|with)\W+5[02]4\b/i,
];

/** The messages of the causes, and strings that were thrown: `fetch` rejects with the reason given to `abort`. */
function textsOf(thrown: unknown): readonly string[] {
  const texts = readCauses(thrown, ({ message, cause }) => [message, cause]);
  return [thrown, ...texts].filter((text) => typeof text === 'string');
}

/**
 * Whether a call ended without an answer after its request may have left: an abort, a timeout or a broken connection.
 * The provider may have done the work.
 */
export function isCutOff(thrown: unknown): boolean {
  const kinds = kindsOf(thrown);
  // A host can also become unreachable while we wait for its answer.
  if (kinds.some((kind) => neverSent.test(kind)))
    return readCauses(thrown, ({ syscall }) => [syscall]).includes('read');
  if (kinds.some((kind) => aborted.test(kind) || timedOut.test(kind) || brokenConnection.test(kind)))
    return true;
  // An error status decides, whatever the text beside it says.
  const statuses = statusesOf(thrown).filter((status) => status >= 400);
  if (statuses.length > 0) return statuses.some((status) => gatewayTimeouts.includes(status));
  return textsOf(thrown).some((text) => cutOffTexts.some((pattern) => pattern.test(text)));
}

/** Whether a connection could not be made, broke or timed out. An abort is the caller's own decision. */
export function isNetworkFailure(thrown: unknown): boolean {
  return kindsOf(thrown).some(
    (kind) => neverSent.test(kind) || timedOut.test(kind) || brokenConnection.test(kind),
  );
}

const originals = new WeakMap<object, unknown>();

/** Notes that an error of ours is reported in place of what user code threw. Unlike a `cause`, no logger can see that. */
export function inPlaceOf(original: unknown, error: Error): Error {
  originals.set(error, original);
  return error;
}

/** What user code really threw: see {@link inPlaceOf}. */
export function originalOf(thrown: unknown): unknown {
  return originals.has(thrown as object) ? originals.get(thrown as object) : thrown;
}
