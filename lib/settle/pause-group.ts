import { isPassingReason } from '../core/queue-policy.ts';
import { readSteps } from '../core/steps.ts';
import type { ParkReason } from '../core/words.ts';
import { type Claimed, type Ending, type ReadDelivery, returned } from '../invocation/delivery.ts';
import { giveBack } from './give-back.ts';

/**
 * Whether a FIFO message that has failed on its last delivery is left for SQS to move. Parking would free its group at
 * once, while SQS waits for one more visibility timeout. With few receives, that pause is what keeps a short outage
 * from sending the whole group to the dead-letter queue.
 */
export async function mustPauseGroup(claimed: Claimed<ReadDelivery>, reason: ParkReason): Promise<boolean> {
  const { invocation, fifoGroup, claim, record, receives } = claimed;
  if (fifoGroup === undefined || !claim.isRun || !isPassingReason(reason)) return false;
  // Only a parked message finds its steps again after every kind of redrive.
  if (!invocation.settings.queueDecides.waits || readSteps(claim.steps ?? claim.row).length > 0) return false;
  // Later messages of the group in this batch have used their receive, and can run only if this one is parked.
  const last = invocation.deliveries.findLast((other) => other.fifoGroup === fifoGroup);
  if (last?.messageId !== claimed.messageId) return false;
  const policy = await invocation.queueOf(record.eventSourceARN).ownPolicy();
  return policy?.visibilitySeconds !== undefined && receives >= policy.maxReceiveCount;
}

/** Returns the message for the rest of the queue's visibility timeout. */
export async function pauseGroup(claimed: Claimed<ReadDelivery>, error: unknown): Promise<Ending> {
  const ending = await giveBack(claimed, 'failed', { counts: true, error });
  return ending.status === 'returned' ? returned(undefined) : ending;
}
