// How long a message waits during an outage. Every try uses a receive, and SQS allows only `maxReceiveCount` of them,
// so the tries are spread over the time that the message may wait. This file is pure: `doctor` computes with it too.
import { longestReturnMillis } from './visibility.ts';

export const defaultOutageSeconds = 12 * 3_600;

/** What the consumer's options and the queue allow. */
export interface OutageLimits {
  /** `outage.maxSeconds`. */
  readonly maxMillis: number;
  /** The shortest wait: `backoff.minSeconds`, or the queue's visibility timeout without a backoff. */
  readonly minWaitMillis: number;
  /** `backoff.factor`. */
  readonly factor: number;
  readonly maxAttempts: number;
  /** `undefined` for a queue without a redrive policy. */
  readonly maxReceiveCount: number | undefined;
  /** How long the queue keeps a message. */
  readonly retentionMillis: number;
  readonly fifo: boolean;
}

/** What a message has used up. */
export interface OutageProgress {
  readonly receives: number;
  /** Since its first outage error. */
  readonly waitedMillis: number;
  /** Since it was sent. */
  readonly ageMillis: number;
}

/** More tries than these would only add load to a service that is down. */
const mostWaits = 45;

/** With few receives a wait is at most this multiple of the time so far, so that a short outage causes a short delay. */
const fastestGrowth = 4;

/** A wait is lengthened at random by up to this share. */
const jitter = 0.2;

/** A batch has up to ten messages of a FIFO group, and each may need an invocation of its own. */
const fifoReceives = 10;

/**
 * How long the message waits for its next try, or `undefined` when it has to be parked.
 *
 * Try k of n happens at (k / n)² of the whole time, so each wait is a little longer than the one before. The rest of
 * that curve is fitted again at every try, because throttling and duplicates use receives too.
 *
 * @param chance a random number in [0, 1)
 * @param retryAfterMillis the wait that the service has asked for
 */
export function outageWaitMillis(
  limits: OutageLimits,
  progress: OutageProgress,
  chance: number,
  retryAfterMillis = 0,
): number | undefined {
  const { maxReceiveCount = Number.POSITIVE_INFINITY } = limits;
  const { receives, waitedMillis } = progress;
  const leftMillis = millisLeft(limits, progress);
  if (leftMillis <= 0 || receives >= maxReceiveCount) return undefined;

  const keptForAttempts = Math.min(
    limits.maxAttempts + (limits.fifo ? fifoReceives : 0),
    Math.floor(maxReceiveCount / 3),
  );
  const waitsLeft = Math.max(1, maxReceiveCount - keptForAttempts - receives);
  const wholeMillis = waitedMillis + leftMillis;
  const position = Math.sqrt(waitedMillis / wholeMillis);
  const nextPosition = position + Math.max((1 - position) / waitsLeft, 1 / mostWaits);
  const fittedMillis = nextPosition ** 2 * wholeMillis - waitedMillis;

  const shortestMillis = Math.max(1_000, limits.minWaitMillis);
  const longestMillis = shortestMillis + Math.max(fastestGrowth, limits.factor) * waitedMillis;
  const millis = Math.max(shortestMillis, retryAfterMillis, Math.min(fittedMillis, longestMillis));
  return Math.min(millis * (1 + jitter * chance), leftMillis, longestReturnMillis);
}

/** SQS deletes a message at the end of its retention. The last try is early enough to be late or to be repeated. */
function millisLeft(
  { maxMillis, retentionMillis }: OutageLimits,
  { waitedMillis, ageMillis }: OutageProgress,
): number {
  const marginMillis = Math.min(3_600_000, retentionMillis / 10);
  return Math.min(maxMillis - waitedMillis, retentionMillis - marginMillis - ageMillis);
}

/** The longest outage that a new message is sure to survive, if nothing else uses its receives. */
export function survivedOutageMillis(limits: OutageLimits): number {
  let waitedMillis = 0;
  for (let receives = 1; ; receives += 1) {
    const millis = outageWaitMillis(limits, { receives, waitedMillis, ageMillis: waitedMillis }, 0);
    if (millis === undefined) return waitedMillis;
    waitedMillis += Math.ceil(millis);
  }
}
