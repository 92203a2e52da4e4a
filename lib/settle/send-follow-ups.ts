import type { SendMessageBatchRequestEntry, SQSClient } from '@aws-sdk/client-sqs';
import { toError, withMessage } from '../foreign-errors/thrown.ts';
import { type FollowUpRecord, followUpFrom, isFifoUrl } from '../handle/follow-ups.ts';
import { sqsSdk } from '../invocation/patient-sqs.ts';
import { boundTo, onceAttributeName } from '../message/once-attribute.ts';
import { sdkAttribute } from '../message/record.ts';

/** SQS takes ten messages a call. Its limit of 1 MiB is out of reach: a row holds less. */
const mostEntries = 10;

/** What is out after a round of sending. */
export interface FollowUpsSent {
  /** The follow-ups up to this one are out. One after it may be out too: it will be sent again, under its key. */
  readonly sent: number;
  readonly all: boolean;
  /** Why not all are out, when they are not. */
  readonly error?: Error;
}

export interface SendFollowUpsOptions {
  readonly signal?: AbortSignal;
  /** Told the place of every follow-up SQS has taken. */
  readonly onSent?: (index: number) => void;
}

interface Waiting {
  readonly index: number;
  readonly record: FollowUpRecord;
}

/**
 * Sends what a row still owes, from `alreadySent` on. Queues are served beside each other, each in order and
 * up to its first failure; only what SQS lists as successful counts. Never throws.
 */
export async function sendFollowUps(
  sqs: Pick<SQSClient, 'send'>,
  texts: readonly string[],
  alreadySent: number,
  { signal, onSent }: SendFollowUpsOptions = {},
): Promise<FollowUpsSent> {
  const waiting: Waiting[] = [];
  let sent = Math.min(alreadySent, texts.length);
  let error: Error | undefined;
  const failed = (thrown: unknown) => {
    error ??= toError(thrown);
  };
  try {
    for (const text of texts.slice(sent)) {
      waiting.push({ index: sent + waiting.length, record: followUpFrom(text) });
    }
  } catch (cause) {
    // A newer version of this code wrote it: those before it can go.
    failed(new Error(`follow-up ${sent + waiting.length} cannot be read`, { cause }));
  }
  const out = new Set<number>();
  const taken = (index: number) => {
    out.add(index);
    onSent?.(index);
  };
  const queues = Map.groupBy(waiting, ({ record }) => record.queueUrl);
  await Promise.all([...queues].map((queue) => sendInOrder(sqs, queue, taken, signal).catch(failed)));
  while (out.has(sent)) sent += 1;
  if (sent === texts.length) return { sent, all: true };
  return { sent, all: false, ...(error === undefined ? {} : { error }) };
}

/** @throws at the first that SQS does not take */
async function sendInOrder(
  sqs: Pick<SQSClient, 'send'>,
  [QueueUrl, waiting]: readonly [string, readonly Waiting[]],
  taken: (index: number) => void,
  signal: AbortSignal | undefined,
): Promise<void> {
  const { SendMessageBatchCommand } = await sqsSdk();
  for (let rest = waiting; rest.length > 0; ) {
    signal?.throwIfAborted();
    const batch = nextBatch(QueueUrl, rest);
    const command = new SendMessageBatchCommand({ QueueUrl, Entries: batch.map(entryOf) });
    const { Successful = [], Failed = [] } = await sqs
      .send(command, signal && { abortSignal: signal })
      .catch((thrown: unknown) => {
        throw namingQueue(QueueUrl, toError(thrown));
      });
    for (const { Id } of Successful) taken(Number(Id));
    const left = batch.find(({ index }) => !Successful.some(({ Id }) => Id === String(index)));
    if (left !== undefined) {
      const code = Failed.find(({ Id }) => Id === String(left.index))?.Code ?? 'without a reason';
      throw new Error(`SQS did not take follow-up ${left.index}: ${code} (queue ${QueueUrl})`);
    }
    rest = rest.slice(batch.length);
  }
}

/** SQS's "The specified queue does not exist" does not say which one. */
function namingQueue(queueUrl: string, error: Error): Error {
  return withMessage(error, `${error.message} (queue ${queueUrl})`);
}

/**
 * As many as go into one call. Of a FIFO group only one: a call may fail for its first entry and succeed for
 * its second, and then the group's order would be lost.
 */
function nextBatch(queueUrl: string, waiting: readonly Waiting[]): readonly Waiting[] {
  const groups = waiting.slice(0, mostEntries).map(({ record }) => record.groupId);
  const again = isFifoUrl(queueUrl) ? groups.findIndex((group, place) => groups.indexOf(group) < place) : -1;
  return waiting.slice(0, again === -1 ? mostEntries : again);
}

function entryOf({ index, record }: Waiting): SendMessageBatchRequestEntry {
  const { key, queueUrl, body, attributes = {}, groupId, delaySeconds } = record;
  const once = boundTo({ v: 1, followUp: key }, body);
  return {
    Id: String(index),
    MessageBody: body,
    MessageAttributes: {
      ...Object.fromEntries(Object.entries(attributes).map(([name, value]) => [name, sdkAttribute(value)])),
      [onceAttributeName]: { DataType: 'String', StringValue: JSON.stringify(once) },
    },
    DelaySeconds: delaySeconds,
    MessageGroupId: groupId,
    MessageDeduplicationId: isFifoUrl(queueUrl) ? key : undefined,
  };
}
