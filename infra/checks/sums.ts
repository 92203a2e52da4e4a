/** The arithmetic behind the checks, where both the defaults and the refusals find it. */
import { enoughReceives, setsOwnPolicy } from '../../lib/core/queue-policy.ts';

/** What the runtime and Lambda take when nothing is given. */
export const defaults = { maxAttempts: 5, batchSize: 10 };

/** A batch has at most so many messages of one FIFO group, however large it is. */
const mostOfAGroup = 10;

/** The most receives an SQS redrive policy counts. */
export const mostReceives = 1_000;

/**
 * A batch that Lambda could not start is tried again until its messages' visibility ends; Lambda asks for six
 * times the function's timeout so that this does not reach a message whose function still runs. The batching
 * window eats from the same time.
 */
export function leastVisibilityTimeoutSeconds(call: {
  readonly functionTimeoutSeconds: number;
  readonly batchingWindowSeconds: number;
}): number {
  return 6 * call.functionTimeoutSeconds + call.batchingWindowSeconds;
}

interface Limits {
  readonly fifo: boolean;
  readonly maxAttempts: number | undefined;
  readonly batchSize: number | undefined;
}

/**
 * A receive is not an attempt: throttled calls and bounced duplicates cost receives too, so SQS's own limit
 * must lie well above ours. On FIFO each failure of a group's head returns its followers, which costs every
 * message of the batch a receive.
 */
export function leastMaxReceiveCount(limits: Limits): number {
  const { maxAttempts = defaults.maxAttempts, batchSize = defaults.batchSize } = limits;
  const followers = limits.fifo ? Math.min(batchSize, mostOfAGroup) : 0;
  return maxAttempts * Math.max(3, followers);
}

/** The least that AWS recommends for a queue that Lambda reads. */
const recommendedReceives = 5;

/**
 * A better `maxReceiveCount`, in words, or undefined if it is high enough. A queue whose own policy times the retries is
 * never advised to have so many receives that our defaults take over: five attempts could end sooner.
 */
export function adviseReceives(
  maxReceiveCount: number,
  limits: Limits,
): { readonly count: string; readonly why: string } | undefined {
  const notAttempts = 'throttled invocations and returned duplicates count as receives too';
  if (limits.maxAttempts === undefined && setsOwnPolicy(maxReceiveCount)) {
    if (maxReceiveCount >= recommendedReceives) return undefined;
    return { count: `a number from ${recommendedReceives} to ${enoughReceives - 1}`, why: notAttempts };
  }
  const { maxAttempts = defaults.maxAttempts } = limits;
  const least = leastMaxReceiveCount(limits);
  if (maxReceiveCount >= Math.min(least, mostReceives)) return undefined;
  const why =
    least === 3 * maxAttempts
      ? `3 × maxAttempts of ${maxAttempts}, because ${notAttempts}`
      : `maxAttempts of ${maxAttempts} × ${least / maxAttempts} messages of a group in one batch, because each failure of the first returns the others`;
  return {
    count: least > mostReceives ? `${mostReceives}, the most that SQS allows` : `at least ${least}`,
    why,
  };
}
