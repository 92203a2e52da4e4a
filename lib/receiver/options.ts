import { METHODS } from 'node:http';
import type { Attempt } from '../api/attempt.ts';
import type { BodyOptions, ConsumerOptions } from '../api/options.ts';
import { aFunction, type Checks, checked, checkOptions, flag, listOf, whole } from '../core/checks.ts';
import { ConfigurationError } from '../core/errors.ts';
import {
  engineChecks,
  engineSettings,
  longestRetentionSeconds,
  withEnvironment,
} from '../invocation/engine-settings.ts';
import { isRefusedPromise } from '../message/key.ts';
import type { DeprecatedMembers } from './deprecated-members.ts';
import type { HttpResponse } from './response.ts';
import { jsonPointer } from './volatile.ts';

/** A request, and what it came in. */
export interface AskedRequest {
  /** The web's own: `request.headers.get('x-tenant')`, `new URL(request.url)`. Its body has the bytes as they were sent, still compressed, so that a signature can be checked. */
  readonly request: Request;
  /** What brought it: Lambda's event, the `IncomingMessage` of `node:http`, or what you passed to `receiveFetch` beside it. */
  readonly original: unknown;
}

/** What a request's key or fingerprint is made from. */
export interface KeyedRequest<Body = unknown> extends AskedRequest {
  readonly body: Body;
}

/** A request as a handler gets it. */
export interface ReceivedRequest<Body = unknown> extends AskedRequest, Partial<DeprecatedMembers> {
  /** What `parse` or `schema` made of the body. Without them its JSON, or its text when it is none. */
  readonly body: Body;
  /** The key the work is claimed under; absent when the request is not guarded. */
  readonly key: string | undefined;
}

// biome-ignore lint/suspicious/noConfusingVoidType: a handler that returns nothing answers 204
type Answer = Response | HttpResponse | undefined | void;

/**
 * User code for one request. What it answers is what a retry gets again. Nothing at all is 204.
 *
 * An attempt of a request that is not guarded (its method is not one of `methods`, or it has no key and needs
 * none) has a signal and nothing else: its `transaction`, `followUps` and `effectKey` throw.
 */
export type RequestHandler<Body = unknown> = (
  request: ReceivedRequest<Body>,
  attempt: Attempt,
) => Answer | Promise<Answer>;

/** What a receiver accepts: a {@link RequestHandler}, or a handler that relies on the deprecated members. */
export type AcceptedHandler<Body> = (
  request: ReceivedRequest<Body> & DeprecatedMembers,
  attempt: Attempt,
) => Answer | Promise<Answer>;

type SharedOptions = Pick<ConsumerOptions, 'claims' | 'sqs' | 'leaseSeconds' | 'observers'>;

interface CommonReceiverOptions<Body> extends SharedOptions {
  /** Names the endpoint: a namespace of keys, one per endpoint. It outlives deployments. */
  readonly scope: string;
  /**
   * Who asks: a tenant, an account, a provider. One caller never meets another's keys or answers. `'public'`
   * says on purpose that there is only one. Asked for every request, whatever its method. A caller that is not
   * known (undefined or blank) gets 403 and nothing runs, so this is also a place to check a signature. The
   * signature errors of the packages `stripe` and `svix` give 403 too. Anything else that it throws is thrown on.
   */
  readonly caller:
    | 'public'
    | ((asked: AskedRequest) => string | null | undefined | Promise<string | null | undefined>);
  /** Names the request's work where the sender has an id of its own for it: a non-blank string or a safe integer. @default the header `Idempotency-Key` */
  readonly key?: (asked: KeyedRequest<Body>) => string | number | null | undefined;
  /** Whether a request without a key is refused with 400. `false`: it runs unguarded. @default true */
  readonly requireKey?: boolean;
  /**
   * What must be the same when a key is used again; any other request gets 422. Only the returned value is compared. If
   * the function throws or returns nothing, the answer is 400. `false` compares nothing: use it when the key is the
   * sender's event id.
   *
   * @default the method, the path, the query and the decoded body
   */
  readonly fingerprint?: ((asked: KeyedRequest<Body>) => unknown) | false;
  /**
   * JSON pointers (RFC 6901) to what a sender changes with every retry, such as `/attempt`. These places are not
   * compared. The step `*` stands for every item or member. Pointers lead into the JSON as it was sent, into the fields of
   * a form, or into what `parse` makes of any other body. Cannot be combined with `fingerprint`.
   *
   * @default [], the body's bytes count
   */
  readonly volatile?: readonly string[];
  /** The methods that are guarded. @default ['POST', 'PATCH'] */
  readonly methods?: readonly string[];
  /** Whether an answer with this status is recorded and replayed; otherwise its attempt counts as failed: what it collected is discarded and a retry runs again. @default 2xx, 3xx and 4xx are, but not 401, 403, 408, 425 and 429 */
  readonly record?: (status: number) => boolean;
  /** How long answers are replayed, 1 to 157,680,000 (5 years). Your sender's retry schedule may outlast the default. @default 86,400, one day */
  readonly retentionSeconds?: number;
  /**
   * The largest body, in bytes, as sent and after decompression: 0 to 1,073,741,824. A larger one gets 413.
   *
   * @default 1,048,576 for `receiveFetch` and `receiveHttp`, 6,291,456 for Lambda's events
   */
  readonly maxBodyBytes?: number;
}

