import { asFound } from '../claim/claim-row.ts';
import { type ClaimRef, type ClaimRow, refOf } from '../core/words.ts';
import { lastErrorOf } from '../foreign-errors/error-summary.ts';
import { isNamed } from '../foreign-errors/thrown.ts';
import type { OpenAttempt } from '../handle/open-attempt.ts';
import { attemptOf, type Claimed, type EngineInvocation, type Work } from '../invocation/delivery.ts';
import { callLimit, expiryOf, persist, tell, type Unavailable } from '../invocation/invocation.ts';
import { expiryWithSteps } from '../steps/step-log.ts';
import { recordAfterDenial } from '../store/denial.ts';
import type { CallLimit, CommitLanding, Settlement } from '../store/port.ts';
import { isOwnSettle } from '../store/statements.ts';
import { sendFollowUps } from './send-follow-ups.ts';

/*
 * What consumer and receiver write to a claim's row after user code: its outcome, or that it is given back.
 */

/** How recording an outcome ended; the queue and HTTP each make their own answer of it. */
export type Recorded =
  | { readonly status: 'completed'; readonly settlement: Settlement; readonly unsent: Error | undefined }
  /** Out of order: recorded as a no-op, nothing of the transaction applied. */
  | { readonly status: 'rejected'; readonly reason: string }
  /** User code succeeded, nothing is pending and the table cannot be told: done all the same. */
  | { readonly status: 'unrecorded'; readonly settlement: Settlement }
  /** What was collected could not be committed: nothing happened. */
  | { readonly status: 'uncommitted'; readonly error: Error }
  /** A condition of the attempt's own writes did not hold, or one of their tables cannot be written to. */
  | { readonly status: 'failed'; readonly error: Error }
  /** No try can ever commit these writes. */
  | { readonly status: 'impossible'; readonly cause: Error }
  | { readonly status: 'fenced-out' };

/**
 * Records what user code returned, together with what it collected, and sends what it wants sent.
 *
 * @param result the text a row keeps of what was returned
 * @param rejected the same, where the outcome is `rejected`
 */
export async function recordOutcome(
  claimed: Claimed,
  attempt: OpenAttempt,
  result: string | undefined,
  rejected?: string,
): Promise<Recorded> {
  const { invocation, claim } = claimed;
  const { store } = invocation.settings;
  const writes = attempt.transaction.freeze();
  const followUps = attempt.followUps.freeze();
  const settlement: Settlement = { status: 'completed', result, followUps, ...settledNow(claimed) };
  tell(claimed, 'settling', attemptOf(claim));
  const landing = await persistOutcome(invocation, (limit) => store.settle(claim, settlement, writes, limit));
  switch (landing.status) {
    case 'landed': {
      const unsent = await sendRecordedFollowUps(claimed, claim, followUps);
      if (unsent === undefined) tell(claimed, 'completed', attemptOf(claim));
      return { status: 'completed', settlement, unsent };
    }
    case 'refused':
      return { status: 'fenced-out' };
    case 'impossible':
    case 'failed':
      return landing;
    case 'rejected': {
      const judgement = attempt.transaction.judge(landing.failures);
      return judgement.status === 'rejected'
        ? recordRejected(claimed, judgement.reason, rejected)
        : { status: 'failed', error: judgement.error };
    }
    case 'unavailable':
      if (writes.length + followUps.length > 0) return { status: 'uncommitted', error: landing.error };
      recordAfterDenial(store, claim, settlement);
      tell(claimed, 'outcome-unrecorded', { ...attemptOf(claim), error: landing.error });
      return { status: 'unrecorded', settlement };
    default:
      return landing satisfies never;
  }
}

/** Long enough for a thawed process to open a new connection. */
const lateWriteMillis = 2_000;

/**
 * Writes an outcome. A worker that was frozen finds its time used up before the table could answer, so it does not know
 * what is recorded. Its answer is late anyway, and it asks once more:
 *
 *   A writes ── frozen ── B takes over and settles ── A wakes: timed out ── A writes again: refused, so no alarm
 */
export async function persistOutcome(
  invocation: EngineInvocation,
  write: (limit: CallLimit) => Promise<CommitLanding>,
): Promise<CommitLanding | Unavailable> {
  const landing = await persist(invocation, write);
  if (landing.status !== 'unavailable' || !isNamed(landing.error, 'StoreUnavailableError')) return landing;
  const { deadline } = invocation;
  const isAnswerDue = deadline.known && deadline.remainingMillis() > 0;
  return isAnswerDue ? landing : write({ timeoutMillis: lateWriteMillis }).catch(() => landing);
}

