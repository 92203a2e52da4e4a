import { skewMillis } from '../../../lib/core/lease.ts';
import { type ClaimRow, letGoReason } from '../../../lib/core/words.ts';
import { beginsAnew, changedHandsAt, isExpired, isReopening, processOf, type RowChange } from '../facts.ts';
import type { Accuse, LawIn } from './law.ts';

const settled: readonly ClaimRow['status'][] = ['completed', 'rejected', 'parked'];

const reasonsForPeople: readonly string[] = ['abandoned', 'step-unknown', 'effect-key-expired'];

/** L1, L2, L4, L8 and L10 as far as a row shows them: who may change it, from what, to what. */
export const rowsChangeByTheRules: LawIn = ({ facts }, accuse) => ({
  rowChanged(change) {
    const { before, after, writer } = change;
    if (before === undefined) {
      if (after.fence !== 1) accuse('L2', `a new row begins with fence ${after.fence}`);
      return;
    }
    if (after.firstClaimedAt > before.firstClaimedAt && !beginsAnew(change)) {
      accuse('L10', 'the time of the first claim was lost');
    }
    const waits = before.status === 'parked' && reasonsForPeople.includes(before.reason ?? '');
    if (
      waits &&
      after.status === 'leased' &&
      isReopening(change) &&
      facts.letters.get(after.messageId ?? '')?.isBroughtBack === false
    ) {
      accuse('L10', 'what waits for a person was run by another message of its key');
    }
    if (after.fence !== before.fence) changedHands(change, before, accuse);
    else if (after.owner !== before.owner) accuse('L2', 'the owner changed and the fence did not');
    else changedByHolder(before, after, writer, accuse);
  },
});

function changedHands(change: RowChange, before: ClaimRow, accuse: Accuse): void {
  const { after } = change;
  const atMillis = changedHandsAt(change);
  if (after.fence !== before.fence + 1) accuse('L2', `the fence went from ${before.fence} to ${after.fence}`);
  if (after.owner === before.owner) accuse('L2', 'the fence rose and the owner did not change');
  const isByPerson = after.status === 'released';
  const leaseRuns = before.status === 'leased' && !((before.leaseEndsAt ?? 0) + skewMillis <= atMillis);
  if (leaseRuns && !isByPerson) {
    accuse('L8', `a lease until ${before.leaseEndsAt} was taken over at ${atMillis}`);
  }
  if (isExpired(before, atMillis)) return;
  goesOn(change, before, accuse);
  if (before.status === 'completed' || before.status === 'rejected') {
    accuse('L4', `a row that was ${before.status} is claimed again`);
  }
  if (!isByPerson && before.status === 'parked' && after.messageId === before.messageId) {
    accuse('L10', 'a parked message was claimed again without having been brought back');
  }
}

/** What a row knows of earlier attempts goes on through every change of hands, until its time is up. */
function goesOn(change: RowChange, before: ClaimRow, accuse: Accuse): void {
  const { after } = change;
  const isAfresh = isReopening(change);
  const attempts = isAfresh ? 0 : before.attempts;
  if (after.attempts !== attempts && after.attempts !== attempts + 1) {
    accuse('L9', `attempts went from ${before.attempts} to ${after.attempts}`);
  }
  if (after.status === 'leased' && after.attempts > before.attempts && after.settledAt !== undefined) {
    accuse('L9', 'a new attempt has the end of an earlier one, which would hide its crash');
  }
  if (before.reason === letGoReason && after.attempts > attempts && !isAfresh) {
    accuse('L9', 'work that a person let go of is tried again');
  }
  if ((after.effects ?? 0) < (before.effects ?? 0))
    accuse('L10', 'effects that were new have old keys again');
  if ((after.redrive ?? 0) < (before.redrive ?? 0)) accuse('L10', 'an old redrive counts again');
}

function changedByHolder(before: ClaimRow, after: ClaimRow, writer: string, accuse: Accuse): void {
  if (before.status === 'released') accuse('L2', 'a claim that was given back was written by its old holder');
  if (before.status === 'leased') {
    if (processOf(before.owner) !== writer) accuse('L2', `${writer} wrote to the claim of ${before.owner}`);
    if (after.status === 'leased' && !((after.leaseEndsAt ?? 0) >= (before.leaseEndsAt ?? 0))) {
      accuse('L8', `the lease went back from ${before.leaseEndsAt} to ${after.leaseEndsAt}`);
    }
    return;
  }
  if (settled.includes(before.status) && after.status !== before.status) {
    accuse('L4', `a row that was ${before.status} became ${after.status}`);
  }
  if (before.parkSent && !after.parkSent) accuse('L9', 'a parking that was sent is to be sent again');
  if (after.expiresAt < before.expiresAt) accuse('L11', 'a settled row is kept shorter than before');
  if (before.result !== after.result) accuse('L4', 'a recorded result changed');
  if (before.followUps === undefined && (after.followUps ?? after.followUpsSent) !== undefined) {
    accuse('L13', 'follow-ups that are all out are recorded again');
  }
  if ((after.followUpsSent ?? Number.POSITIVE_INFINITY) < (before.followUpsSent ?? 0)) {
    accuse('L13', 'follow-ups that were out are to be sent again');
  }
}