/** Options of {@link idempotentReceiver} and {@link receiveOnce}. */
export type ReceiverOptions<Body = unknown> = CommonReceiverOptions<Body> & BodyOptions<Body>;

/** Options of {@link receiveFetch} and {@link receiveHttp}. */
export type HttpReceiverOptions<Body = unknown> = ReceiverOptions<Body>;

const receiverChecks = {
  ...engineChecks,
  caller: {
    fits: (value) => value === 'public' || typeof value === 'function',
    give: "a function ({ request }) => the caller's name, so that no caller gets another's answer, or 'public' if there is only one",
  },
  requireKey: flag,
  volatile: listOf(
    { fits: (item) => jsonPointer(item) !== undefined, give: '' },
    "an array of JSON pointers to places inside the body, such as ['/attempt']",
  ),
  methods: {
    // A misspelt name would leave the method that was meant unguarded.
    fits: (value) =>
      Array.isArray(value) &&
      value.length > 0 &&
      value.every((one) => METHODS.includes(String(one).toUpperCase())),
    give: "an array of HTTP methods, such as ['POST', 'PATCH']",
  },
  record: aFunction,
  maxBodyBytes: whole(0, 2 ** 30),
  retentionSeconds: whole(1, longestRetentionSeconds),
} as const satisfies Checks;

/** The defaults of `maxBodyBytes`. Lambda delivers no larger event. */
export const defaultBodyBytes = { server: 2 ** 20, lambda: 6 * 2 ** 20 };

/** Checks a receiver's options against what is possible and against what the construct put into the environment. */
export function receiverSettings<Body>(
  options: HttpReceiverOptions<Body>,
  of: string,
  maxBodyBytes = defaultBodyBytes.lambda,
) {
  const given = checkOptions(of, options, receiverChecks);
  checked('caller', given.caller, receiverChecks.caller);
  const all = withEnvironment(given, process.env, receiverChecks) as Partial<HttpReceiverOptions<Body>>;
  const { volatile = [], methods = ['POST', 'PATCH'], record = recordsByDefault } = all;
  if (volatile.length > 0 && all.fingerprint !== undefined) {
    throw new ConfigurationError('volatile has no effect when fingerprint is set; remove one of them');
  }
  return {
    ...engineSettings(all, process.env, () => 86_400),
    options,
    requireKey: all.requireKey ?? true,
    volatile: volatile.toSorted().flatMap((text) => [jsonPointer(text) ?? []]),
    methods: new Set(methods.map((method) => method.toUpperCase())),
    maxBodyBytes: all.maxBodyBytes ?? maxBodyBytes,
    /** Never throws: whatever it says, the work is done. */
    isRecorded(status: number): boolean {
      try {
        const answer: unknown = record(status);
        // A promise is true whatever it comes to: a 500 would be the answer for a day.
        if (!isRefusedPromise(answer)) return Boolean(answer);
      } catch {
        // As if it had not been asked.
      }
      return recordsByDefault(status);
    },
  };
}

/** A receiver's options, checked, with their defaults filled in. */
export type ReceiverSettings<Body> = ReturnType<typeof receiverSettings<Body>>;

/** What would be the same again is kept; what may pass is not. */
function recordsByDefault(status: number): boolean {
  return status < 500 && ![401, 403, 408, 425, 429].includes(status);
}
