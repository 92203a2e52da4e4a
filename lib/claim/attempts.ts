import { isStoppedForGood, retriesLeft } from '../core/queue-policy.ts';
import type { ClaimRow } from '../core/words.ts';
import type { Delivery } from '../invocation/delivery.ts';
import { attemptLimit, type Wish } from './decide.ts';

/** How many more deliveries may run the message, or `undefined` where `maxAttempts` decides instead of the queue. */
export async function retriesByQueue({
  invocation,
  record,
  receives,
  fifoGroup,
}: Delivery): Promise<number | undefined> {
  const { queueDecides, fifoPoison } = invocation.settings;
  // A group is held once its attempts are used up, and after a crash nothing else in the row says that it is held.
  if (!queueDecides.attempts || (fifoPoison === 'hold' && fifoGroup !== undefined)) return undefined;
  const policy = await invocation.queueOf(record.eventSourceARN).ownPolicy();
  return policy && retriesLeft(policy, receives);
}

/**
 * Raises the default limit of attempts so that they end with the queue's receives. The queue is asked only when the next
 * attempt would be the last.
 */
export function followQueue(row: ClaimRow | undefined, wish: Wish): Wish | Promise<Wish> {
  const nextAttempt = (row?.attempts ?? 0) + 1;
  const limit = attemptLimit(row ?? {}, wish);
  if (nextAttempt < limit || (row !== undefined && (isSettled(row) || isStoppedForGood(row)))) return wish;
  const raise = (left: number | undefined): Wish =>
    left === undefined || nextAttempt + left <= limit
      ? wish
      : { ...wish, maxAttempts: nextAttempt + left, isOutOfReceives: false };
  return wish.retriesLeft?.().then(raise) ?? wish;
}

function isSettled({ status }: ClaimRow): boolean {
  return status === 'completed' || status === 'rejected';
}
