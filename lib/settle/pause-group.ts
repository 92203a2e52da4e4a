import { isPassingReason } from '../core/queue-policy.ts';
import { readSteps } from '../core/steps.ts';
import type { ParkReason } from '../core/words.ts';
import { type Claimed, type Ending, type ReadDelivery, returned } from '../invocation/delivery.ts';
import { giveBack } from './give-back.ts';

/**
 * Whether a FIFO message that has failed on its last delivery is left for SQS to move. Parking would free its group at
 * once, while SQS waits for one more visibility timeout. With few receives, that pause is what keeps a short outage
 * from sending the whole group to the dead-letter queue.
 *
 * @param failedTogether the handler threw for all messages of its event
 */
export async function mustPauseGroup(
  claimed: Claimed<ReadDelivery>,
  reason: ParkReason,
  failedTogether = false,
): Promise<boolean> {
  const { invocation, fifoGroup, claim, record, receives } = claimed;
  if (fifoGroup === undefined || !claim.isRun || !isPassingReason(reason)) return false;
  // Only a parked message finds its steps again after every kind of redrive.
  if (!invocation.settings.queueDecides.waits || readSteps(claim.steps ?? claim.row).length > 0) return false;
  if (!failedTogether && returnsOthers(claimed)) return false;
  const policy = await invocation.queueOf(record.eventSourceARN).ownPolicy();
  return policy?.visibilitySeconds !== undefined && receives >= policy.maxReceiveCount;
}

/** Whether returning the message would cost others their last delivery: the rest of its group, or its whole event. */
function returnsOthers({
  invocation: { deliveries, settings },
  fifoGroup,
  messageId,
}: ReadDelivery): boolean {
  if (!settings.partialResponses) return deliveries.length > 1;
  return deliveries.findLast((other) => other.fifoGroup === fifoGroup)?.messageId !== messageId;
}

/** Returns the message for the rest of the queue's visibility timeout. */
export async function pauseGroup(claimed: Claimed<ReadDelivery>, error: unknown): Promise<Ending> {
  const ending = await giveBack(claimed, 'failed', { counts: true, error });
  return ending.status === 'returned' ? returned(undefined) : ending;
}
