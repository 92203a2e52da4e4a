// The provider of the step that must not repeat: how its calls fail, and what its lookup shows.
import type { StepOptions } from '../../../lib/api/step.ts';
import type { Run } from '../facts.ts';
import type { World } from './world.ts';

class NoVan extends Error {}

const errorWith = (members: object): Error =>
  Object.assign(new Error(`the provider failed: ${JSON.stringify(members)}`), members);

/** More than two clocks differ by. */
const doubtMillis = 1_000;

/** The error of a call whose work was done. The deprecated option promises to see only the first. */
export function errorAfterWork({ plan, dice }: World): Error {
  const cutOff = { code: 'ECONNRESET' };
  if (plan.booking === 'abandoned') return errorWith(cutOff);
  const retried = { $metadata: { httpStatusCode: 429, attempts: 2 } };
  return errorWith(dice.pick([cutOff, retried, { status: 409 }, { status: 500 }, { status: 503 }, {}]));
}

/** The error of a call that did nothing. A 502 does not show that. */
export function errorBeforeWork({ plan, dice }: World): Error {
  if (plan.booking === 'abandoned') return new NoVan('the provider refused');
  return dice.pick([
    new NoVan('the provider refused'),
    ...[{ code: 'ECONNREFUSED' }, { status: 429 }, { status: 502 }].map(errorWith),
  ]);
}

/** The lookup lags for as long as `reconcileAfterSeconds` allows, or less. */
export function listBooking({ plan, dice, agenda }: World, { work }: Run): void {
  if (plan.booking !== 'reconciled') return;
  const lagMillis = (plan.reconcileAfterSeconds * 1_000 - doubtMillis) * dice.pick([0, 0.5, 1]);
  work.bookingListedAtMillis = agenda.nowMillis + lagMillis;
}

/** @param onFound is called when the lookup answers with a booking */
export function bookingOptions(
  world: World,
  run: Run,
  wait: () => Promise<void>,
  onFound: () => void,
): StepOptions<string> {
  const { plan, agenda, faults } = world;
  if (plan.booking === 'abandoned') return { abandoned: 'park' };
  const atMostOnce = { atMostOnce: true, notDone: (error: unknown) => error instanceof NoVan };
  if (plan.booking === 'at most once') return atMostOnce;
  return {
    ...atMostOnce,
    reconcileAfterSeconds: plan.reconcileAfterSeconds,
    async reconcile() {
      // A slow answer tells how things stood when it was asked.
      const isListed = (run.work.bookingListedAtMillis ?? Number.POSITIVE_INFINITY) <= agenda.nowMillis;
      world.tell(
        run.process.name,
        `${run.id} looks up its booking, which is ${isListed ? '' : 'not '}listed`,
      );
      await wait();
      if (faults.strikes(plan.habits.throws / 3)) throw errorWith({ status: 429 });
      if (!isListed) return { done: false };
      onFound();
      return { done: true, result: 'looked up' };
    },
  };
}
