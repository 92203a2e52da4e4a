import type { SqsRecord } from '../../../lib/message/record.ts';
import { type FakeSqs, fakeSqs } from '../../support/fake-sqs.ts';
import { type Agenda, startMillis } from '../world/agenda.ts';
import type { Trial } from './trial.ts';

interface Stored {
  readonly id: string;
  readonly group: string;
  receives: number;
  receipt: string;
  visibleAtMillis: number;
}

/** A queue that makes no mistakes of its own, so that two runs differ only by their consumer. */
export class PlainQueue {
  readonly sqs: FakeSqs;
  readonly deleted = new Set<string>();
  readonly deadLetters = new Set<string>();
  readonly #trial: Trial;
  readonly #agenda: Agenda;
  readonly #poll: () => void;
  readonly #stored = new Set<Stored>();

  constructor(trial: Trial, agenda: Agenda, poll: () => void) {
    this.#trial = trial;
    this.#agenda = agenda;
    this.#poll = poll;
    for (let place = 0; place < trial.messages; place += 1)
      this.#stored.add({
        id: String(place),
        group: `group-${place % 2}`,
        receives: 0,
        receipt: '',
        visibleAtMillis: 0,
      });
    this.sqs = this.#client();
  }

  get isEmpty(): boolean {
    return this.#stored.size === 0;
  }

  receive(): SqsRecord[] {
    const { setting, retentionSeconds } = this.#trial;
    const { nowMillis } = this.#agenda;
    if (nowMillis - startMillis > retentionSeconds * 1_000) this.#stored.clear();
    const hidden = [...this.#stored].filter(({ visibleAtMillis }) => visibleAtMillis > nowMillis);
    const records: SqsRecord[] = [];
    for (const message of this.#stored) {
      if (records.length === setting.batchSize) break;
      if (hidden.some((other) => other === message || (setting.fifo && other.group === message.group)))
        continue;
      if (message.receives === setting.receives) {
        this.#stored.delete(message);
        this.deadLetters.add(message.id);
        continue;
      }
      message.receives += 1;
      message.receipt = crypto.randomUUID();
      this.#hide(message, setting.visibilitySeconds);
      records.push(recordOf(message, setting.fifo));
    }
    return records;
  }

  delete(receipt: string): void {
    const message = this.#holderOf(receipt);
    if (message === undefined) return;
    this.#stored.delete(message);
    this.deleted.add(message.id);
    this.#agenda.after(1, this.#poll);
  }

  #hide(message: Stored | undefined, seconds: number): void {
    if (message === undefined) return;
    message.visibleAtMillis = this.#agenda.nowMillis + seconds * 1_000;
    this.#agenda.after(seconds * 1_000 + 1, this.#poll);
  }

  #holderOf(receipt: string): Stored | undefined {
    return [...this.#stored].find((message) => message.receipt === receipt);
  }

  #client(): FakeSqs {
    const { setting, retentionSeconds } = this.#trial;
    const sqs = fakeSqs({
      maxReceiveCount: setting.receives ?? 0,
      deadLetterQueue: setting.receives !== undefined,
      attributes: {
        VisibilityTimeout: `${setting.visibilitySeconds}`,
        MessageRetentionPeriod: `${retentionSeconds}`,
      },
    });
    sqs.answer('ChangeMessageVisibilityBatch', ({ Entries }) => {
      for (const entry of Entries) this.#hide(this.#holderOf(entry.ReceiptHandle), entry.VisibilityTimeout);
      return {};
    });
    sqs.answer('DeleteMessageBatch', ({ Entries }) => {
      for (const { ReceiptHandle } of Entries) this.delete(ReceiptHandle);
      return {};
    });
    sqs.answer('SendMessage', ({ MessageBody }) => {
      this.deadLetters.add(MessageBody);
      return { MessageId: 'parked' };
    });
    return sqs;
  }
}

function recordOf(message: Stored, fifo: boolean): SqsRecord {
  return {
    messageId: `message-${message.id}`,
    receiptHandle: message.receipt,
    body: message.id,
    attributes: {
      ApproximateReceiveCount: String(message.receives),
      SentTimestamp: String(startMillis),
      ApproximateFirstReceiveTimestamp: String(startMillis),
      ...(fifo && { MessageGroupId: message.group }),
    },
    messageAttributes: {},
    eventSource: 'aws:sqs',
    eventSourceARN: `arn:aws:sqs:us-east-1:000000000000:orders${fifo ? '.fifo' : ''}`,
    awsRegion: 'us-east-1',
  };
}
