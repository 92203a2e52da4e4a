import type { Attempt } from '../../lib/api/attempt.ts';
import type { ConsumerOptions } from '../../lib/api/options.ts';
import { attemptFor } from '../../lib/consumer/whole-event/attempt-for.ts';
import type { SqsRecord } from '../../lib/message/record.ts';
import { startMillis } from './hand-clock.ts';
import { again, failedIds } from './records.ts';
import { type Deliver, faces, middys, type World, wholeEvent } from './rig.ts';

type Work = (messageId: string, attempt: Attempt) => unknown;

/** One way to deploy the same work. */
export type Form = (w: World, work: Work, options?: Partial<ConsumerOptions<never>>) => Deliver;
type Forms = readonly (readonly [name: string, form: Form])[];

export const plain: Form = (w, work, options) =>
  w.consumer(({ record }, attempt) => work(record.messageId, attempt), options);

export const withCommit: Form = (w, work, options) => plain(w, work, { ...options, claim: 'with-commit' });

export const eachMessageForms: Forms = faces.map((face) => [
  face,
  (w, work, options) => w.consumer(({ record }, attempt) => work(record.messageId, attempt), options, face),
]);

function wholeEventForms(how: string, join: (runs: Promise<unknown>[]) => unknown): Forms {
  return middys.map(([name, middy]) => [
    `a whole-event handler under ${name} that ${how}`,
    (w, work, options) =>
      wholeEvent(middy, w.options(options), ({ Records }) =>
        join(Records.map(async (record) => work(record.messageId, attemptFor(record)))),
      ),
  ]);
}

export const reportingForms = wholeEventForms('returns results', (runs) => Promise.allSettled(runs));
export const throwingForms = wholeEventForms('throws', (runs) => Promise.all(runs));

/** What `IdempotentConsumer` gives a queue and its function. */
const usualQueue = { maxReceiveCount: 50, retentionMillis: 4 * 86_400_000, timeoutMillis: 30_000 };

export type QueueSettings = Partial<typeof usualQueue & { visibilitySeconds: number }>;

interface Queued {
  record: SqsRecord;
  receives: number;
  visibleAt: number;
}

export interface Drained {
  /** When each message was acknowledged, in that order, in milliseconds from the clock's start. */
  readonly acknowledgedAt: ReadonlyMap<string, number>;
  /** Messages that SQS moved or deleted by itself. */
  readonly lost: readonly string[];
}

/** Runs a standard or FIFO queue with one worker until it is empty. Each message arrives at its `SentTimestamp`. */
export async function drain(
  w: World,
  deliver: Deliver,
  records: readonly SqsRecord[],
  settings: QueueSettings = {},
): Promise<Drained> {
  const { maxReceiveCount, retentionMillis, timeoutMillis } = { ...usualQueue, ...settings };
  const now = w.clock.wallMillis;
  const queue = new Set<Queued>(
    records.map((record) => ({ record, receives: 0, visibleAt: sentAt(record) })),
  );
  const byReceipt = new Map<string, Queued>();
  const deadLetterTargetArn = 'arn:aws:sqs:us-east-1:000000000000:test-dlq';
  w.sqs.answer('GetQueueAttributes', () => ({
    Attributes: {
      RedrivePolicy: JSON.stringify({ deadLetterTargetArn, maxReceiveCount }),
      MessageRetentionPeriod: String(retentionMillis / 1_000),
      VisibilityTimeout: settings.visibilitySeconds?.toString(),
    },
  }));
  w.sqs.answer('ChangeMessageVisibilityBatch', ({ Entries }) => {
    for (const { ReceiptHandle, VisibilityTimeout } of Entries) {
      const message = byReceipt.get(ReceiptHandle);
      if (message !== undefined) message.visibleAt = now() + VisibilityTimeout * 1_000;
    }
    return { Successful: Entries };
  });

  const acknowledgedAt = new Map<string, number>();
  const lost: string[] = [];
  while (queue.size > 0) {
    const times = receivableAt(queue);
    await w.clock.pass(Math.max(0, Math.min(...times.map(({ at }) => at)) - now()));
    const batch: Queued[] = [];
    for (const { message } of times.filter(({ at }) => at <= now()).slice(0, 10)) {
      if (message.receives >= maxReceiveCount || now() - sentAt(message.record) >= retentionMillis) {
        lost.push(message.record.messageId);
        queue.delete(message);
        continue;
      }
      receive(message, now(), 6 * timeoutMillis);
      byReceipt.set(message.record.receiptHandle, message);
      batch.push(message);
    }
    const answer = deliver(
      batch.map(({ record }) => record),
      w.clock.context(timeoutMillis),
    );
    const failed = await w.clock.until(
      answer.then(failedIds, () => batch.map(({ record }) => record.messageId)),
    );
    for (const message of batch.filter(({ record }) => !failed.includes(record.messageId))) {
      acknowledgedAt.set(message.record.messageId, now() - startMillis);
      queue.delete(message);
    }
  }
  return { acknowledgedAt, lost };
}

const sentAt = ({ attributes }: SqsRecord) => Number(attributes.SentTimestamp);

/** A message of a FIFO group is not received before those ahead of it. */
function receivableAt(queue: ReadonlySet<Queued>) {
  const groups = new Map<string, number>();
  return [...queue].map((message) => {
    const group = message.record.attributes.MessageGroupId ?? message.record.messageId;
    const at = Math.max(message.visibleAt, groups.get(group) ?? 0);
    groups.set(group, at);
    return { message, at };
  });
}

function receive(message: Queued, nowMillis: number, visibilityMillis: number): void {
  message.receives += 1;
  message.visibleAt = nowMillis + visibilityMillis;
  const record = again(message.record, message.receives);
  const first = message.receives === 1 && { ApproximateFirstReceiveTimestamp: String(nowMillis) };
  message.record = { ...record, attributes: { ...record.attributes, ...first } };
}

/** Work that takes so long, and rejects when its signal is aborted, as `fetch` does. */
export function abortableWait({ clock }: World, millis: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    clock.ambient.after(millis, resolve);
    signal.addEventListener('abort', () => reject(signal.reason));
  });
}

/** An error as `fetch` throws it. */
export function fetchFailed(code: string): Error {
  return new TypeError('fetch failed', { cause: Object.assign(new Error(code), { code }) });
}

export const keyInBody = { key: ({ body }: { body: { id: string } }) => body.id };
