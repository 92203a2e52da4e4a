import {
  countedAttempts,
  dateUnknownEnds,
  noSteps,
  requestExpiry,
  type StepAttributes,
} from '../core/steps.ts';
import type { ClaimRow } from '../core/words.ts';
import type { Claim } from '../invocation/delivery.ts';
import type { Release } from '../store/port.ts';
import { type Decision, inheritsSteps, isBroughtBack, type Wish } from './decide.ts';

/** How long a claim holds and how long its row stays. */
export interface Terms {
  /** Epoch milliseconds. */
  readonly leaseEndsAt: number;
  /** Epoch seconds. */
  readonly expiresAt: number;
}

type Free = Extract<Decision, { status: 'free' }>;

/**
 * The row of a new claim. The fence goes on over everything that stood there. Attempts go on after a release
 * or a lapse and restart after expiry and redrive; the first claim's time, and with it the age of effect
 * keys, survives everything but expiry. A claim taken only to park runs nothing, so what the row tells of runs
 * stays as it was.
 */
export function claimRow(rowKey: string, free: Free, wish: Wish, terms: Terms): ClaimRow {
  const before = free.taking === 'expired' ? undefined : free.over;
  const { mark } = wish;
  const fingerprint = wish.fingerprint ?? before?.fingerprint;
  // Another message of its key has no say in what was asked for when that one was brought back.
  const isAsked = before === undefined || isBroughtBack(before, mark);
  const effects = latest(isAsked ? mark?.effects : undefined, before?.effects);
  const steps = carriedSteps(before, wish);
  const claimed = {
    claim: rowKey,
    status: 'leased',
    fence: (free.over?.fence ?? 0) + 1,
    owner: wish.owner,
    leaseEndsAt: terms.leaseEndsAt,
    expiresAt: wish.isRequest && steps ? requestExpiry(steps, terms.expiresAt) : terms.expiresAt,
    firstClaimedAt: firstClaimedAt(before, wish),
    messageId: wish.messageId,
    fingerprint,
    effects,
    ...steps,
  } as const;
  if (wish.purpose === 'park') return { attempts: 0, ...before, ...claimed };

  const isAfresh = free.taking !== 'continued';
  const redrive = latest(isAfresh ? mark?.redrive : undefined, before?.redrive);
  return {
    ...claimed,
    attempts: (isAfresh || before === undefined ? 0 : countedAttempts(before)) + 1,
    claimedAt: wish.nowMillis,
    redrive,
    parkId: before?.parkId,
    lastError: before?.lastError,
    outageSince: isAfresh ? undefined : before?.outageSince,
  };
}

/** Steps survive everything but the outcome, expiry and another payload. */
export function carriedSteps(before: ClaimRow | undefined, wish: Wish): StepAttributes | undefined {
  if (before?.steps === undefined) return undefined;
  if (!inheritsSteps(before, wish)) return noSteps;
  const { stepsVersion, stepsFingerprint } = before;
  const steps = dateUnknownEnds(before, wish.nowMillis);
  return { steps, stepsVersion, stepsFingerprint: wish.fingerprint ?? stepsFingerprint };
}

/**
 * Neither a generation of effect keys nor the time of a redrive goes back. Two messages of one key may both lie in
 * the dead-letter queue, one of them with the generation of an earlier redrive:
 *
 *   A comes back, new effects: 2 ── fails ── B comes back as it was parked: still 2, for A may have charged under it
 */
function latest(...times: readonly (number | undefined)[]): number | undefined {
  const known = times.filter((time) => time !== undefined);
  return known.length === 0 ? undefined : Math.max(...known);
}

/** What a mark says of it counts only where no row knows better: any sender may have written it. */
function firstClaimedAt(before: ClaimRow | undefined, wish: Wish): number {
  const { nowMillis, mark, triedSinceMillis = nowMillis } = wish;
  const known = Math.min(before?.firstClaimedAt ?? nowMillis, nowMillis);
  if (before !== undefined && mark !== undefined) return known;
  return Math.min(known, mark?.firstClaimedAt ?? nowMillis, triedSinceMillis);
}

/**
 * What gives a claim back under which no user code started: the row is again as it was found, under the new fence.
 * What it tells of the last run stays as known or unknown as it was, and a redrive may still open it. Only the age of
 * the work stays, which this message may have known better.
 */
export function asFound({ row, previous }: Claim): Release {
  const nothing = Object.fromEntries(Object.keys(row).map((name) => [name, undefined]));
  // A claim that was only taken to park, by a worker that is gone, is nothing to go back to.
  const found = previous?.status === 'leased' && previous.claimedAt === undefined ? undefined : previous;
  const { claim, fence, owner, leaseEndsAt, expiresAt, firstClaimedAt, ...changes } = {
    ...nothing,
    attempts: 0,
    ...found,
    // The lease is not restored, so the steps keep when it ended.
    ...(found?.steps && found.leaseEndsAt && { steps: dateUnknownEnds(found, found.leaseEndsAt) }),
  } as Partial<ClaimRow>;
  return { ...changes, status: found?.status === 'parked' ? 'parked' : 'released' };
}
