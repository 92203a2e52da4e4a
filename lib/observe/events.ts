import { channel } from 'node:diagnostics_channel';
import { ConfigurationError, warnOnce } from '../core/errors.ts';
import type { TraceCarrier } from '../core/words.ts';
import { isNamed, toError } from '../foreign-errors/thrown.ts';

/** What became of a message, or a step on its way. */
export type OnceEventType = OutcomeEventType | StepEventType | NamedStepEventType;

/** What became of a message. A duplicate is never silent. */
export type OutcomeEventType =
  /** The claim is ours; user code is about to run. */
  | 'claimed'
  /** The same, after an attempt whose end is unknown. */
  | 'taken-over'
  /** Another attempt is running: returned until its lease ends. */
  | 'in-flight'
  /** The outcome is recorded already: acknowledged. Reason `parked` is a late redelivery of a parked message. */
  | 'duplicate'
  /** The key was used with another payload. It is told of, and so is the parking, under the hash of that key. */
  | 'key-reused'
  | 'completed'
  /** Out of order: recorded as a no-op, nothing applied. */
  | 'rejected'
  | 'failed'
  /** The handler asked for the message later. */
  | 'deferred'
  /** `outage.when` accepted the error: the message waits, and no attempt is used. */
  | 'outage'
  | 'parked'
  /** The dead-letter queue did not take the message, or there is none. */
  | 'park-failed'
  /** Another attempt took over; this one wrote nothing. */
  | 'fenced-out'
  /** User code succeeded and the table could not be told: acknowledged all the same. */
  | 'outcome-unrecorded'
  | 'store-unavailable'
  /**
   * Returned before anything was done for it. Reason `with the first of its key`: another copy in the same event
   * was returned or parked. Reason `parking`: another copy is parked, and not yet on the dead-letter queue.
   */
  | 'unstarted'
  | 'follow-up-sent';

/** How loudly each outcome is logged, and the metric that counts it. */
export const outcomes = {
  completed: { level: 'info', metric: 'Completed' },
  rejected: { level: 'info', metric: 'Rejected' },
  duplicate: { level: 'info', metric: 'Duplicate' },
  'in-flight': { level: 'info', metric: 'InFlight' },
  deferred: { level: 'info', metric: 'Deferred' },
  unstarted: { level: 'info', metric: 'Unstarted' },
  'follow-up-sent': { level: 'info', metric: 'FollowUpSent' },
  failed: { level: 'warn', metric: 'Failed' },
  outage: { level: 'warn', metric: 'Outage' },
  parked: { level: 'warn', metric: 'Parked' },
  'key-reused': { level: 'warn', metric: 'KeyReused' },
  'taken-over': { level: 'warn', metric: 'Takeover' },
  'fenced-out': { level: 'warn', metric: 'FencedOut' },
  'store-unavailable': { level: 'warn', metric: 'StoreUnavailable' },
  'park-failed': { level: 'error', metric: 'ParkFailed' },
  'outcome-unrecorded': { level: 'error', metric: 'OutcomeUnrecorded' },
} as const satisfies Readonly<Record<Exclude<OutcomeEventType, 'claimed'>, object>>;

type Outcome = (typeof outcomes)[keyof typeof outcomes];

/** The outcome that an event tells of; none for a claim and for steps. */
export function outcomeOf(type: OnceEventType): Outcome | undefined {
  return (outcomes as Partial<Record<OnceEventType, Outcome>>)[type];
}

/** Steps, for instruments that stop or count at a named point. */
export type StepEventType = 'claiming' | 'starting' | 'settling' | 'parking' | 'sending' | 'answering';

/**
 * What became of an `attempt.step`. `step-skipped`: an earlier attempt recorded its result. `step-done` has an `error`
 * where the table did not take the result in time.
 */
export type NamedStepEventType = 'step-started' | 'step-done' | 'step-failed' | 'step-skipped';

/** What an observer is told. Bodies, receipt handles and raw keys are never part of it. */
export interface OnceEvent {
  readonly type: OnceEventType;
  readonly scope: string;
  /** A hash of scope and key: the same for every delivery of one piece of work. */
  readonly keyHash?: string;
  readonly messageId?: string;
  /** The name of the queue; a request has none. */
  readonly queue?: string;
  /** The tenant of a fair queue: the message group id of a standard queue. */
  readonly tenant?: string;
  /** The number of the attempt, where there is one. */
  readonly attempt?: number;
  readonly fence?: number;
  /** The name given to `attempt.step`, in the events of a step. */
  readonly step?: string;
  readonly reason?: string;
  readonly error?: Error;
  /** Where the sender's trace goes on, when it sent one. */
  readonly trace?: TraceCarrier;
}

/** Is told every event. What it throws, or rejects with, harms nothing; the console is told of its class, once. */
export type Observer = (event: OnceEvent) => void;

/**
 * Where every event of every consumer and receiver in this process is published beside the observers it was
 * given: for instruments, which come from outside and get at no options. Node's own channel of that name, so
 * that it is the same for two copies of this package. What a subscriber throws is uncaught, as Node has it.
 *
 * @example
 * ```ts
 * import { subscribe } from 'node:diagnostics_channel';
 *
 * subscribe('sqs-once', (event) => console.log((event as OnceEvent).type));
 * ```
 */
export const eventChannelName = 'sqs-once';

const instruments = channel(eventChannelName);

/** Observers that only want to know of warnings and errors. */
export const wantOnlyTrouble = new WeakSet<Observer>();

/** Tells every observer and every instrument. The event is not even made when nobody wants to know of it. */
export function publish(observers: readonly Observer[], type: OnceEventType, event: () => OnceEvent): void {
  const { level = 'info' } = outcomeOf(type) ?? {};
  const wants = (observer: Observer) => level !== 'info' || !wantOnlyTrouble.has(observer);
  if (!instruments.hasSubscribers && !observers.some(wants)) return;
  const told = Object.freeze(event());
  instruments.publish(told);
  for (const observer of observers.filter(wants)) void tell(observer, told);
}

/** What an observer throws or rejects with harms nothing: the message's fate is decided elsewhere. */
async function tell(observer: Observer, event: OnceEvent): Promise<void> {
  try {
    const answer: unknown = observer(event);
    // A function that makes observers makes one of the event, or refuses it.
    if (typeof answer === 'function') throw new ConfigurationError('not called');
    if (answer !== undefined) await answer;
  } catch (error) {
    // Told by its class: an error's text may quote a body, and its own `name` may be any text.
    const { name } = toError(error).constructor;
    const thrown = /^[\w$]{1,100}$/.test(name) ? name : 'an error';
    const text = isNamed(error, 'ConfigurationError')
      ? 'an observer in the list was not called, so it does nothing; call it: observers: [logTo(console), emitMetrics()]'
      : `an observer threw ${thrown}; messages are not affected. This is logged once.`;
    try {
      warnOnce(observer, text);
    } catch {
      // Nor does a console that throws harm anything.
    }
  }
}
