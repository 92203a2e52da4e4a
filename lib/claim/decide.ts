import { leaseIsOver, rowIsExpired, skewMillis } from '../core/lease.ts';
import { countedAttempts, hasStepForPerson } from '../core/steps.ts';
import { type ClaimRow, letGoReason } from '../core/words.ts';
import { type Fingerprinted, isOtherPayload } from '../message/fingerprint.ts';
import type { RedriveMark } from '../message/once-attribute.ts';

/**
 * Why a claim is asked for. `run`: user code runs beside others. `run-alone`: nothing else runs in this
 * process, or the receives do not allow that, so a row whose last attempt's end is unknown may be taken.
 * `park`: nothing will run.
 */
export type Purpose = 'run' | 'run-alone' | 'park';

/** What the rule needs to know of the message and of the moment. */
export interface Wish extends Fingerprinted {
  readonly purpose: Purpose;
  readonly nowMillis: number;
  readonly owner: string;
  readonly messageId: string;
  /** When the message was sent, or sent back from the dead-letter queue. */
  readonly sentAtMillis?: number;
  /** A request never comes twice under one id, so its id says nothing of its payload. */
  readonly isRequest?: true;
  readonly mark: RedriveMark | undefined;
  /** Then it mostly has a row, which is looked at before anything is written. */
  readonly receivedBefore?: boolean;
  readonly maxAttempts: number;
  /** Reads how many more deliveries the queue's own policy allows, if that decides; see `attempts.ts`. */
  readonly retriesLeft?: () => Promise<number | undefined>;
  /** Under `with-commit`: receives count as attempts, and they have reached `maxAttempts`. */
  readonly isOutOfReceives?: boolean;
  /** A crash in the first attempt never uses up the attempts: a neighbour may have caused it. */
  readonly forgivesFirstCrash?: boolean;
  /** What to do after an attempt whose end is unknown, unless a person brought the message back. */
  readonly abandoned: 'run' | 'park';
  /** Older than the row lives, and received before: an absent row does not mean it never ran. */
  readonly outlivedItsRow: boolean;
  /** When a row of its own may have gone, epoch milliseconds: one that began later may be another message's. */
  readonly ownRowGoneAtMillis?: number;
  /** Where work is tried before it is claimed, under `with-commit`: since when, epoch milliseconds. */
  readonly triedSinceMillis?: number;
}

/** How a free row is taken: what of it goes on and what starts afresh. */
export type Taking = 'absent' | 'expired' | 'reopened' | 'continued';

export type Decision =
  | { readonly status: 'free'; readonly taking: Taking; readonly over: ClaimRow | undefined }
  | { readonly status: 'in-flight'; readonly row: ClaimRow }
  /** The last attempt may have killed its worker: the next one may only run alone in its process. */
  | { readonly status: 'only-alone'; readonly row: ClaimRow }
  /** The last attempt's end is unknown, and a person is to look at it: to be parked without running. */
  | { readonly status: 'abandoned'; readonly row: ClaimRow }
  /** A step that must not repeat has no recorded end, no `reconcile` and no answer: to be parked without running. */
  | { readonly status: 'step-unknown'; readonly row: ClaimRow }
  /** Attempts are used up, or a person let go of it: to be parked without running. */
  | { readonly status: 'exhausted'; readonly row: ClaimRow }
  | { readonly status: 'duplicate'; readonly row: ClaimRow }
  /** This very message was parked before. */
  | { readonly status: 'parked'; readonly row: ClaimRow }
  /** Another message of the key was parked for a person to decide: this one is parked beside it. */
  | { readonly status: 'waits-for-person'; readonly row: ClaimRow }
  | { readonly status: 'key-reused' }
  | { readonly status: 'beyond-retention' };

/**
 * The whole rule: what the row that stands in the table means for a message that wants to run. Pure; the
 * write that follows lands only on the row as it was seen.
 *
 *   absent ──▶ free            leased, lease running ──▶ in flight     completed, rejected ──▶ duplicate
 *   expired ─▶ free, afresh    leased, lease over ─────▶ free          parked ──▶ see `whenParked`
 *   released ▶ free            attempts used up ───────▶ exhausted
 *
 * Whatever is free runs alone when the last attempt may have killed its worker.
 */
