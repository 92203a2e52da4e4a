/** What an error, or one of its causes, says about its kind. HTTP clients and SDKs add fields of their own. */
export type Cause = Readonly<Record<string, unknown>>;

const mostCauses = 20;

/**
 * What was thrown and everything behind it, outermost first: along `cause`, the `errors` of an `AggregateError`, and
 * where Stripe's client and axios keep a cause. The list ends where a field cannot be read.
 */
export function causesOf(thrown: unknown): readonly Cause[] {
  const found: Cause[] = [];
  const visit = (error: unknown): void => {
    if (typeof error !== 'object' || error === null || found.length === mostCauses) return;
    if (found.includes(error as Cause)) return;
    const { cause, errors, type, detail, code, config } = error as Cause;
    found.push(error as Cause);
    visit(cause);
    if (Array.isArray(errors)) errors.forEach(visit);
    if (type === 'StripeConnectionError') visit(detail);
    if (code === 'ERR_CANCELED') visit(Object(config).signal?.reason);
  };
  try {
    visit(thrown);
  } catch {
    // A getter threw. The causes before it still count.
  }
  return found;
}

/** What `read` finds in each cause. A cause whose getter throws gives nothing. */
function readCauses(thrown: unknown, read: (cause: Cause) => readonly unknown[]): readonly unknown[] {
  return causesOf(thrown).flatMap((cause) => {
    try {
      return read(cause);
    } catch {
      return [];
    }
  });
}

/** pg and axios give these errors no telling code, so each stands for the system's code that means the same. */
const codeByMessage = new Map<unknown, string>([
  ['stream has been aborted', 'ECONNRESET'],
  ['Connection terminated unexpectedly', 'ECONNRESET'],
  ['Client has encountered a connection error and is not queryable', 'ECONNRESET'],
  ['Query read timeout', 'ETIMEDOUT'],
  ['timeout expired', 'EHOSTUNREACH'],
  ['timeout exceeded when trying to connect', 'EHOSTUNREACH'],
  ['Connection terminated due to connection timeout', 'EHOSTUNREACH'],
]);

/** The class, `name` and `code` of each cause, such as `TypeError` and `ECONNREFUSED`. Never throws. */
export function kindsOf(thrown: unknown): readonly string[] {
  return readCauses(thrown, (cause) => {
    // Nodemailer replaces the system's code, and keeps the call that failed.
    const isUnconnected = cause.syscall === 'connect' || cause.syscall === 'getaddrinfo';
    const implied = isUnconnected ? 'EHOSTUNREACH' : codeByMessage.get(cause.message);
    return [cause.constructor?.name, cause.name, cause.code, implied];
  }).filter((kind) => typeof kind === 'string');
}

/** The HTTP statuses of the causes, wherever their clients keep them. Never throws. */
export function statusesOf(thrown: unknown): readonly number[] {
  return readCauses(thrown, (cause) => {
    // Stripe's client drops the status of a gateway's error page.
    if (cause.type === 'StripeAPIError' && cause.statusCode === undefined) return [badGateway];
    return [cause, cause.response, cause.$metadata].flatMap((holder) => {
      const { status, statusCode, httpStatusCode } = Object(holder) as Cause;
      return [status, statusCode, httpStatusCode];
    });
  }).filter((status) => typeof status === 'number');
}

const badGateway = 502;

/** A gateway stopped waiting for the provider behind it. Cloudflare says so with 524. */
const gatewayTimeouts = [504, 524];

/** No connection was made, so no request left. */
const neverSent = /^(ECONNREFUSED|ENOTFOUND|EAI_AGAIN|EHOSTUNREACH|ENETUNREACH|UND_ERR_CONNECT_TIMEOUT)$/;

/** The caller stopped waiting. `FencedOutError` is the reason of `attempt.signal`, which `fetch` rejects with. */
const aborted = /(Abort|FencedOut)Error$|^(ABORT_ERR|ERR_CANCELED|(UND_)?ERR_ABORTED)$/;

const timedOut = /TimeoutError$|^E(SOCKET)?TIMEDOUT$/;

const brokenConnection =
  /ConnectionError$|^(ECONN(RESET|ABORTED|ECTION)|EPIPE|ESOCKET|UND_ERR_(SOCKET|(HEADERS|BODY)_TIMEOUT)|ERR_(STREAM_PREMATURE_CLOSE|HTTP2_(STREAM|SESSION)_\w+)|PROTOCOL_CONNECTION_LOST)$/;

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
  if (kinds.some((kind) => neverSent.test(kind))) return false;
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
