import type { Landing, ParkReason } from '../core/words.ts';
import { lastErrorOf } from '../foreign-errors/error-summary.ts';
import { isNamed } from '../foreign-errors/thrown.ts';
import { attemptOf, type Claimed, type Ending, type ReadDelivery } from '../invocation/delivery.ts';
import { expiryOf, persist, tell, type Unavailable } from '../invocation/invocation.ts';
import { unreconciledError } from '../steps/step-parking.ts';
import type { Parking } from '../store/port.ts';
import { isOwnSettle } from '../store/statements.ts';
import { deadLetterQueueOf, hold, isHeld, parkFailed, sendParked } from './dead-letter.ts';
import { answerDuplicate } from './duplicate.ts';
import { failOnMisconfiguration, fencedOut } from './give-back.ts';
import { mustPauseGroup, pauseGroup } from './pause-group.ts';

/** Errors after which no other attempt can help, by their names. */
const finalErrors: Readonly<Record<string, ParkReason>> = {
  PoisonMessageError: 'poison',
  UnparseableError: 'unparseable',
  NoKeyError: 'no-key',
  StepUnknownError: 'step-unknown',
  StepUsageError: 'poison',
  EffectKeyExpiredError: 'effect-key-expired',
  InboxKeyReusedError: 'key-reused',
  InboxExpiredError: 'beyond-retention',
};

/** The reason for which an error parks its message at once, or `undefined` if it may be retried. */
export function parkReasonOf(thrown: unknown): ParkReason | undefined {
  // Rate limiters use the same name for what passes by itself. Ours is a TypeError.
  if (isNamed(thrown, 'LimitExceededError') && isNamed(thrown, 'TypeError')) return 'limit-exceeded';
  return Object.entries(finalErrors).find(([name]) => isNamed(thrown, name))?.[1];
}

/**
 * Parks a message: recorded first, then sent, then marked as sent, then acknowledged. A crash between two of
 * these leaves a row that says how far it came, and the redelivery goes on from there.
 */
export async function parkMessage(
  claimed: Claimed<ReadDelivery>,
  reason: ParkReason,
  error: unknown,
): Promise<Ending> {
  if (await mustPauseGroup(claimed, reason)) return pauseGroup(claimed, error);
  const { claim, invocation } = claimed;
  const unreconciled = unreconciledError(claim, reason, error);
  if (unreconciled !== undefined) return parkMessage(claimed, 'step-unknown', unreconciled);
  const { store, maxAttempts } = invocation.settings;
  const nowMillis = store.ambient.wallMillis();
  // Without `settledAt` the row says that the end of the run is unknown.
  const endOfRun = reason === 'abandoned' ? { timedOutAt: nowMillis } : { settledAt: nowMillis };
  const changes = {
    reason,
    ...lastErrorOf(error),
    ...claim.steps,
    // A claim that was taken only to park tells nothing new of the last run.
    ...(claim.isRun && endOfRun),
    expiresAt: expiryOf(claimed, nowMillis),
  };
  const isBeingHeld = await isHeld(claimed, claim.previous?.reason);
  if (!isBeingHeld) tell(claimed, 'parking', { reason, ...attemptOf(claim) });
  if (isBeingHeld || (await deadLetterQueueOf(claimed)) === undefined) {
    // The message stays in its queue with no attempts left, so later deliveries do not run it.
    const attempts = Math.max(claim.row.attempts, maxAttempts);
    const landing = await persist(invocation, (limit) =>
      store.release(claim, { ...changes, attempts }, limit),
    );
    if (landing.status !== 'landed') return endUnparked(claimed, reason, landing);
    return isBeingHeld
      ? hold(claimed, claim.row, reason, error)
      : parkFailed(claimed, `${reason}: no dead-letter queue is known`, error);
  }
  const parking: Parking = { ...changes, parkId: store.ambient.randomId(), parkedAt: nowMillis };
  const landing = await persist(invocation, (limit) => store.park(claim, parking, limit));
  return landing.status === 'landed'
    ? sendParked(claimed, { ...claim.row, ...parking }, error)
    : endUnparked(claimed, reason, landing);
}

/**
 * The ending of a message whose parking could not be recorded.
 *
 * - Refused: another attempt has the claim. Or a commit of this attempt succeeded and only its reply was lost: then the
 *   work is done, and the message is a duplicate.
 * - The table is unavailable: the message returns to its queue.
 */
function endUnparked(
  claimed: Claimed<ReadDelivery>,
  reason: ParkReason,
  landing: Exclude<Landing, { status: 'landed' }> | Unavailable,
): Ending | Promise<Ending> {
  if (landing.status === 'refused') {
    return landing.row !== undefined && isOwnSettle(claimed.claim, landing.row)
      ? answerDuplicate(claimed, landing.row)
      : fencedOut(claimed);
  }
  failOnMisconfiguration(claimed, landing.error);
  return parkFailed(claimed, reason, landing.error);
}
