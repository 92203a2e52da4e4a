import type { ClaimRow } from '../../lib/core/words.ts';
import { isNamed } from '../../lib/foreign-errors/thrown.ts';
import { followUpFrom } from '../../lib/handle/follow-ups.ts';
import { keyHash } from '../../lib/message/key.ts';
import {
  beginsAnew,
  isReopening,
  type LetterFacts,
  type Nature,
  processOf,
  type Reading,
  type RowChange,
  type Work,
} from './facts.ts';
import { isProviderDown } from './world/outage.ts';

/** What the world knows, as nobody in it does. */
export class Facts {
  readonly works = new Map<string, Work>();
  /** Every message that was ever in a consumer's queue, by its id. */
  readonly letters = new Map<string, LetterFacts>();
  /** Parkings that were recorded, by park id. */
  readonly parkings = new Set<string>();
  /** The last of them by row key, also when the row is gone by now. */
  readonly parkingOf = new Map<string, string>();
  /** When a dead-letter queue took a message last, by what it is without a key. */
  readonly parkingsAccepted = new Map<string, number>();
  readonly followUpsAccepted = new Set<string>();
  /** Messages that were told to be duplicates of what is settled; whether that is so the answer shows. */
  readonly duplicates = new Set<string>();
  /** Messages that SQS moved to a dead-letter queue by itself, by what they are without a key. */
  readonly movedAway = new Set<string>();
  /** Bodies that are being read, or were when their process ended. */
  readonly readings = new Set<Reading>();
  /** Owners of claims under which the body was read, or whose handler passed over the message. */
  readonly tried = new Set<string>();
  /** Messages that need no more deliveries: acknowledged, or in a dead-letter queue. */
  readonly gone = new Set<string>();

  /** The work of a row key. What has no key is parked and never runs. */
  of(rowKey: string): Work {
    return this.works.get(rowKey) ?? this.add(rowKey, '', 'poison');
  }

  add(rowKey: string, scope: string, nature: Nature): Work {
    const known = this.works.get(rowKey);
    if (known !== undefined) return known;
    const work: Work = {
      rowKey,
      keyHash: keyHash(rowKey),
      scope,
      nature,
      row: undefined,
      runs: [],
      claims: [],
      outcome: undefined,
      followUps: [],
      era: 0,
      eraBefore: undefined,
      failedRuns: 0,
      givenBack: 0,
      isHeldBack: false,
      pastOutcomes: [],
      isWanted: false,
      effectKeys: new Map(),
      unrecordedBy: new Set(),
    };
    this.works.set(rowKey, work);
    return work;
  }

  /** Whether a claim's user code came to something though its handler never ran. */
  wasTried({ owner, messageId }: ClaimRow): boolean {
    const isOfIt = ({ claim, delivery }: Reading) => claim === undefined && delivery.messageId === messageId;
    return this.tried.has(owner) || [...this.readings].some(isOfIt);
  }

  /** Whether a dead-letter queue took this message since it came. */
  isParkedAway({ names, takenAtMillis }: LetterFacts): boolean {
    return (this.parkingsAccepted.get(names.unkeyed) ?? 0) >= takenAtMillis;
  }

  /** Whether the work can still be done and is not. */
  isOpen({ nature, outcome, pastOutcomes, followUps, unrecordedBy }: Work): boolean {
    if (nature !== 'good' || unrecordedBy.size > 0 || pastOutcomes.length > 0) return false;
    return outcome === undefined || !followUps.every((key) => this.followUpsAccepted.has(key));
  }

  /** Takes down what a write changed, once the laws have seen it. */
  record(change: RowChange): void {
    const { work, before, after } = change;
    const isNewClaim = before === undefined || after.fence !== before.fence;
    if (isNewClaim) this.#changedHands(change);
    else if (after.status === 'released' && before.status === 'leased') this.#givenBack(work, after);
    const claim = work.claims.findLast(({ owner }) => owner === after.owner);
    if (claim !== undefined && after.status === 'leased') claim.leaseEndsAt = after.leaseEndsAt ?? 0;
    if (work.outcome === undefined && (after.status === 'completed' || after.status === 'rejected')) {
      work.outcome = after;
      work.followUps = (after.followUps ?? []).map((text) => followUpFrom(text).key);
    }
    // A message whose follow-ups nobody takes goes to the dead-letter queue under its outcome's owner.
    const parkId = after.status === 'parked' ? after.parkId : after.followUps && after.owner;
    if (parkId !== undefined) {
      this.parkings.add(parkId);
      this.parkingOf.set(work.rowKey, parkId);
    }
    work.row = after;
  }

  #changedHands(change: RowChange): void {
    const { work, before, after } = change;
    const isAfresh = beginsAnew(change);
    const isReopened = isReopening(change);
    if (isAfresh) this.#forget(work);
    work.eraBefore = undefined;
    if (isAfresh || isReopened) {
      const { era, failedRuns, givenBack, isHeldBack } = work;
      if (isReopened) work.eraBefore = { era, failedRuns, givenBack, isHeldBack };
      work.era += 1;
      work.failedRuns = 0;
      work.givenBack = 0;
      work.isHeldBack = after.reason !== undefined;
    }
    if (isReopened) work.isWanted = true;
    if (after.status === 'released' && after.reason !== undefined) work.isHeldBack = true;
    if (after.status !== 'leased') return;
    work.claims.push({
      owner: after.owner,
      fence: after.fence,
      process: processOf(after.owner),
      era: work.era,
      counted: after.attempts > (isAfresh || isReopened ? 0 : (before?.attempts ?? 0)),
      isSuspect:
        !isAfresh &&
        before !== undefined &&
        before.attempts > 0 &&
        before.settledAt === undefined &&
        before.timedOutAt === undefined,
      isBroughtBack: isReopened,
      leaseEndsAt: after.leaseEndsAt ?? 0,
    });
  }

  /** The row is gone, and with it what it knew. */
  #forget(work: Work): void {
    if (work.outcome !== undefined) work.pastOutcomes.push(work.outcome);
    work.outcome = undefined;
    work.followUps = [];
    work.isWanted = false;
  }

  #givenBack(work: Work, after: ClaimRow): void {
    const run = work.runs.find(({ claim }) => claim?.owner === after.owner);
    const claim = work.claims.find(({ owner }) => owner === after.owner);
    const isKept = after.attempts === work.row?.attempts;
    const isUnrun = run === undefined && !(isKept && this.wasTried(after));
    // A last attempt that failed with its whole event is repeated alone.
    const isRepeated = !isUnrun && !isKept && after.failedWithEvent === true;
    if (isRepeated) work.failedRuns -= 1;
    const isGivenBack =
      isUnrun || isRepeated || isProviderDown(run?.error) || isNamed(run?.error, 'RetryLaterError');
    if (isUnrun && work.eraBefore !== undefined) Object.assign(work, work.eraBefore);
    else if (claim?.counted && isGivenBack) work.givenBack += 1;
    if (after.reason !== undefined) work.isHeldBack = true;
  }
}
