import { inTime } from '../core/clock.ts';
import { mayIsolate } from '../core/queue-policy.ts';
import { type Delivery, type Invocation, type ReadDelivery, returned } from '../invocation/delivery.ts';
import { receivesLeft } from '../settle/dead-letter.ts';
import { setVisibility } from '../settle/visibility.ts';

/** Whether a message of this event may run alone. SQS would move a neighbour on its last delivery away untried. */
export function mayRunAlone(invocation: Invocation): Promise<boolean> {
  const { deliveries } = invocation;
  invocation.mayIsolate ??= Promise.all(deliveries.map(receivesLeft)).then(mayIsolate);
  return invocation.mayIsolate;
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
  const waits = line.map((other) => [other, returned(millisUntilTurn(other))] as const);
  // The queue's URL may have to be looked up, which the signal does not end.
  if (waits.length > 0) await inTime(setVisibility(invocation, waits, signal), outOfTime, undefined);
  return leave;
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
