import { unfinishedSteps } from '../../../lib/core/steps.ts';
import type { ClaimRow } from '../../../lib/core/words.ts';
import { isNamed } from '../../../lib/foreign-errors/thrown.ts';
import type { Work } from '../facts.ts';
import { usualReceives } from '../plan.ts';
import { startMillis } from '../world/agenda.ts';
import { isProviderDown } from '../world/outage.ts';
import { shortRetentionSeconds } from '../world/service.ts';
import type { World } from '../world/world.ts';
import type { LawIn } from './law.ts';

/** L9: poison is parked, and nothing else. L2: a parking is recorded before it is sent. */
export const onlyPoisonIsParked: LawIn = (world, accuse) => ({
  rowChanged({ work, before, after }) {
    if (before?.status !== 'leased' || after.owner !== before.owner) return;
    if (after.status !== 'parked' && after.status !== 'released') return;
    const runs = work.runs.filter(({ claim }) => claim?.owner === after.owner);
    if (runs.some(({ end, process }) => end === 'running' && process.isAlive)) {
      accuse('L9', `it is ${after.status} while it runs`);
    }
    if (runs.some(({ end, collected }) => end === 'returned' && !collected)) {
      accuse('L4', `it is ${after.status} although its handler succeeded`);
    }
    // Given back unrun, a parked row is as it was found.
    if (after.status !== 'parked' || world.facts.parkings.has(after.parkId ?? '')) return;
    const why = objectionTo(world, work, after);
    if (why !== undefined) accuse('L9', `it is parked as ${after.reason}, and ${why}`);
  },
  movedAway({ id, takenAtMillis }) {
    const { plan } = world;
    const healsAtMillis = startMillis + plan.safetySeconds * 1_000;
    if (plan.maxReceiveCount >= usualReceives && takenAtMillis >= healsAtMillis)
      accuse('L9', `SQS gave ${id} up where nothing went wrong but its own work`);
  },
  parkingSent(_process, parkId) {
    if (parkId === undefined || !world.facts.parkings.has(parkId)) {
      accuse('L2', 'a message is sent to the dead-letter queue whose parking is not recorded');
    }
  },
});

function objectionTo({ plan, facts, queues }: World, work: Work, row: ClaimRow): string | undefined {
  const counted = work.claims.filter((claim) => claim.counted && claim.era === work.era).length;
  const tried = counted + work.runs.length;
  const isOfBefore = work.claims.some((claim) => claim.counted && claim.era < work.era);
  // What could not be parked keeps its reason, and whichever message of the key comes next is parked for it.
  if (work.isHeldBack) return undefined;
  switch (row.reason) {
    case 'unparseable':
    case 'key-reused':
      return work.runs.length > 0 ? 'a handler could read it' : undefined;
    case 'poison':
      return work.runs.some(({ error }) => isNamed(error, 'PoisonMessageError'))
        ? undefined
        : 'no handler said so';
    case 'attempts-exhausted':
      if (tried === 0 && !isOfBefore) return 'it was never tried';
      // Its row's time was up between the decision and the parking.
      if (row.attempts === 0 && isOfBefore) return undefined;
      if (plan.claim === 'with-commit' || counted - work.givenBack >= plan.maxAttempts) return undefined;
      return `it was tried ${counted - work.givenBack} times`;
    case 'beyond-retention': {
      const letter = facts.letters.get(row.messageId ?? '');
      const delivered = queues.flatMap(({ letters }) => letters).find(({ id }) => id === row.messageId);
      if (delivered?.receives === 1 && letter?.isBroughtBack === false && !letter.isForged)
        return 'it only waited';
      const age = (row.parkedAt ?? 0) - (letter?.oldestMillis ?? 0);
      return age > (shortRetentionSeconds - 3) * 1_000 ? undefined : `it is ${age} ms old`;
    }
    case 'step-unknown':
      // Or its row's time was up between the decision and the parking.
      return unfinishedSteps(row).length > 0 || row.attempts === 0 ? undefined : 'every step has its end';
    case 'outage':
      return work.runs.some(({ error }) => isProviderDown(error)) ? undefined : 'no provider was down';
    case 'let-go':
      return 'nobody let go of it';
    case 'last-delivery':
      return work.runs.some(({ end }) => end === 'threw' || end === 'returned') || facts.wasTried(row)
        ? undefined
        : 'it never failed';
    case 'abandoned':
      return tried > 0 || isOfBefore ? undefined : 'it was never tried';
    default:
      return 'that cannot be';
  }
}
