import { counted, day, durationInWords, hour, minute } from '../lib/core/duration.ts';

/** The longest SQS keeps a message: 14 days. */
export const longestQueueRetentionSeconds = 14 * day;
/** The longest SQS delays a message: 15 minutes. */
export const longestDelaySeconds = 15 * minute;
/** The longest SQS hides a received message: 12 hours. */
export const longestVisibilityTimeoutSeconds = 12 * hour;

/** The queues whose redelivery window is asked for. */
export interface RedeliveryPath {
  /** How long the source queue keeps a message, in seconds. */
  readonly retentionSeconds: number;
  /** How long the dead-letter queue keeps a message, in seconds. */
  readonly deadLetterRetentionSeconds: number;
  /** Whether the two are FIFO queues, where a message's clock starts anew in the dead-letter queue. */
  readonly fifo: boolean;
  /** How many times a message may be brought back from the dead-letter queue. */
  readonly redrives: number;
  /**
   * How long a message may be delayed, in seconds.
   * @default 900, the longest SQS allows
   */
  readonly delaySeconds?: number;
  /**
   * How long a received message stays hidden, in seconds.
   * @default 43200, the longest SQS allows
   */
  readonly visibilityTimeoutSeconds?: number;
}

/** The part of a path for a queue that has no dead-letter queue. */
export const withoutDeadLetterQueue = { deadLetterRetentionSeconds: 0, redrives: 0 };

export interface RedeliveryWindow {
  readonly seconds: number;
  /** The sum in words, for errors and for people. */
  readonly explanation: string;
}

/**
 * The longest time after which SQS can still deliver a message again: a claim that is forgotten sooner lets
 * its message run twice.
 *
 * @example
 * ```ts
 * const day = 86_400;
 * redeliveryWindow({ retentionSeconds: 4 * day, deadLetterRetentionSeconds: 14 * day, fifo: false, redrives: 1 });
 * // { seconds: 2463300, explanation: '14 days (…) × 2 passes (1 redrive) + 15 minutes … = 28 days 12 hours 15 minutes' }
 * ```
 */
export function redeliveryWindow(path: RedeliveryPath): RedeliveryWindow {
  const { delaySeconds = longestDelaySeconds, visibilityTimeoutSeconds = longestVisibilityTimeoutSeconds } =
    path;
  const passes = path.redrives + 1;
  const seconds = windowSeconds(path);
  const explanation =
    `${passInWords(path)} × ${counted(passes, 'pass', 'passes')} (${counted(path.redrives, 'redrive', 'redrives')})` +
    ` + ${durationInWords(delaySeconds)} of delay + ${durationInWords(visibilityTimeoutSeconds)} of visibility timeout` +
    ` = ${durationInWords(seconds)}`;
  return { seconds, explanation };
}

/** Rounds up to full days, which leaves room for clocks that disagree. */
export function fullDays(seconds: number): number {
  return Math.ceil(seconds / day) * day;
}

function windowSeconds(path: RedeliveryPath): number {
  const { delaySeconds = longestDelaySeconds, visibilityTimeoutSeconds = longestVisibilityTimeoutSeconds } =
    path;
  return passSeconds(path) * (path.redrives + 1) + delaySeconds + visibilityTimeoutSeconds;
}

/**
 * One trip through the two queues.
 *
 * standard: sent ── source, R ──> dead-letter queue: expires D after it was SENT      max(R, D)
 * FIFO:     sent ── source, R ──> dead-letter queue: expires D after it was MOVED     R + D
 *
 * A redrive makes a new message with a new clock, so each one adds a whole pass.
 */
function passSeconds({ fifo, retentionSeconds, deadLetterRetentionSeconds }: RedeliveryPath): number {
  return fifo
    ? retentionSeconds + deadLetterRetentionSeconds
    : Math.max(retentionSeconds, deadLetterRetentionSeconds);
}

function passInWords(path: RedeliveryPath): string {
  const inSource = durationInWords(path.retentionSeconds);
  if (path.deadLetterRetentionSeconds === 0) return `${inSource} in the queue`;
  const inDeadLetterQueue = durationInWords(path.deadLetterRetentionSeconds);
  return path.fifo
    ? `(${inSource} in the queue + ${inDeadLetterQueue} in the dead-letter queue, where a FIFO message's clock starts anew)`
    : `${durationInWords(passSeconds(path))} (the longer of ${inSource} in the queue and ${inDeadLetterQueue} in the dead-letter queue, where the clock keeps running)`;
}
