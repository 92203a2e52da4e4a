// What the queue's own settings mean for our defaults, which were made for a queue with 50 receives. Most queues have
// 1 to 8, or no dead-letter queue. Their owners chose receives × visibility timeout as the time for retries, and no
// default may shorten it. This file is pure: `doctor` computes with it too.
import type { ClaimRow } from './words.ts';

/** The settings of a queue that decide about retries. */
export interface QueuePolicy {
  /** `Infinity` for a queue without a redrive policy. */
  readonly maxReceiveCount: number;
  /** Also true where only an option or a variable names one. */
  readonly hasDeadLetterQueue: boolean;
  readonly visibilitySeconds: number | undefined;
  readonly retentionSeconds: number | undefined;
}

/** What a message has used up. */
export interface Used {
  readonly receives: number;
  /** Since it was sent. */
  readonly ageMillis: number;
}

/** With so many receives a queue has room for our own attempts and waits. */
export const enoughReceives = 15;

/** Whether the queue's policy takes precedence over our defaults. */
export function setsOwnPolicy(maxReceiveCount: number): boolean {
  return maxReceiveCount < enoughReceives || maxReceiveCount === Number.POSITIVE_INFINITY;
}

/**
 * How long a failed message waits on a queue that sets its own policy: the longer of our backoff and the visibility
 * timeout. `undefined` leaves it to the queue.
 */
export function retryWaitMillis(policy: QueuePolicy, used: Used, backoffMillis: number): number | undefined {
  const { maxReceiveCount, visibilitySeconds, retentionSeconds = Number.POSITIVE_INFINITY } = policy;
  if (!policy.hasDeadLetterQueue) return undefined;
  if (visibilitySeconds === undefined) return backoffMillis;
  // SQS deletes a message at the end of its retention, so all its receives have to come before that.
  const receivesLeft = Number.isFinite(maxReceiveCount) ? Math.max(1, maxReceiveCount - used.receives) : 1;
  const longestMillis = (retentionSeconds * 1_000 - used.ageMillis) / (receivesLeft + 1);
  const visibilityMillis = visibilitySeconds * 1_000;
  if (longestMillis <= visibilityMillis) return undefined;
  return Math.min(Math.max(backoffMillis, visibilityMillis), longestMillis);
}

/** Messages that failed together come back over this many milliseconds. */
const spreadMillis = 15_000;

/**
 * The wait of a message whose failure returns other messages too. With equal waits they would share every batch, and
 * all fail again for the error of one.
 *
 * @param chance a random number in [0, 1)
 */
export function spreadWaitMillis(
  { visibilitySeconds, hasDeadLetterQueue }: QueuePolicy,
  waitMillis: number | undefined,
  chance: number,
): number | undefined {
  const isRetentionShort = hasDeadLetterQueue && waitMillis === undefined;
  if (visibilitySeconds === undefined || isRetentionShort) return waitMillis;
  return Math.max(waitMillis ?? 0, visibilitySeconds * 1_000 + chance * spreadMillis);
}

/** How many more deliveries may run a message that keeps failing, on a queue that sets its own policy. */
export function retriesLeft(
  { maxReceiveCount, hasDeadLetterQueue }: QueuePolicy,
  receives: number,
): number | undefined {
  // Without a redrive policy only our own count can bring it to a dead-letter queue that was named in the options.
  if (hasDeadLetterQueue && !Number.isFinite(maxReceiveCount)) return undefined;
  return maxReceiveCount - receives;
}

/** Whether a reason for parking says only that the tries ran out. */
export function isPassingReason(reason: string): boolean {
  return reason === 'attempts-exhausted' || reason === 'last-delivery' || reason === 'outage';
}

/** Whether a message that could not be moved to a dead-letter queue must stay stopped, such as poison. */
export function isStoppedForGood({ reason }: ClaimRow): boolean {
  return reason !== undefined && !isPassingReason(reason);
}

/** Whether a message may run alone after a crash. That returns other messages, which uses a receive of each. */
export function mayIsolate(receivesLeftInBatch: readonly number[]): boolean {
  return receivesLeftInBatch.every((left) => left > 0);
}

/** Whether SQS still has a message at this age. Messages that run alone come back one by one, which takes time. */
export function isRetainedAt({ retentionSeconds }: QueuePolicy, ageMillis: number): boolean {
  return retentionSeconds === undefined || ageMillis < retentionSeconds * 1_000;
}

/**
 * From when the turns count of messages that wait in an invocation to run alone. With few receives none of them may
 * come back before that invocation is over:
 *
 *   waits ── starts ── its turn comes: delivered again, for the last time ── in flight ── SQS moves it, though it is done
 *
 * @param policy `undefined` where the queue has enough receives
 */
export function lineStartMillis(policy: QueuePolicy | undefined, remainingMillis: number): number {
  return policy !== undefined && Number.isFinite(remainingMillis) ? remainingMillis : 0;
}

/** A lease outlasts its invocation by two seconds, and a cold start delays both. */
const shortWaitMillis = 5_000;

/** A message that came back before the lease of its last attempt has ended. */
export interface EarlyDelivery {
  readonly freeInMillis: number;
  readonly receivesLeft: number;
  /** The time that the invocation had at its start. */
  readonly wholeMillis: number;
  readonly remainingMillis: number;
  /** Nothing starts with less time than this. */
  readonly startMillis: number;
}

/**
 * Whether to wait for the lease instead of using a receive. Where the visibility timeout equals the function's
 * timeout, every crash ends like this:
 *
 *   claimed ── crash ──────── delivered again ── 2 s ── the claim is free
 *
 * The last delivery has nothing to lose, so it accepts a longer wait, or less time for the work.
 */
export function waitsForLease(early: EarlyDelivery): boolean {
  const leftMillis = early.remainingMillis - early.freeInMillis;
  if (leftMillis < early.startMillis) return false;
  const isShort = early.freeInMillis <= shortWaitMillis;
  const leavesHalf = leftMillis >= early.wholeMillis / 2;
  return early.receivesLeft > 0 ? isShort && leavesHalf : isShort || leavesHalf;
}
