import { pause } from '../core/clock.ts';
import { setsOwnPolicy, waitsForLease } from '../core/queue-policy.ts';
import type { ClaimRow } from '../core/words.ts';
import type { Delivery } from '../invocation/delivery.ts';
import { receivesLeft } from '../settle/dead-letter.ts';
import { untilFree } from '../settle/give-back.ts';

/** A timer may ring a little before the wall clock has reached its time. */
const timerMarginMillis = 10;

/** Waits for the end of a lease where that saves the message a receive. Returns whether it has waited. */
export async function waitForLease(delivery: Delivery, { leaseEndsAt }: ClaimRow): Promise<boolean> {
  const { invocation, receives } = delivery;
  const { deadline, settings } = invocation;
  if (leaseEndsAt === undefined || receives === 1 || !deadline.known) return false;
  const left = await receivesLeft(delivery);
  if (left > 0 && !setsOwnPolicy(receives + left)) return false;
  const freeInMillis = untilFree(delivery, leaseEndsAt) + timerMarginMillis;
  const waits = waitsForLease({
    freeInMillis,
    receivesLeft: left,
    wholeMillis: deadline.wholeMillis,
    remainingMillis: deadline.remainingMillis(),
    startMillis: deadline.reserve.startMillis,
  });
  if (waits) await pause(settings.store.ambient, freeInMillis);
  return waits;
}
