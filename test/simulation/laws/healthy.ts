import { isNamed } from '../../../lib/foreign-errors/thrown.ts';
import type { Run } from '../facts.ts';
import { isProviderDown } from '../world/outage.ts';
import type { LawIn } from './law.ts';

/** L19: in a calm world a good message starts once, outages aside. It is not parked and waits for no neighbour. */
export const healthyWorkRunsOnce: LawIn = ({ plan, facts }, accuse) => {
  // A whole-event handler decides by itself what it starts, and only its results say which message failed and why.
  const isToldApart = plan.form === 'each message' || (plan.answers === 'results' && !plan.fifo);
  // A payment event that comes too early fails.
  if (!plan.calm || !isToldApart || plan.transitions) return {};

  const isOnLastDelivery = ({ delivery }: Run) =>
    Number(delivery.record.attributes.ApproximateReceiveCount) >= plan.maxReceiveCount;
  // A step that must not repeat never starts in the last second, and the next run skips the steps before it.
  const isContinued = (run: Run) => isNamed(run.caught ?? run.error, 'NoTimeForStepError');
  const isExcused = (run: Run) => isContinued(run) || isProviderDown(run.error) || isOnLastDelivery(run);
  return {
    runStarted({ work, messageId }) {
      // Under `with-commit` nothing stops a second delivery while the first one runs.
      if (work.nature !== 'good' || plan.claim === 'with-commit') return;
      if (work.runs.some((run) => run.messageId === messageId && !isExcused(run)))
        accuse('L19', `${messageId} starts a second time`);
    },
    told({ messageId }, { type, reason }, work) {
      if (work?.nature !== 'good') return;
      if (type === 'parked' && reason === 'attempts-exhausted' && !work.runs.some(isOnLastDelivery))
        accuse('L19', `${messageId} is parked and never failed`);
      const sharesItsKey = plan.keys === 'business' && plan.otherPayloads > 0;
      if (type === 'unstarted' && reason === undefined && !plan.fifo && !sharesItsKey)
        accuse('L19', `${messageId} is returned though it could have run beside the others`);
    },
    ended() {
      const runs = [...facts.works.values()].flatMap((work) => (work.nature === 'good' ? work.runs : []));
      const cutOff = runs.find((run) => run.end !== 'returned' && !isExcused(run));
      if (cutOff !== undefined) accuse('L19', `${cutOff.id} was started and could not finish`);
    },
  };
};
