import { followQueue } from '../claim/attempts.ts';
import { wishOf } from '../claim/claim.ts';
import { decide } from '../claim/decide.ts';
import type { Ending, First, ReadDelivery } from '../invocation/delivery.ts';
import { callLimit, tell } from '../invocation/invocation.ts';
import { parkBeside } from '../settle/dead-letter.ts';
import { shareOutcome } from '../settle/duplicate.ts';
import { unstarted } from '../settle/give-back.ts';
import { answerVerdict } from '../settle/verdict.ts';
import { catchStoreErrors } from './claim-then-run.ts';

/** Runs `path` only for the first message of a key in an event. The others wait for it and share its ending. */
export async function dedupeInBatch(delivery: ReadDelivery, path: () => Promise<Ending>): Promise<Ending> {
  const { invocation, rowKey, messageId, fingerprint } = delivery;
  const first = invocation.firsts.get(rowKey);
  if (first === undefined) {
    const ending = catchStoreErrors(delivery, path);
    invocation.firsts.set(rowKey, { messageId, fingerprint, ending });
    return ending;
  }
  const ending = await first.ending;
  const outcome = ending.status === 'acknowledged' ? ending.outcome() : undefined;
  const isItself = first.messageId === messageId;
  if (!isItself && (first.fingerprint !== fingerprint || outcome?.status === 'parked')) {
    return catchStoreErrors(delivery, () => decideByRow(delivery, first));
  }
  if (outcome !== undefined) return shareOutcome(delivery, outcome);
  tell(delivery, 'unstarted', { reason: 'with the first of its key' });
  return ending;
}

/**
 * A later message of a key cannot share the first one's ending if that was parked or has another payload. The row
 * decides then, because the key may belong to either payload.
 */
async function decideByRow(delivery: ReadDelivery, first: First): Promise<Ending> {
  const { invocation, rowKey } = delivery;
  const row = await invocation.settings.store.read(rowKey, callLimit(invocation));
  const decision = decide(row, await followQueue(row, wishOf(delivery, 'run')));
  if (decision.status !== 'free' && decision.status !== 'only-alone')
    return answerVerdict(delivery, decision);
  return row?.status === 'parked' && row.messageId === first.messageId
    ? parkBeside(delivery, row)
    : unstarted(delivery);
}
