import type { SQSClient } from '@aws-sdk/client-sqs';
import type { StandardSchemaV1 } from '@standard-schema/spec';
import type { Outcome } from '../core/words.ts';
import type { SqsRecord } from '../message/record.ts';
import type { Observer } from '../observe/events.ts';
import type { ClaimStore } from '../store/port.ts';
import type { Attempt } from './attempt.ts';

/** A message as a handler gets it. */
export interface Message<Body = unknown> {
  /** What `parse` and `schema` made of the body; without them its value where it is JSON, else the text as it came. */
  readonly body: Body;
  /** The key the work is claimed under. */
  readonly key: string;
  /** A frozen copy of the record, taken before any user code ran. */
  readonly record: SqsRecord;
  /** `ApproximateReceiveCount`: receives, not attempts; throttled and bounced deliveries count too. */
  readonly receives: number;
  /** When the message was sent. */
  readonly sentAt: Date;
  /** `MessageGroupId`: a FIFO queue's group, or a fair queue's tenant. */
  readonly groupId: string | undefined;
}

/** User code for one message. What it returns is the result that is remembered. */
export type MessageHandler<Body> = (message: Message<Body>, attempt: Attempt) => unknown;

/** What a key or fingerprint is made from. */
export interface Keyed<Body = unknown> {
  readonly body: Body;
  readonly record: SqsRecord;
}

/** How long a failed message waits: `minSeconds` × `factor`^(attempt − 1), at most `maxSeconds`, with jitter in the upper half. */
export interface Backoff {
  /** 0 to 43,200. @default 30 */
  readonly minSeconds?: number;
  /** `minSeconds` to 43,200. @default 900 */
  readonly maxSeconds?: number;
  /** 1 to 10. @default 3 */
  readonly factor?: number;
}

/** Which errors mean that a service is down, and how long a message waits for it. */
export interface Outage {
  /**
   * Gets what the handler, a step, `parse` or `schema` threw; `isTransient` fits most clients. It must answer at once.
   * If it throws, the error is an ordinary failure.
   */
  readonly when: (error: unknown) => boolean;
  /** Seconds from a message's first such error until it is parked with the reason `outage`, 1 to 1,209,600. @default 43,200 (12 hours) */
  readonly maxSeconds?: number;
}

interface CommonOptions<Body> {
  /** Namespace of the keys: one name per consumer. It outlives deployments, so it is never a function's name. */
  readonly scope: string;
  /** Where claims live. @default dynamoClaims(), the table named by `SQS_ONCE_TABLE` */
  readonly claims?: ClaimStore;
  /** Your SQS client, for visibility, parking and follow-ups. @default one made at the first call; that of `memoryClaims()` with those */
  readonly sqs?: Pick<SQSClient, 'send'>;
  /** The queue's URL. @default `SQS_ONCE_QUEUE_URL` where it names the record's queue, else looked up once from the record's ARN */
  readonly queueUrl?: string;
  /** Where poison is parked. @default `SQS_ONCE_DLQ_URL` where the environment names the record's queue, else the queue's own redrive policy, looked up once */
  readonly deadLetterQueueUrl?: string;
  /** Names the message's work: a non-blank string or a safe integer; anything else, and a throw, parks at once with the reason `no-key`. @default the message id, carried through parking and redrive */
  readonly key?: (message: Keyed<Body>) => string | number;
  /** Proves that a reused key carries the same payload; `false` switches the proof off. Its throw is a failed attempt. @default for explicit keys the body's canonical form, for `keyFrom.*` the event inside the envelope, for message ids none */
  readonly fingerprint?: ((message: Keyed<Body>) => unknown) | false;
  /** When the claim is written: before the work, or as completed together with its writes. @default 'first' */
  readonly claim?: 'first' | 'with-commit';
  /** A short lease, renewed by a heartbeat at a third of it. 3 to 43,200. @default the invocation's remaining time and one second; 60 where no deadline is known */
  readonly leaseSeconds?: number;
  /** How long outcomes are remembered, at least 60. @default the longest path SQS allows with one redrive: 29 days, FIFO 57 */
  readonly retentionSeconds?: number;
  /**
   * Attempts before a message is parked, 1 to 1,000. With it, the default `backoff` ignores the visibility timeout.
   * @default 5; on a queue with fewer than 15 receives one for each receive, and without a dead-letter queue no limit
   */
  readonly maxAttempts?: number;
  /**
   * How failed messages wait; `false` leaves the queue's visibility timeout.
   * @default 30 s, then 90 s, 270 s and so on, up to 15 minutes. On a queue with fewer than 15 receives at least its
   * visibility timeout, and without a dead-letter queue only that
   */
  readonly backoff?: Backoff | false;
  /** Lets messages wait for a service that is down, without using attempts. @default every error uses an attempt */
  readonly outage?: Outage;
  /** Messages of one event that run at the same time, 1 to 1,000. @default 50, the SDK's sockets */
  readonly concurrency?: number;
  /** A FIFO group whose head is poison goes on once it is parked, or is held until `claims release`. @default 'continue' */
  readonly fifoPoison?: 'continue' | 'hold';
  /**
   * Called with the recorded outcome when a duplicate is answered; awaited, and its throw returns the message. Not called
   * for a parked message whose body would have to be read again: it may have been parked for what its reading does.
   */
  readonly onDuplicate?: (message: Message<Body>, outcome: Outcome) => unknown;
  /** What to do with a message whose attempt has an unknown end: a crash, an abort, a timeout or a broken connection. Payments without provider keys want `park`. @default 'run' */
  readonly abandoned?: 'run' | 'park';
  /**
   * Whether the event source mapping has `ReportBatchItemFailures`. `false`: every message is settled, then the
   * invocation throws if any message must be retried, so that Lambda does not delete it.
   * @default `SQS_ONCE_PARTIAL_RESPONSES`; without it `false` inside Lambda, with a warning, and `true` elsewhere
   */
  readonly partialResponses?: boolean;
  /**
   * Told every event. Yours replace the default: give `logTo(console)` beside others. `[]` is silence.
   * @default [logTo(console, 'warn')]: logs failures with their stack, parkings, lost claims, an unreachable table
   */
  readonly observers?: readonly Observer[];
}

/** How the body is read: a Standard Schema (zod, valibot, arktype, …), a parse function, both, or JSON. */
export type BodyOptions<Body> =
  | {
      /** Validates the parsed body. @default no validation */
      // biome-ignore lint/suspicious/noExplicitAny: a schema's input type plays no part here
      readonly schema: StandardSchemaV1<any, Body>;
      /** Reads the text. @default JSON */
      readonly parse?: (text: string) => unknown;
    }
  | { readonly schema?: undefined; readonly parse: (text: string) => Body | Promise<Body> }
  | { readonly schema?: undefined; readonly parse?: undefined };

/** Options of {@link idempotentConsumer} and {@link consumeOnce}. */
export type ConsumerOptions<Body = unknown> = CommonOptions<Body> & BodyOptions<Body>;
