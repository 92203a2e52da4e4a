import { setTimeout } from 'node:timers/promises';
import {
  ChangeMessageVisibilityCommand,
  DeleteMessageBatchCommand,
  ReceiveMessageCommand,
  SendMessageCommand,
  SetQueueAttributesCommand,
  type SQSClient,
} from '@aws-sdk/client-sqs';
import { claimReader } from '../../../cli/dead-letters/claims.ts';
import { look, type Seen } from '../../../cli/dead-letters/look.ts';
import { countsOf, type DeadLetterQueue, findQueue } from '../../../cli/dead-letters/queue.ts';
import {
  type RedriveEnd,
  type Redriven,
  type RedriveOptions,
  redrive,
} from '../../../cli/dead-letters/redrive.ts';
import { toRecord } from '../../../cli/runner/record.ts';
import type { Attempt } from '../../../lib/api/attempt.ts';
import type { MessageHandler } from '../../../lib/api/options.ts';
import { consumeOnce } from '../../../lib/consumer/consumer.ts';
import type { ClaimRow } from '../../../lib/core/words.ts';
import { rowKey } from '../../../lib/message/key.ts';
import type { SqsRecord } from '../../../lib/message/record.ts';
import { dynamoClaims } from '../../../lib/store/dynamo.ts';
import type { LocalAws } from '../../../testing/aws/local-aws.ts';
import type { QueuePair } from '../../../testing/aws/queues.ts';

/** A queue with its dead-letter queue and a consumer of its own, on real emulators. */
export interface Road extends QueuePair {
  readonly scope: string;
  readonly deadLetters: DeadLetterQueue;
  send(
    id: string,
    more?: { readonly group?: string; readonly attributes?: number; readonly body?: string },
  ): Promise<void>;
  /** Sends straight to the dead-letter queue, as SQS moves a message there: without a story. */
  deadLetter(id: string, attributes?: number): Promise<void>;
  /** Takes the redrive policy away: SQS no longer says whose dead-letter queue it is. */
  forget(): Promise<void>;
  /** One receive, handled; what was acknowledged is deleted, unless that gets lost. */
  deliver(options?: { readonly acknowledge?: boolean }): Promise<Delivered>;
  /** Delivers until the queue has nothing to give. */
  drain(): Promise<void>;
  /** Keeps delivering beside what the test does, as an event source mapping does. Answers how to end it. */
  consume(): () => Promise<void>;
  /** Makes received messages visible again at once. */
  reveal(records: readonly SqsRecord[]): Promise<void>;
  /** While an id is in here, its message fails with the error. */
  readonly trouble: Map<string, Error>;
  /** Ids the handler completed, in order, and the records they came in. */
  readonly completed: string[];
  readonly records: SqsRecord[];
  redrive(
    options?: Partial<RedriveOptions> & { readonly by?: typeof redrive },
  ): Promise<RedriveEnd & { readonly outcomes: readonly Redriven[] }>;
  /** What `dlq list` finds. */
  look(): Promise<readonly Seen[]>;
  /** Messages in the dead-letter queue. */
  left(): Promise<number>;
  row(key: string): Promise<ClaimRow | undefined>;
}

export interface Delivered {
  readonly records: readonly SqsRecord[];
  readonly failed: readonly string[];
}

export interface RoadOptions {
  readonly fifo?: boolean;
  /** The key of every message, instead of its id. */
  readonly key?: string;
  /** SQS as the consumer sees it. */
  readonly sqs?: Pick<SQSClient, 'send'>;
  readonly fifoPoison?: 'continue' | 'hold';
  /** What the handler does before it completes. */
  readonly work?: (attempt: Attempt, id: string) => Promise<void>;
  /** Reads a body. @default JSON */
  readonly parse?: (text: string) => { readonly id: string };
  /** After how many receives SQS moves a message away itself. */
  readonly maxReceiveCount?: number;
}

let roads = 0;

