import { type QueuePolicy, retryWaitMillis, spreadWaitMillis } from '../core/queue-policy.ts';
import { type Delivery, type Ending, type Invocation, returned } from '../invocation/delivery.ts';
import { longestReturnMillis } from './visibility.ts';

type Returns = readonly (readonly [Delivery, Ending])[];

/**
 * Fits the waits of an event's returned messages to the policy of their queue. The policy is read only if one of them
 * has failed. Those that did not start wait too then: a provider that hangs would use up their receives within seconds.
 */
export async function fitWaitsToQueue(invocation: Invocation, returns: Returns): Promise<Returns> {
  const hasFailure = returns.some(([, ending]) => ![undefined, 'unstarted'].includes(causeOf(ending)));
  if (!hasFailure || !invocation.settings.queueDecides.waits) return returns;
  // Without partial responses the finished messages come back too.
  const returnsFinished =
    !invocation.settings.partialResponses && returns.length < invocation.deliveries.length;
  return Promise.all(
    returns.map(async ([delivery, ending]) => {
      const policy = await invocation.queueForAnswer(delivery.record.eventSourceARN).ownPolicy();
      return [
        delivery,
        policy === undefined ? ending : fitWait(delivery, ending, policy, returnsFinished),
      ] as const;
    }),
  );
}

function causeOf(ending: Ending): string | undefined {
  return ending.status === 'returned' ? ending.cause : undefined;
}

function fitWait(
  { invocation, receives, sentAtMillis }: Delivery,
  ending: Ending,
  policy: QueuePolicy,
  returnsFinished: boolean,
): Ending {
  if (ending.status !== 'returned' || ending.cause === undefined) return ending;
  if (ending.cause === 'unstarted' && !Number.isFinite(policy.maxReceiveCount)) return ending;
  const { ambient } = invocation.settings.store;
  const used = { receives, ageMillis: ambient.wallMillis() - sentAtMillis };
  const ownMillis = retryWaitMillis(policy, used, ending.visibleInMillis ?? 0);
  const millis =
    returnsFinished || ending.cause === 'failed-together'
      ? spreadWaitMillis(policy, ownMillis, ambient.chance())
      : ownMillis;
  // The queue's own timeout may be longer than any that we can set.
  return returned(millis !== undefined && millis <= longestReturnMillis ? millis : undefined);
}
