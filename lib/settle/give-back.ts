import { millisUntilFree } from '../core/lease.ts';
import { isNamed, toError } from '../foreign-errors/thrown.ts';
import {
  attemptOf,
  type Claimed,
  type Delivery,
  type Ending,
  type ReadDelivery,
  returned,
} from '../invocation/delivery.ts';
import { tell } from '../invocation/invocation.ts';
import { answerDuplicate } from './duplicate.ts';
import { releaseClaim, type Unsettled } from './record.ts';
import { waitMillis } from './visibility.ts';

/** Returns an unclaimed message to its queue. By default it is visible again at once. */
export function unstarted(delivery: Delivery, visibleInMillis = 0): Ending {
  tell(delivery, 'unstarted');
  return returned(visibleInMillis, 'unstarted');
}

/** Fails the invocation for an error such as a missing permission, once instead of for every message. */
export function failOnMisconfiguration({ invocation }: Delivery, error: Error): void {
  if (isNamed(error, 'ConfigurationError')) invocation.fatal ??= error;
}

/** Another attempt has the claim: nothing more is written, sent or made visible by this one. */
export function fencedOut(claimed: Claimed<Delivery>): Ending {
  tell(claimed, 'fenced-out', attemptOf(claimed.claim));
  return returned(undefined);
}

/**
 * Releases a claim whose user code never started. No attempt is counted.
 *
 * @param error the table's error, if that prevented the start
 */
export function giveBackUnstarted(claimed: Claimed<ReadDelivery>, error?: Error): Promise<Ending> {
  if (error === undefined) return giveBack(claimed, 'unstarted', undefined, 0);
  const { invocation, receives } = claimed;
  return giveBack(claimed, 'store-unavailable', undefined, waitMillis(invocation, receives), error);
}

/**
 * Releases a claim, emits the event `type` and returns the message to its queue.
 *
 * @param run how user code ended; without it the row is restored to what it was before the claim
 * @param chosenMillis when the message is visible again; by default after the backoff
 */
export async function giveBack(
  claimed: Claimed<ReadDelivery>,
  type: 'failed' | 'deferred' | 'outage' | 'unstarted' | 'store-unavailable',
  run: Unsettled | undefined,
  chosenMillis?: number,
  error = run?.error,
): Promise<Ending> {
  const { claim } = claimed;
  const visibleInMillis = chosenMillis ?? waitMillis(claimed.invocation, claim.row.attempts);
  const isBackoff = chosenMillis === undefined || type === 'store-unavailable';
  const cause = type === 'unstarted' ? type : isBackoff ? 'failed' : undefined;
  const released = await releaseClaim(claimed, run);
  if (released.status === 'settled') return answerDuplicate(claimed, released.row);
  if (released.status === 'fenced-out') return fencedOut(claimed);
  tell(claimed, type, error === undefined ? {} : { ...attemptOf(claim), error: toError(error) });
  if (released.status === 'released') return returned(visibleInMillis, cause);
  // Without the right to give claims back every failure would wait for its lease, and nobody would be told.
  failOnMisconfiguration(claimed, released.error);
  // The claim still stands, so the message cannot run before the lease has expired.
  const freeInMillis = untilFree(claimed, claim.row.leaseEndsAt ?? 0);
  return returned(visibleInMillis === undefined ? undefined : Math.max(visibleInMillis, freeInMillis), cause);
}

/** Milliseconds until another worker may take the claim. */
export function untilFree({ invocation }: Delivery, leaseEndsAt: number): number {
  return millisUntilFree(leaseEndsAt, invocation.settings.store.ambient.wallMillis());
}
