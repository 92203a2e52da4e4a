import { inTime } from '../core/clock.ts';
import { isRetainedAt, lineStartMillis, mayIsolate, type QueuePolicy } from '../core/queue-policy.ts';
import {
  type Delivery,
  type Ending,
  type Invocation,
  type ReadDelivery,
  returned,
} from '../invocation/delivery.ts';
import { receivesLeft } from '../settle/dead-letter.ts';
import { setVisibility } from '../settle/visibility.ts';

/** Whether a message of this event may run alone. SQS must not move or delete a neighbour that waits for it. */
export function mayRunAlone(invocation: Invocation): Promise<boolean> {
  invocation.mayIsolate ??= canAllWait(invocation);
  return invocation.mayIsolate;
}

async function canAllWait({ deliveries }: Invocation): Promise<boolean> {
  if (!mayIsolate(await Promise.all(deliveries.map(receivesLeft)))) return false;
  return (await Promise.all(deliveries.map(outlivesLastTurn))).every(Boolean);
}

async function outlivesLastTurn(delivery: Delivery): Promise<boolean> {
  const policy = await ownPolicyOf(delivery);
  if (policy === undefined) return true;
  const { invocation, sentAtMillis } = delivery;
  const ageMillis = invocation.settings.store.ambient.wallMillis() - sentAtMillis;
  const startMillis = lineStartMillis(policy, invocation.deadline.remainingMillis());
  return isRetainedAt(
    policy,
    ageMillis + startMillis + invocation.deliveries.length * turnMillis(invocation),
  );
}

function ownPolicyOf({ invocation, record }: Delivery): Promise<QueuePolicy | undefined> {
  return invocation.queueOf(record.eventSourceARN).ownPolicy();
}

/**
 * Waits until nothing else runs in this process. Returns how to leave the gate, or `undefined` if the time ran out.
 *
 * The messages that wait behind this one first get staggered visibility timeouts. If it crashes the worker, they come
 * back one by one. Otherwise they would come back together, wait again, and use a receive each time.
 */
export async function enterAlone(delivery: ReadDelivery): Promise<(() => void) | undefined> {
  const { invocation } = delivery;
  const { gate, line, signal, outOfTime } = invocation;
  line.push(delivery);
  const leave = await gate.enter('alone', invocation);
  if (leave === undefined) return undefined;
  line.splice(line.indexOf(delivery), 1);
  const waits = await Promise.all(line.map(waitInLine));
  // The queue's URL may have to be looked up, which the signal does not end.
  if (waits.length > 0) await inTime(setVisibility(invocation, waits, signal), outOfTime, undefined);
  return leave;
}

async function waitInLine(delivery: Delivery): Promise<readonly [Delivery, Ending]> {
  const startMillis = lineStartMillis(
    await ownPolicyOf(delivery),
    delivery.invocation.deadline.remainingMillis(),
  );
  return [delivery, returned(startMillis + millisUntilTurn(delivery))];
}

/** When a message in the line should be visible again; 0 for any other message. */
export function millisUntilTurn(delivery: Delivery): number {
  const { invocation } = delivery;
  return (invocation.line.indexOf(delivery) + 1) * turnMillis(invocation);
}

/** The distance at which messages that must run alone come back: one invocation, at most a minute. */
export function turnMillis({ deadline }: Invocation): number {
  return Math.min(60_000, deadline.wholeMillis);
}
