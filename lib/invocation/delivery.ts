import type { SQSClient } from '@aws-sdk/client-sqs';
import type { Backoff, ConsumerOptions, Message } from '../api/options.ts';
import type { StepAttributes } from '../core/steps.ts';
import type { ClaimRef, ClaimRow, Outcome, TraceCarrier } from '../core/words.ts';
import type { Fingerprinted } from '../message/fingerprint.ts';
import type { OnceAttribute, RedriveMark } from '../message/once-attribute.ts';
import type { SqsRecord } from '../message/record.ts';
import type { Observer } from '../observe/events.ts';
import type { ClaimStore } from '../store/port.ts';
import type { Deadline } from './deadline.ts';
import type { Gate } from './gate.ts';
import type { Pace } from './pace.ts';
import type { QueueFacts, QueueNames } from './queues.ts';

/*
 * The one object that travels. It gains what each step adds, and every function takes it:
 *
 *   arrive           claim                    settle
 *   Delivery ─▶ ReadDelivery ─▶ Claimed ─▶ Ending: acknowledged, or returned to the queue
 */

/** A message or a request, as far as claiming, running and settling need to know it. */
export interface Work {
  readonly invocation: EngineInvocation;
  /** The key of its row. Logs and events have its hash. */
  readonly rowKey: string;
  /** The row key that logs and events name, where the work is recorded under another. */
  readonly toldAs?: string;
  /** Of this delivery, so not of the work: a redrive and a retried request have another. */
  readonly messageId: string;
  /** The message group in a FIFO queue; undefined elsewhere. */
  readonly fifoGroup: string | undefined;
  /** The message group of a standard queue, which is a tenant there and no order. */
  readonly tenant?: string | undefined;
  /** Where a message came from; a request has no queue. */
  readonly queueArn?: string;
  /** Where the sender's trace goes on, when it sent one. */
  readonly trace?: TraceCarrier | undefined;
}

/** A record as it came: captured once, before user code can touch it, and not read yet. */
export interface Delivery extends Work {
  readonly invocation: Invocation;
  readonly record: SqsRecord;
  /** What `@middy/event-normalizer` made of a copy of the record. */
  readonly normalized?: { readonly body: unknown };
  /** The id the message had when it was first sent: a redrive gives it another. */
  readonly originalMessageId: string;
  readonly receives: number;
  readonly sentAtMillis: number;
  readonly firstReceivedAtMillis: number;
  /** The earliest time known of this message, carried along by parking and redrive. */
  readonly oldestMillis: number;
  readonly receivedBefore: boolean;
  readonly attribute: OnceAttribute | undefined;
  readonly mark: RedriveMark | undefined;
}

/** A delivery whose key is known, so that it can be claimed. */
export interface ReadDelivery extends Delivery, Fingerprinted {
  /** Absent when the message is recorded under its id, in a namespace no key can reach. */
  readonly key: string | undefined;
  /**
   * Makes a message of the record. Reading is user code: it is done inside an attempt, and what it throws decides
   * over the message as a handler's throw does. One that was read for its key is there at once.
   */
  readonly read: () => Message | Promise<Message>;
}

/** Work whose claim is won. A function that writes takes this, so an unfenced write does not compile. */
export type Claimed<Kind extends Work = Work> = Kind & {
  readonly claim: Claim;
  readonly leaseMillis: number;
  /** When the claim was asked for, by the clock that never jumps: the lease counts from there. */
  readonly askedAtMonotonicMillis: number;
};

/** A claim that was won. */
export interface Claim extends ClaimRef {
  readonly row: ClaimRow;
  /** The row it was taken over, unless that one's time was up. */
  readonly previous: ClaimRow | undefined;
  /** Whether it was taken for a run, and not only to park. */
  readonly isRun: boolean;
  /** Whether the attempts are used up with this one. */
  readonly isLast: boolean;
  /** The steps, once this attempt has changed them. A release or a parking writes them too: the row may lack some. */
  steps?: StepAttributes;
  /** The end of the lease once it was renewed, epoch milliseconds. */
  renewedUntil?: number;
}

/** Names a run in events. */
export function attemptOf({ row, fence }: Claim): { attempt: number; fence: number } {
  return { attempt: row.attempts, fence };
}

