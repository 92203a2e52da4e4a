import { stepUnknownError, unfinishedSteps } from '../core/steps.ts';
import type { ParkReason } from '../core/words.ts';
import { lastErrorOf } from '../foreign-errors/error-summary.ts';
import type { Claim } from '../invocation/delivery.ts';

/** Whoever reads one of these reasons would not look for work that may be done. */
const hidingReasons: readonly ParkReason[] = ['attempts-exhausted', 'last-delivery', 'outage', 'poison'];

/** The error with which a message is parked as `step-unknown` instead, if one of its steps was not reconciled. */
export function unreconciledError(claim: Claim, reason: ParkReason, error: unknown): Error | undefined {
  const names = unfinishedSteps(claim.steps ?? claim.row);
  if (names.length === 0 || !hidingReasons.includes(reason)) return undefined;
  const { lastError = 'none' } = lastErrorOf(error);
  return stepUnknownError(
    names,
    error,
    `Or redrive it to call reconcile. Last error (${reason}): ${lastError}`,
  );
}