export function decide(row: ClaimRow | undefined, wish: Wish): Decision {
  if (row === undefined) return absent(undefined, wish);
  const leaseRuns = row.status === 'leased' && row.leaseEndsAt !== undefined && !leaseOver(row, wish);
  if (rowIsExpired(row.expiresAt, wish.nowMillis) && !leaseRuns) return absent(row, wish);
  if (!isItself(row, wish) && isOtherPayload(row.fingerprint, wish)) {
    return { status: 'key-reused' };
  }
  switch (row.status) {
    case 'completed':
    case 'rejected':
      return { status: 'duplicate', row };
    case 'parked':
      return whenParked(row, wish);
    case 'leased':
      if (!leaseOver(row, wish)) return { status: 'in-flight', row };
      // Taken only to park, by a worker that is gone: it vouches for nothing.
      if (row.attempts === 0 && wish.outlivedItsRow && wish.purpose !== 'park')
        return { status: 'beyond-retention' };
      return freed(row, wish);
    case 'released':
      return freed(row, wish);
    default:
      return row.status satisfies never;
  }
}

function absent(over: ClaimRow | undefined, wish: Wish): Decision {
  if (wish.outlivedItsRow && wish.purpose !== 'park') return { status: 'beyond-retention' };
  return { status: 'free', taking: over === undefined ? 'absent' : 'expired', over };
}

/**
 * A parked row is reopened by the message that comes back from that parking. Without a mark that says so another
 * message id is enough, for a redrive always gives one, if it was sent since; only what waits for a person to decide is
 * not opened by the next message of its key. The same id is a late redelivery of the message that was parked.
 *
 *   A and B come back together ── A fails, parked again ── B was sent before that: parked beside it, or each would
 *   open what the other closed
 */
function whenParked(row: ClaimRow, wish: Wish): Decision {
  if (!isBroughtBack(row, wish.mark)) {
    if (row.messageId === wish.messageId) return { status: 'parked', row };
    const wasSentBefore = (wish.sentAtMillis ?? wish.nowMillis) + skewMillis < (row.parkedAt ?? 0);
    if (wasSentBefore || waitsForPerson(row, wish)) return { status: 'waits-for-person', row };
  }
  return hasUnknownStep(row, wish) ? { status: 'step-unknown', row } : taken('reopened', row, wish);
}

/** Nobody knows whether the work was done: running it once more is for a person to decide. */
function waitsForPerson(row: ClaimRow, wish: Wish): boolean {
  if (row.reason === 'abandoned' || row.reason === 'step-unknown' || row.reason === 'effect-key-expired')
    return true;
  return wish.abandoned === 'park' && endIsUnknown(row);
}

/** Nobody holds the row any more, whether it was given back or its lease is over. */
function freed(row: ClaimRow, wish: Wish): Decision {
  if (wish.purpose !== 'park' && wish.outlivedItsRow && isBlank(row)) return { status: 'beyond-retention' };
  if (hasUnknownStep(row, wish)) return { status: 'step-unknown', row };
  if (isBroughtBack(row, wish.mark)) return taken('reopened', row, wish);
  if (wish.purpose !== 'park') {
    if (isExhausted(row, wish) || row.reason === letGoReason) return { status: 'exhausted', row };
    if (isLaterOnes(row, wish)) return { status: 'beyond-retention' };
  }
  return taken('continued', row, wish);
}

/** How many attempts the row may count. An outage uses receives, so after one they say nothing about attempts. */
export function attemptLimit(row: Pick<ClaimRow, 'outageSince'>, wish: Wish): number {
  return wish.isOutOfReceives && row.outageSince === undefined ? 1 : wish.maxAttempts;
}

