import type { SqsRecord } from '../../lib/message/record.ts';
import type { Delivery } from '../../testing/aws/events.ts';
import type { WorkerFault } from './plan.ts';
import type { PauseOrder } from './worker-messages.ts';

/** Of the pauses, those that begin right before an outcome is sent; the others begin at any moment. */
const beforeOutcomeShare = 0.6;

/** Whether a pause is to begin right before an outcome is sent, where that is possible at all. */
export function isBeforeOutcome({ kind, fraction }: WorkerFault): boolean {
  return kind === 'pause' && fraction < beforeOutcomeShare;
}

/**
 * Workers that are paused before they settle a message that is delivered twice. When the lease has expired, the
 * copy runs on another worker and finishes first.
 */
export interface OutcomePauses {
  readonly count: number;
  /** @param choose takes a planned pause, if there is one */
  delivered(worker: number, deliveries: readonly Delivery[], choose: () => WorkerFault | undefined): void;
  /** The worker waits for its pause, as planned. */
  pausedItself(worker: number): void;
  /** The worker ended before its pause; returns that pause, for another worker. */
  missed(worker: number): WorkerFault | undefined;
  /** The worker that is paused over this message, which another worker has finished now. */
  overtaken(messageId: string | undefined): number | undefined;
}

interface PlannedPause {
  readonly pause: WorkerFault;
  readonly messageId: string;
}

export function createOutcomePauses(
  comesTwice: (record: SqsRecord) => boolean,
  tell: (worker: number, order: PauseOrder) => void,
): OutcomePauses {
  const meant = new Map<number, PlannedPause>();
  /** Workers by the message over which they are paused. */
  const pausedNow = new Map<string, number>();
  return {
    get count() {
      return meant.size;
    },
    delivered(worker, deliveries, choose) {
      const twice = deliveries.find(({ record, duplicated }) => !duplicated && comesTwice(record));
      if (twice === undefined || meant.has(worker)) return;
      const pause = choose();
      if (pause === undefined) return;
      const { messageId } = twice.record;
      meant.set(worker, { pause, messageId });
      tell(worker, { type: 'sqs-once', pauseBefore: messageId });
    },
    pausedItself(worker) {
      const planned = meant.get(worker);
      meant.delete(worker);
      if (planned !== undefined) pausedNow.set(planned.messageId, worker);
    },
    missed(worker) {
      const planned = meant.get(worker);
      meant.delete(worker);
      return planned?.pause;
    },
    overtaken(messageId = '') {
      const worker = pausedNow.get(messageId);
      pausedNow.delete(messageId);
      return worker;
    },
  };
}
