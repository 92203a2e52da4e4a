import { isCutOff } from '../foreign-errors/causes.ts';
import { isNamed, toError, wantedBackAfterSeconds } from '../foreign-errors/thrown.ts';
import type { OpenAttempt } from '../handle/open-attempt.ts';
import { acknowledged, type Claimed, type Ending, type ReadDelivery } from '../invocation/delivery.ts';
import { explainFailure, millisUntilReconcile } from './after-steps.ts';
import { isLastDelivery, oweFollowUps } from './dead-letter.ts';
import { failOnMisconfiguration, fencedOut, giveBack } from './give-back.ts';
import { parkMessage, parkReasonOf } from './park.ts';
import { mustPauseGroup, pauseGroup } from './pause-group.ts';
import { recordOutcome } from './record.ts';
import { outcomeOf } from './result.ts';
import { waitMillis } from './visibility.ts';
import { isOutage, waitForOutage } from './wait-for-outage.ts';

/**
 * Settles an attempt whose user code returned: stores the outcome, and returns how the delivery ends.
 *
 * @param result the return value as the row stores it
 */
export async function settleAttempt(
  claimed: Claimed<ReadDelivery>,
  attempt: OpenAttempt,
  result: string | undefined,
): Promise<Ending> {
  const recorded = await recordOutcome(claimed, attempt, result);
  switch (recorded.status) {
    case 'completed':
      return recorded.unsent === undefined
        ? acknowledged(() => outcomeOf(recorded.settlement))
        : oweFollowUps(claimed, { ...claimed.claim.row, status: 'completed' }, recorded.unsent);
    case 'unrecorded':
      // Running it again would do the work twice, so the message is acknowledged and the claim stays.
      return acknowledged(() => outcomeOf(recorded.settlement), true);
    case 'rejected':
      return acknowledged(() => ({ status: 'rejected', reason: recorded.reason }));
    case 'failed':
      return retryOrPark(claimed, recorded.error);
    case 'uncommitted':
      if (!isNamed(recorded.error, 'ConfigurationError')) return retryOrPark(claimed, recorded.error);
      // The deployment is at fault, not the message: the attempt does not count.
      failOnMisconfiguration(claimed, recorded.error);
      return giveBack(claimed, 'failed', { counts: false, error: recorded.error });
    case 'impossible':
      return parkMessage(claimed, 'transaction-impossible', recorded.cause);
    case 'fenced-out':
      return fencedOut(claimed);
    default:
      return recorded satisfies never;
  }
}

/**
 * Whose fault a failure is. `event`: a whole-event handler threw or ran out of time. `shared-event`: the same, and it had
 * other messages too.
 */
export type Blame = 'message' | 'event' | 'shared-event';

/** Settles an attempt whose user code threw. */
export async function failAttempt(
  claimed: Claimed<ReadDelivery>,
  attempt: OpenAttempt,
  thrown: unknown,
  blame?: Blame,
): Promise<Ending> {
  const ending = await endFailure(claimed, attempt, thrown, blame);
  if (ending.status !== 'returned' || ending.visibleInMillis === undefined) return ending;
  return {
    ...ending,
    visibleInMillis: Math.max(ending.visibleInMillis, millisUntilReconcile(claimed, attempt)),
  };
}

async function endFailure(
  claimed: Claimed<ReadDelivery>,
  attempt: OpenAttempt,
  thrown: unknown,
  blame: Blame | undefined,
): Promise<Ending> {
  const { invocation, receives } = claimed;
  const { signal } = attempt.face;
  const { kind, error } = explainFailure(attempt, thrown);
  const mustNotRepeat = invocation.settings.abandoned === 'park' && claimed.key !== undefined;
  if (mustNotRepeat && parkReasonOf(error) === undefined && hasUnknownEnd(thrown, signal))
    return parkMessage(claimed, 'abandoned', toError(thrown));
  if (kind === 'no-table') {
    if (await isLastDelivery(claimed)) return parkMessage(claimed, 'last-delivery', error);
    return giveBack(claimed, 'store-unavailable', { counts: false, error }, waitMillis(invocation, receives));
  }
  if (isOutage(claimed, error, signal)) return waitForOutage(claimed, error);
  return retryOrPark(claimed, error, blame);
}

/** Whether the handler stopped waiting for a call that its provider may have carried out. */
export function hasUnknownEnd(thrown: unknown, signal: AbortSignal): boolean {
  if (parkReasonOf(thrown) !== undefined) return false;
  // No provider was called: the time ran out before the handler, or the claim table did not answer before a step.
  if (isNamed(thrown, 'StillReadingError') || isNamed(thrown, 'StoreUnavailableError')) return false;
  // Some clients report an abort with an error of their own that has no cause.
  return isCutOff(thrown) || (signal.aborted && wantedBackAfterSeconds(thrown) === undefined);
}

/** Returns a failed message to its queue, or parks it when no further attempt can help or is allowed. */
async function retryOrPark(
  claimed: Claimed<ReadDelivery>,
  thrown: unknown,
  blame: Blame = 'message',
): Promise<Ending> {
  const { isLast, row } = claimed.claim;
  const error = toError(thrown);
  const afterSeconds = wantedBackAfterSeconds(thrown);
  // A last retry that may have failed for another message is repeated, with the handler to itself.
  const isRepeatedAlone =
    blame === 'shared-event' && isLast && row.attempts > 1 && !(await isLastDelivery(claimed));
  const counts = afterSeconds === undefined && !isRepeatedAlone;

  const reason = parkReasonOf(thrown);
  if (reason !== undefined) return parkMessage(claimed, reason, error);
  if (blame === 'shared-event' && (await mustPauseGroup(claimed, 'last-delivery', true)))
    return pauseGroup(claimed, error);
  if (counts && isLast) return parkMessage(claimed, 'attempts-exhausted', error);
  if (await isLastDelivery(claimed)) return parkMessage(claimed, 'last-delivery', error);
  if (afterSeconds !== undefined) {
    // The time that the handler asks for is no part of an earlier outage.
    const notes = row.outageSince === undefined ? undefined : { outageSince: undefined };
    return giveBack(claimed, 'deferred', { counts, error, notes }, afterSeconds * 1_000);
  }
  const notes = blame === 'message' ? undefined : { failedWithEvent: true };
  return giveBack(claimed, 'failed', { counts, error, notes });
}