/** When an outcome is recorded, and until when it is kept: mostly that is in the row since the claim. */
function settledNow(claimed: Claimed): Pick<Settlement, 'settledAt' | 'expiresAt' | 'endsSteps'> {
  const settledAt = claimed.invocation.settings.store.ambient.wallMillis();
  const expiresAt = expiryOf(claimed, settledAt);
  const { row, steps } = claimed.claim;
  const endsSteps = steps !== undefined || row.steps !== undefined;
  // A step may have moved the expiry.
  if (endsSteps) return { settledAt, expiresAt, endsSteps };
  return { settledAt, ...(expiresAt !== row.expiresAt && { expiresAt }) };
}

/** An event that came too late is a no-op that is remembered: nothing applied, never tried again. */
async function recordRejected(claimed: Claimed, reason: string, result?: string): Promise<Recorded> {
  const { invocation, claim } = claimed;
  const { store } = invocation.settings;
  const settlement: Settlement = { status: 'rejected', reason, result, ...settledNow(claimed) };
  const landing = await persist(invocation, (limit) => store.settle(claim, settlement, [], limit));
  if (landing.status === 'unavailable') return { status: 'uncommitted', error: landing.error };
  if (landing.status !== 'landed') return { status: 'fenced-out' };
  tell(claimed, 'rejected', { reason, ...attemptOf(claim) });
  return { status: 'rejected', reason };
}

/**
 * Sends the follow-ups a row records, from the first that is not out yet, and records how far it came.
 * The answer is why they are not all out: only without one may the work be called done.
 */
export async function sendRecordedFollowUps(
  work: Work,
  claim: ClaimRef,
  texts: readonly string[] = [],
  alreadySent = 0,
): Promise<Error | undefined> {
  if (texts.length === 0) return undefined;
  const { invocation } = work;
  const { fence } = claim;
  tell(work, 'sending', { fence });
  const { sent, all, error } = await sendFollowUps(invocation.sqs(), texts, alreadySent, {
    signal: invocation.signal,
    onSent: (index) => tell(work, 'follow-up-sent', { fence, reason: `${index + 1} of ${texts.length}` }),
  });
  if (sent > alreadySent || all) {
    await persist(invocation, (limit) => invocation.settings.store.markSent(claim, sent, all, limit));
  }
  if (all) return undefined;
  const reason = `follow-ups unsent: ${texts.length - sent} of ${texts.length}`;
  tell(work, 'failed', { reason, fence, ...(error !== undefined ? { error } : {}) });
  return error ?? new Error(reason);
}

/**
 * What a duplicate does for a settled row: sends the follow-ups that are not out, and keeps a row longer that is past
 * half its time, for the work can still come back. The answer is why the follow-ups are not all out.
 */
export async function tendSettled(work: Work, row: ClaimRow): Promise<Error | undefined> {
  const unsent = await sendRecordedFollowUps(work, refOf(row), row.followUps, row.followUpsSent);
  if (unsent !== undefined) return unsent;
  const { invocation, fifoGroup } = work;
  const { store, retentionMillis } = invocation.settings;
  const nowMillis = store.ambient.wallMillis();
  if (row.expiresAt * 1_000 - nowMillis < retentionMillis(fifoGroup !== undefined) / 2) {
    await store.extend(refOf(row), expiryOf(work, nowMillis), callLimit(invocation)).catch(() => {
      // The outcome stands and the next duplicate tries again.
    });
  }
  return undefined;
}

/** How giving a claim back ended. */
export type Released =
  | { readonly status: 'released' }
  /** A commit whose reply was lost had landed after all: the work is done, and this is its duplicate. */
  | { readonly status: 'settled'; readonly row: ClaimRow }
  | { readonly status: 'fenced-out' }
  /** The table cannot be told; the claim lapses. */
  | Unavailable;

/** How the run under a claim ended that did not settle it. */
export interface Unsettled {
  /** Whether it counts as an attempt. */
  readonly counts: boolean;
  readonly error?: unknown;
  /** What else the next attempt has to know. */
  readonly notes?: Pick<ClaimRow, 'outageSince' | 'failedWithEvent' | 'lastError'> | undefined;
}

/** Gives a claim back for another attempt. Without `run` no user code started, and the row is as it was found. */
export async function releaseClaim(claimed: Claimed, run?: Unsettled): Promise<Released> {
  const { invocation, claim } = claimed;
  const { store } = invocation.settings;
  const settledAt = store.ambient.wallMillis();
  const { attempts } = claim.row;
  const changes =
    run === undefined
      ? asFound(claim)
      : run.counts
        ? { attempts, ...lastErrorOf(run.error), settledAt }
        : { attempts: attempts - 1, settledAt };
  const release = {
    ...changes,
    ...run?.notes,
    ...claim.steps,
    expiresAt: expiryWithSteps(claimed, settledAt),
  };
  const landing = await persist(invocation, (limit) => store.release(claim, release, limit));
  if (landing.status === 'landed') return { status: 'released' };
  if (landing.status === 'unavailable') return landing;
  return landing.row !== undefined && isOwnSettle(claim, landing.row)
    ? { status: 'settled', row: landing.row }
    : { status: 'fenced-out' };
}
