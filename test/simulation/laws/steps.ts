import { readSteps } from '../../../lib/core/steps.ts';
import { beginsAnew, type RowChange, type Work } from '../facts.ts';
import { booking, fallback } from '../world/steps.ts';
import type { LawIn } from './law.ts';

/** What was done for the payload that a row stands for. */
interface Known {
  readonly payload: string | undefined;
  readonly recorded: Set<string>;
  isBooked: boolean;
}

/** L20: a recorded step does not run again. L25: a booking is repeated only when a person says so. */
export const recordedStepsAreDone: LawIn = ({ facts }, accuse) => {
  const knownOf = new Map<Work, Known>();

  function remember({ work, after }: RowChange): void {
    // A claim for another payload that is given back restores the steps of the first.
    if (facts.letters.get(after.messageId ?? '')?.payload !== knownOf.get(work)?.payload) return;
    for (const { name, status } of readSteps(after))
      if (status === 'done') knownOf.get(work)?.recorded.add(name);
  }

  return {
    rowChanged(change) {
      const { work, after } = change;
      const payload = facts.letters.get(after.messageId ?? '')?.payload;
      const isOtherPayload = after.status === 'leased' && payload !== knownOf.get(work)?.payload;
      if (beginsAnew(change) || isOtherPayload)
        knownOf.set(work, { payload, recorded: new Set(), isBooked: false });
      remember(change);
      const isDone = after.status === 'completed' || after.status === 'rejected';
      if (isDone && after.steps !== undefined) accuse('L20', 'steps outlive the outcome');
    },
    stepsAnswered(change) {
      remember(change);
      Object.assign(knownOf.get(change.work) ?? {}, { isBooked: false });
    },
    stepWorked({ work }, name) {
      const known = knownOf.get(work);
      if (known?.recorded.has(name)) accuse('L20', `the step ${name} is recorded and runs again`);
      if (name !== booking || known === undefined) return;
      if (known.isBooked) accuse('L25', 'a booking is repeated, and nobody asked for it');
      known.isBooked = true;
    },
  };
};

/** L24: a handler that caught our refusal or an unknown end starts no other step, and its message is not done. */
export const refusalsAreNoSuccess: LawIn = (_world, accuse) => ({
  rowChanged({ work, after }) {
    if (after.status !== 'completed' && after.status !== 'rejected') return;
    const run = work.runs.find(({ claim }) => claim?.owner === after.owner);
    if (run?.caught !== undefined) accuse('L24', `it is ${after.status} without a step of ${run.id}`);
  },
  stepWorked({ id }, name) {
    if (name === fallback)
      accuse('L24', `${id} falls back on other work, though a later attempt does the first`);
  },
});
