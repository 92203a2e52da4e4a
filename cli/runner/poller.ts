import { createHash } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { ReceiveMessageCommand, type SQSClient } from '@aws-sdk/client-sqs';
import type { SqsRecord } from '../../lib/message/record.ts';
import type { Delivery, Report } from '../../testing/aws/events.ts';
import { deliveredAgain, receiveCountOf, toRecord, withNulls } from './record.ts';

/** Which messages arrive twice: the delay of the second delivery in milliseconds, or nothing for once. */
export type Duplicate = (record: SqsRecord) => number | undefined;

export interface PollerSettings {
  readonly sqs: SQSClient;
  readonly queueUrl: string;
  readonly queueArn: string;
  readonly batchSize: number;
  readonly windowMillis: number;
  readonly duplicate: Duplicate;
  readonly report: Report;
}

/** The most messages SQS returns at once. */
const receiveLimit = 10;
/** Short, because a poll that is cancelled may lose the messages it was about to receive. */
const waitSeconds = 1;
const retryMillis = 1_000;

type Batch = readonly Delivery[];

/**
 * Fetches batches for workers that are idle, never more than there are. Polling happens here and not in the
 * worker, as on Lambda: a worker killed inside a long poll would take messages with it.
 */
export class Poller {
  readonly #settings: PollerSettings;
  readonly #ready: Batch[] = [];
  readonly #waiting: ((batch: Batch | undefined) => void)[] = [];
  readonly #secondDeliveries = new Set<NodeJS.Timeout>();
  #polls = 0;
  #stopped = false;

  constructor(settings: PollerSettings) {
    this.#settings = settings;
  }

  /** The next batch for an idle worker; nothing when polling has stopped. */
  take(): Promise<Batch | undefined> {
    const batch = this.#ready.shift();
    if (batch !== undefined || (this.#stopped && this.#polls === 0)) return Promise.resolve(batch);
    return new Promise((resolve) => {
      this.#waiting.push(resolve);
      this.#poll();
    });
  }

  /** Whether a message is waiting here for a worker. SQS does not count it as waiting. */
  get pending(): boolean {
    return this.#ready.length > 0 || this.#secondDeliveries.size > 0;
  }

  /** Stops polling. Messages that running polls receive are still delivered; second deliveries are not. */
  stop(): void {
    this.#stopped = true;
    for (const timer of this.#secondDeliveries) clearTimeout(timer);
    this.#secondDeliveries.clear();
    this.#dismissWaiting();
  }

  #dismissWaiting(): void {
    if (!this.#stopped || this.#polls > 0) return;
    for (const resolve of this.#waiting.splice(0)) resolve(undefined);
  }

  #poll(): void {
    while (!this.#stopped && this.#polls < this.#waiting.length) {
      this.#polls += 1;
      void this.#fetch().finally(() => {
        this.#polls -= 1;
        this.#dismissWaiting();
        this.#poll();
      });
    }
  }

  async #fetch(): Promise<void> {
    try {
      for (const records of splitByPayload(await this.#collect())) {
        this.#offer(records.map((record) => ({ record, duplicated: false })));
        for (const record of records) this.#deliverAgain(record);
      }
    } catch (error) {
      if (this.#stopped) return;
      this.#settings.report({ type: 'trouble', error: error as Error });
      await sleep(retryMillis);
    }
  }

  #offer(batch: Batch): void {
    const resolve = this.#waiting.shift();
    if (resolve === undefined) this.#ready.push(batch);
    else resolve(batch);
  }

  // In a batch of its own: on AWS the second copy comes from another server, at another time.
  #deliverAgain(record: SqsRecord): void {
    const delayMillis = this.#stopped ? undefined : this.#settings.duplicate(record);
    if (delayMillis === undefined) return;
    const timer = setTimeout(() => {
      this.#secondDeliveries.delete(timer);
      this.#offer([{ record: deliveredAgain(record), duplicated: true }]);
    }, delayMillis);
    this.#secondDeliveries.add(timer);
  }

  /** One batch: the result of one receive, or with a batching window everything until it is full or time is up. */
  async #collect(): Promise<SqsRecord[]> {
    const { batchSize, windowMillis } = this.#settings;
    const records = await this.#receive(batchSize, waitSeconds);
    const endsAt = performance.now() + windowMillis;
    while (records.length > 0 && records.length < batchSize && !this.#stopped) {
      const leftMillis = endsAt - performance.now();
      if (leftMillis <= 0) break;
      const wholeSeconds = Math.min(waitSeconds, Math.floor(leftMillis / 1_000));
      if (wholeSeconds === 0) await sleep(Math.min(leftMillis, 50));
      records.push(...(await this.#receive(batchSize - records.length, wholeSeconds)));
    }
    return records;
  }

  async #receive(most: number, WaitTimeSeconds: number): Promise<SqsRecord[]> {
    const { sqs, queueUrl, queueArn } = this.#settings;
    const { Messages = [] } = await sqs.send(
      new ReceiveMessageCommand({
        QueueUrl: queueUrl,
        MaxNumberOfMessages: Math.min(most, receiveLimit),
        WaitTimeSeconds,
        MessageSystemAttributeNames: ['All'],
        // An old SDK drops the newer parameter.
        AttributeNames: ['All'],
        MessageAttributeNames: ['All'],
      }),
    );
    // The first message has nulls at its first delivery. Its neighbour, and its next delivery, have none.
    return Messages.map((message, place) => {
      const record = toRecord(message, queueArn);
      return (receiveCountOf(record) + place) % 2 === 1 ? withNulls(record) : record;
    });
  }
}

/** The largest event of a synchronous invocation. */
const payloadLimitBytes = 6 * 1_024 * 1_024;

/** Splits records into batches that fit one invocation, in order. A batch has at least one record. */
export function splitByPayload(records: readonly SqsRecord[], limitBytes = payloadLimitBytes): SqsRecord[][] {
  const batches: SqsRecord[][] = [];
  let roomBytes = 0;
  for (const record of records) {
    const bytes = Buffer.byteLength(JSON.stringify(record));
    const batch = batches.at(-1);
    if (batch === undefined || bytes > roomBytes) {
      batches.push([record]);
      roomBytes = limitBytes - bytes;
    } else {
      batch.push(record);
      roomBytes -= bytes;
    }
  }
  return batches;
}

/** Options of {@link seededDuplicates}. */
export interface DuplicateOptions {
  /** Share of the deliveries that come twice, 0 to 1. */
  readonly probability: number;
  /** The same seed gives the same duplicates for the same message bodies, in whatever order they come. */
  readonly seed: string | number;
  /**
   * The second delivery comes at most this long after the first; many come while it still runs.
   * @default 200
   */
  readonly withinMillis?: number;
}

/** Decides by seed and message which messages are delivered twice. The emulator never does that by itself. */
export function seededDuplicates(options: DuplicateOptions): Duplicate {
  const { probability, seed, withinMillis = 200 } = options;
  return (record) => {
    const hash = createHash('sha256')
      .update(JSON.stringify([seed, record.body, receiveCountOf(record)]))
      .digest();
    const fraction = (offset: number) => hash.readUInt32BE(offset) / 2 ** 32;
    return fraction(0) < probability ? Math.floor(fraction(4) * withinMillis) : undefined;
  };
}