export async function openRoad(aws: LocalAws, tableName: string, options: RoadOptions = {}): Promise<Road> {
  const { fifo = false, key, sqs: consumerSqs = aws.sqs(), fifoPoison = 'continue' } = options;
  const { parse = JSON.parse, maxReceiveCount = 50 } = options;
  roads += 1;
  const scope = `road-${roads}`;
  const pair = await aws.createQueuePair({
    name: scope,
    fifo,
    maxReceiveCount,
    visibilityTimeoutSeconds: 30,
  });
  const claims = dynamoClaims({ client: aws.dynamo(), tableName });
  const trouble = new Map<string, Error>();
  const completed: string[] = [];
  const records: SqsRecord[] = [];
  const handler: MessageHandler<{ readonly id: string }> = async ({ body, record }, attempt) => {
    const error = trouble.get(body.id);
    if (error !== undefined) throw error;
    await options.work?.(attempt, body.id);
    completed.push(body.id);
    records.push(record);
  };
  const lambda = consumeOnce(
    {
      scope,
      claims,
      sqs: consumerSqs,
      fifoPoison,
      queueUrl: pair.queueUrl,
      deadLetterQueueUrl: pair.deadLetterQueueUrl,
      partialResponses: true,
      observers: [],
      backoff: { minSeconds: 0, maxSeconds: 0 },
      maxAttempts: 2,
      parse,
      ...(key !== undefined ? { key: () => key } : {}),
    },
    handler,
  );
  const deadLetters = await findQueue(aws.sqs(), pair.deadLetterQueueUrl);
  const sqs = aws.sqs();

  async function sendTo(QueueUrl: string, body: string, group: string, attributes: number): Promise<void> {
    await sqs.send(
      new SendMessageCommand({
        QueueUrl,
        MessageBody: body,
        MessageAttributes: attributesOf(attributes),
        ...(fifo ? { MessageGroupId: group } : {}),
      }),
    );
  }

  async function reveal(records: readonly SqsRecord[]): Promise<void> {
    for (const { receiptHandle: ReceiptHandle } of records) {
      await sqs.send(
        new ChangeMessageVisibilityCommand({ QueueUrl: pair.queueUrl, ReceiptHandle, VisibilityTimeout: 0 }),
      );
    }
  }

  async function deliver({ acknowledge = true } = {}): Promise<Delivered> {
    const { Messages = [] } = await sqs.send(
      new ReceiveMessageCommand({
        QueueUrl: pair.queueUrl,
        MaxNumberOfMessages: 10,
        MessageSystemAttributeNames: ['All'],
        MessageAttributeNames: ['All'],
      }),
    );
    const records = Messages.map((message) => toRecord(message, pair.queueArn));
    if (records.length === 0) return { records, failed: [] };
    const { batchItemFailures } = await lambda({ Records: records });
    const failed = batchItemFailures.map(({ itemIdentifier }) => itemIdentifier);
    const done = records.filter(({ messageId }) => !failed.includes(messageId));
    if (!acknowledge) await reveal(done);
    else if (done.length > 0) await remove(done);
    return { records, failed };
  }

  async function remove(records: readonly SqsRecord[]): Promise<void> {
    const Entries = records.map(({ receiptHandle }, index) => ({
      Id: String(index),
      ReceiptHandle: receiptHandle,
    }));
    await sqs.send(new DeleteMessageBatchCommand({ QueueUrl: pair.queueUrl, Entries }));
  }

  return {
    ...pair,
    scope,
    deadLetters,
    trouble,
    completed,
    records,
    send: (id, { group = 'a', attributes = 1, body = JSON.stringify({ id }) } = {}) =>
      sendTo(pair.queueUrl, body, group, attributes),
    deadLetter: (id, attributes = 1) =>
      sendTo(pair.deadLetterQueueUrl, JSON.stringify({ id }), 'a', attributes),
    async forget() {
      const Attributes = { RedrivePolicy: '' };
      await sqs.send(new SetQueueAttributesCommand({ QueueUrl: pair.queueUrl, Attributes }));
    },
    deliver,
    reveal,
    async drain() {
      while ((await deliver()).records.length > 0);
    },
    consume() {
      let ended = false;
      const running = (async () => {
        while (!ended) if ((await deliver()).records.length === 0) await setTimeout(20);
      })();
      return async () => {
        ended = true;
        await running;
      };
    },
    async redrive({ by = redrive, ...options } = {}) {
      const outcomes: Redriven[] = [];
      const end = await by({
        sqs,
        queue: deadLetters,
        readClaim: claimReader(claims),
        selection: {},
        dryRun: false,
        onOutcome: (outcome) => void outcomes.push(outcome),
        ...options,
      });
      return { ...end, outcomes };
    },
    async look() {
      const readClaim = claimReader(claims);
      const { found, pass } = await look({ sqs, queue: deadLetters, readClaim, selection: {}, limit: 1_000 });
      await pass.end();
      return found;
    },
    async left() {
      const { visible, inFlight } = await countsOf(sqs, pair.deadLetterQueueUrl);
      return visible + inFlight;
    },
    row: (key) => claims.read(rowKey(scope, key), { timeoutMillis: 5_000 }),
  };
}

function attributesOf(count: number) {
  return Object.fromEntries(
    Array.from({ length: count }, (_, place) => [
      `a${place}`,
      { DataType: 'String', StringValue: String(place) },
    ]),
  );
}