function isExhausted(row: ClaimRow, wish: Wish): boolean {
  const isFirstCrash = row.attempts === 1 && row.reason === undefined && mayHaveKilled(row);
  return countedAttempts(row) >= attemptLimit(row, wish) && !(isFirstCrash && wish.forgivesFirstCrash);
}

function hasUnknownStep(row: ClaimRow, wish: Wish): boolean {
  return wish.purpose !== 'park' && hasStepForPerson(row) && inheritsSteps(row, wish);
}

/**
 * Whether the row's steps were done for this message. A row without a fingerprint, as `claims release` leaves it, takes
 * any payload, and another payload starts without steps. A corrected dead letter is known by the time of its first claim.
 */
export function inheritsSteps(row: ClaimRow, wish: Wish): boolean {
  if (row.fingerprint !== undefined || isItself(row, wish)) return true;
  return wish.mark?.firstClaimedAt === row.firstClaimedAt || !isOtherPayload(row.stepsFingerprint, wish);
}

function taken(taking: Taking, row: ClaimRow, wish: Wish): Decision {
  if (wish.purpose !== 'park' && endIsUnknown(row)) {
    if (wish.abandoned === 'park' && !isBroughtBack(row, wish.mark)) return { status: 'abandoned', row };
    if (wish.purpose === 'run' && mayHaveKilled(row)) return { status: 'only-alone', row };
  }
  return { status: 'free', taking, over: row };
}

/**
 * Whether the row tells how its last run ended. A claim taken only to park, and one given back before user code
 * started, leave this as they found it:
 *
 *   A claims, is killed ── B claims: no time left, given back ── C: runs alone, for it may be A's killer
 */
export function endIsUnknown(row: ClaimRow): boolean {
  return row.attempts > 0 && row.settledAt === undefined;
}

/** Whether the last attempt may have killed its worker. One that lived to say that the time was up it did not kill. */
export function mayHaveKilled(row: ClaimRow): boolean {
  return endIsUnknown(row) && row.timedOutAt === undefined;
}

/**
 * Whether a person brought the message back to this row. A mark counts on the parking it names. On any other row it
 * counts once: a second copy of the same redrive goes on where the first one is.
 */
export function isBroughtBack(row: ClaimRow, mark: RedriveMark | undefined): boolean {
  if (mark === undefined) return false;
  if (row.status === 'parked') return namesParking(row, mark);
  return mark.redrive !== undefined && mark.redrive > (row.redrive ?? 0);
}

function namesParking(row: ClaimRow, mark: RedriveMark | undefined): boolean {
  return mark?.parkId !== undefined && mark.parkId === row.parkId;
}

/**
 * Whether this is the row's own message, whatever a new release makes of its body: a retry of it is never taken for
 * another payload under its key.
 */
function isItself(row: ClaimRow, wish: Wish): boolean {
  return (!wish.isRequest && row.messageId === wish.messageId) || namesParking(row, wish.mark);
}

/**
 * A key may be used again once its row is gone. The row of that later message vouches for nothing an earlier one
 * of the key did:
 *
 *   A done ── its row goes ── B, same key: a new row ── a late copy of A: nobody knows any more that A was done
 */
function isLaterOnes(row: ClaimRow, wish: Wish): boolean {
  const { outlivedItsRow, ownRowGoneAtMillis = Number.POSITIVE_INFINITY, mark } = wish;
  const openedIt = mark?.redrive !== undefined && mark.redrive === row.redrive;
  return outlivedItsRow && row.firstClaimedAt > ownRowGoneAtMillis && !isItself(row, wish) && !openedIt;
}

/**
 * Whether a row knows of no message. It was given back as it was found, and nothing was there, so like a missing row it
 * vouches for nothing:
 *
 *   A done ── its row goes ── A again, to be parked: a new row, given back when the table is slow ── A once more
 */
function isBlank({ messageId }: ClaimRow): boolean {
  return messageId === undefined;
}

function leaseOver(row: ClaimRow, wish: Wish): boolean {
  return leaseIsOver(row.leaseEndsAt, wish.nowMillis);
}