/**
 * What becomes of a delivery. Acknowledged: SQS forgets it. Returned: it is listed as failed and comes back,
 * after `visibleInMillis` where that is known, else after the queue's own visibility timeout.
 */
export type Ending =
  | {
      readonly status: 'acknowledged';
      /** Read when a duplicate in the same event asks for it: most have none. */
      readonly outcome: () => Outcome;
      /** The table does not know the outcome: the message must not come back. */
      readonly unrecorded?: true;
    }
  | {
      readonly status: 'returned';
      readonly visibleInMillis: number | undefined;
      /** Set where the wait is only our default, which the queue's own policy may replace. */
      readonly cause?: ReturnCause;
    };

/** Why a message is returned. `failed-together`: a handler threw for it and for other messages. */
export type ReturnCause = 'failed' | 'failed-together' | 'unstarted';

export function acknowledged(outcome: () => Outcome, unrecorded?: true): Ending {
  return { status: 'acknowledged', outcome, ...(unrecorded && { unrecorded }) };
}

export function returned(visibleInMillis: number | undefined, cause?: ReturnCause): Ending {
  return { status: 'returned', visibleInMillis, ...(cause && { cause }) };
}

/** What the engine of a consumer and of a receiver both need. */
export interface EngineSettings {
  readonly scope: string;
  readonly store: ClaimStore;
  readonly sqs: () => Promise<Pick<SQSClient, 'send'>>;
  readonly leaseMillis: number | undefined;
  /** How long a row is kept that was touched now. */
  readonly retentionMillis: (fifo: boolean) => number;
  readonly observers: readonly Observer[];
}

/** A consumer's options, checked, with their defaults filled in. */
export interface Settings extends EngineSettings {
  readonly options: ConsumerOptions;
  readonly queues: QueueNames;
  readonly claim: 'first' | 'with-commit';
  readonly maxAttempts: number;
  readonly backoff: Required<Backoff> | false;
  /** What the options leave to the queue's own policy. */
  readonly queueDecides: { readonly waits: boolean; readonly attempts: boolean };
  readonly concurrency: number;
  readonly fifoPoison: 'continue' | 'hold';
  readonly abandoned: 'run' | 'park';
  readonly partialResponses: boolean;
}

/**
 * What belongs to one invocation and to no other, whether it brings messages or a request: in a warm or shared
 * process nothing of it outlives the answer or is seen by an invocation beside it.
 */
export interface EngineInvocation {
  readonly settings: EngineSettings;
  readonly deadline: Deadline;
  readonly sqs: () => Pick<SQSClient, 'send'>;
  /** Resolves when the answer has to be given, whatever still runs. */
  readonly outOfTime: Promise<void>;
  /** The same for calls to SQS. */
  readonly signal: AbortSignal;
  /** Runs `task` when running attempts must stop, all of them in the same moment; the answer cancels it. */
  whenToStop(task: () => void): () => void;
  /** The answer is given now, whatever still runs. */
  expire(): void;
  /** Ends the timers. */
  close(): void;
}

/** One invocation of a consumer: an event with its messages. */
export interface Invocation extends EngineInvocation {
  readonly settings: Settings;
  readonly gate: Gate;
  readonly pace: Pace;
  /** What is known of a queue, or nothing once the time is up. */
  readonly queueOf: (queueArn: string) => QueueFacts;
  /** The same without that limit, for the answer itself. */
  readonly queueForAnswer: (queueArn: string) => QueueFacts;
  /** The messages of this event, once they are captured. */
  deliveries: readonly Delivery[];
  /** Whether one of them may run alone, once that was asked. */
  mayIsolate?: Promise<boolean>;
  /** Messages of this event by row key, so that one piece of work that came twice is done once. */
  readonly firsts: Map<string, First>;
  /** Messages of this event that wait to run alone, in order. */
  readonly line: Delivery[];
  /** What becomes of messages whose handlers ended after the answer was due, by message id. */
  readonly late: Map<string, Promise<Ending>>;
  /** What makes this invocation fail as a whole, once it is known; nothing new starts then. The first one counts. */
  fatal: Error | undefined;
}

/** The first message of a key in an event. */
export interface First {
  readonly messageId: string;
  readonly fingerprint: string | undefined;
  readonly ending: Promise<Ending>;
}
