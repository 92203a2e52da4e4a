import { warnOnce } from '../core/errors.ts';
import { isCutOff, originalOf } from '../foreign-errors/causes.ts';
import { lastErrorOf } from '../foreign-errors/error-summary.ts';
import { isNamed, toError, wantedBackAfterSeconds } from '../foreign-errors/thrown.ts';
import { retryAfterMillisOf } from '../foreign-errors/transient.ts';
import type { Claimed, Delivery, Ending, ReadDelivery } from '../invocation/delivery.ts';
import { className } from '../message/body.ts';
import { giveBack } from './give-back.ts';
import { defaultOutageSeconds, type OutageLimits, outageWaitMillis } from './outage.ts';
import { parkMessage, parkReasonOf } from './park.ts';

/** Whether `outage.when` accepts what user code threw. It is not asked about errors that say what to do themselves. */
export function isOutage({ invocation }: Delivery, thrown: unknown, signal: AbortSignal): boolean {
  const { outage } = invocation.settings.options;
  if (outage === undefined) return false;
  const error = originalOf(thrown);
  if (parkReasonOf(error) !== undefined || wantedBackAfterSeconds(error) !== undefined) return false;
  // A handler that needs more time than the function has would fail in the same way for hours.
  if (signal.aborted && (isCutOff(error) || isNamed(error, 'StillReadingError'))) return false;
  try {
    const answer: unknown = outage.when(error);
    if (!(answer instanceof Promise)) return Boolean(answer);
    answer.catch(() => {});
    warnOnce(
      outage,
      'outage.when returned a promise, so the error counts as an ordinary failure; return true or false',
    );
  } catch (own) {
    warnOnce(
      outage,
      `outage.when threw ${className(toError(own))}, so the error counts as an ordinary failure`,
    );
  }
  return false;
}

/** Returns the message to its queue without using an attempt, or parks it when it cannot wait any longer. */
export async function waitForOutage(claimed: Claimed<ReadDelivery>, thrown: unknown): Promise<Ending> {
  const { ambient } = claimed.invocation.settings.store;
  const error = toError(thrown);
  const limits = await limitsOf(claimed);
  const nowMillis = ambient.wallMillis();
  const outageSince = Math.min(nowMillis, waitingSince(claimed) ?? nowMillis);
  const progress = {
    receives: claimed.receives,
    waitedMillis: nowMillis - outageSince,
    ageMillis: nowMillis - claimed.sentAtMillis,
  };
  const retryAfterMillis = retryAfterMillisOf(originalOf(thrown), nowMillis);
  const waitMillis = outageWaitMillis(limits, progress, ambient.chance(), retryAfterMillis);
  return waitMillis === undefined
    ? parkMessage(claimed, 'outage', error)
    : giveBack(
        claimed,
        'outage',
        { counts: false, error, notes: { outageSince, ...lastErrorOf(error) } },
        waitMillis,
      );
}

/** Since when the message has waited for this outage, unless it begins now. */
function waitingSince({
  claim,
  fifoGroup,
  receives,
  firstReceivedAtMillis,
}: Claimed<ReadDelivery>): number | undefined {
  if (receives === 1) return undefined;
  const { outageSince } = claim.row;
  // The row may have its time from an earlier message with the same key.
  if (outageSince !== undefined) return Math.max(outageSince, firstReceivedAtMillis);
  // It was returned with the first message of its group at every try, which has used its receives too.
  const waitedInGroup = fifoGroup !== undefined && claim.previous?.claimedAt === undefined;
  return waitedInGroup ? firstReceivedAtMillis : undefined;
}

/** SQS's defaults, for a queue that cannot be asked. */
const usualTimes = { retentionSeconds: 4 * 86_400, visibilitySeconds: 30 };

async function limitsOf({ invocation, record, fifoGroup }: Delivery): Promise<OutageLimits> {
  const { options, backoff, maxAttempts, retentionMillis, queueDecides } = invocation.settings;
  const queue = invocation.queueOf(record.eventSourceARN);
  const [maxReceiveCount, times] = await Promise.all([queue.maxReceiveCount(), queue.times()]);
  const { retentionSeconds = usualTimes.retentionSeconds, visibilitySeconds = usualTimes.visibilitySeconds } =
    times ?? {};
  const { minSeconds, factor } = backoff || { minSeconds: visibilitySeconds, factor: 1 };
  const policy = queueDecides.waits ? await queue.ownPolicy() : undefined;
  // A queue's few receives must last as long as they do without us.
  const queueSeconds = Number.isFinite(policy?.maxReceiveCount) ? visibilitySeconds : 0;
  const fifo = fifoGroup !== undefined;
  return {
    maxMillis: (options.outage?.maxSeconds ?? defaultOutageSeconds) * 1_000,
    minWaitMillis: Math.max(minSeconds, queueSeconds) * 1_000,
    factor,
    maxAttempts,
    maxReceiveCount,
    // A message that outlives its claim would not run either.
    retentionMillis: Math.min(retentionSeconds * 1_000, retentionMillis(fifo)),
    fifo,
  };
}
