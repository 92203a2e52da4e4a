import type {
  BatchResultErrorEntry,
  ChangeMessageVisibilityBatchCommandOutput,
  SQSClient,
} from '@aws-sdk/client-sqs';
import { warnOnce } from '../core/errors.ts';
import { type Delivery, type Ending, type Invocation, returned } from '../invocation/delivery.ts';
import { sqsSdk } from '../invocation/patient-sqs.ts';
import type { SqsBatchResponse } from '../message/record.ts';

/** A returned message and when it should be visible again. */
export interface Return {
  readonly receiptHandle: string;
  readonly visibleInMillis: number;
}

/** Sets when returned messages come back, queue by queue. */
export async function setVisibility(
  invocation: Invocation,
  returns: readonly (readonly [Delivery, Ending])[],
  signal: AbortSignal,
): Promise<void> {
  const byQueue = Map.groupBy(returns, ([{ record }]) => record.eventSourceARN);
  for (const [queueArn, messages] of byQueue) {
    const timed = messages.flatMap(([{ record }, ending]) =>
      ending.status === 'returned' &&
      ending.visibleInMillis !== undefined &&
      typeof record.receiptHandle === 'string'
        ? [{ receiptHandle: record.receiptHandle, visibleInMillis: ending.visibleInMillis }]
        : [],
    );
    if (timed.length === 0) continue;
    const queueUrl = await invocation.queueForAnswer(queueArn).url();
    if (queueUrl !== undefined) await returnMessages(invocation.sqs(), queueUrl, timed, signal);
  }
}

const entriesPerCall = 10;

/** Calls in the air at a time. An event may return thousands of messages. */
const callsAtATime = 10;

/**
 * Sets when returned messages come back, on the receipt they came with; nothing is ever sent again. A refusal
 * is harmless: the message then waits for the queue's own visibility timeout.
 */
export async function returnMessages(
  sqs: Pick<SQSClient, 'send'>,
  queueUrl: string,
  returns: readonly Return[],
  signal: AbortSignal,
): Promise<void> {
  await sendInBatches(returns, (batch) => returnBatch(sqs, queueUrl, batch, signal));
}

/** Calls `send` with as many items at a time as one call to SQS takes. */
export async function sendInBatches<Item>(
  items: readonly Item[],
  send: (batch: readonly Item[]) => Promise<void>,
): Promise<void> {
  for (const wave of chunksOf(chunksOf(items, entriesPerCall), callsAtATime))
    await Promise.all(wave.map(send));
}

function chunksOf<Item>(items: readonly Item[], size: number): readonly (readonly Item[])[] {
  return Array.from({ length: Math.ceil(items.length / size) }, (_, index) =>
    items.slice(index * size, (index + 1) * size),
  );
}

async function returnBatch(
  sqs: Pick<SQSClient, 'send'>,
  queueUrl: string,
  returns: readonly Return[],
  abortSignal: AbortSignal,
): Promise<void> {
  try {
    const { ChangeMessageVisibilityBatchCommand } = await sqsSdk();
    const answer: ChangeMessageVisibilityBatchCommandOutput = await sqs.send(
      new ChangeMessageVisibilityBatchCommand({
        QueueUrl: queueUrl,
        Entries: returns.map(({ receiptHandle, visibleInMillis }, index) => ({
          Id: String(index),
          ReceiptHandle: receiptHandle,
          VisibilityTimeout: Math.ceil(Math.min(Math.max(0, visibleInMillis), longestReturnMillis) / 1_000),
        })),
      }),
      { abortSignal },
    );
    const [refused] = answer?.Failed ?? [];
    if (refused !== undefined) tell(refused);
  } catch (error) {
    // Out of time is no refusal: the invocation is over, and that is told elsewhere.
    if (!abortSignal.aborted) tell({ Code: error instanceof Error ? error.name : undefined });
  }
}

function tell(refusal: Pick<BatchResultErrorEntry, 'Code'>): void {
  warnOnce(
    'visibility',
    `ChangeMessageVisibility was refused (${refusal.Code ?? 'unknown'}); these messages are retried after the queue's visibility timeout`,
  );
}

/** How long a message waits after so many tries; undefined leaves it to the queue. */
export function waitMillis({ settings }: Invocation, tries: number): number | undefined {
  const { backoff, store } = settings;
  return backoff === false ? undefined : backoffMillis(backoff, tries, store.ambient.chance());
}

/** Returned like a message that failed, by its receives: nothing else counts its tries. */
export function returnedAsFailed({ invocation, receives }: Delivery): Ending {
  return returned(waitMillis(invocation, receives), 'failed');
}

/** How failed messages wait. */
export interface BackoffRule {
  readonly minSeconds: number;
  readonly maxSeconds: number;
  readonly factor: number;
}

/**
 * Exponential by the number of tries so far, with jitter in the upper half, so that a burst of failures does
 * not come back as a burst.
 */
export function backoffMillis(rule: BackoffRule, tries: number, chance: number): number {
  // Nothing stays nothing; multiplied by a power beyond all numbers it would be none.
  const grown = rule.minSeconds === 0 ? 0 : rule.minSeconds * rule.factor ** Math.max(0, tries - 1);
  const seconds = Math.min(rule.maxSeconds, grown);
  return seconds * (0.5 + chance / 2) * 1_000;
}

/**
 * The longest a message can still be hidden. SQS counts 12 hours from the receive and refuses more, and nobody tells
 * when the receive was. It lies before the answer by the invocation (up to 90 minutes), a batching window of at most
 * five minutes and throttled tries, so two hours are left free.
 */
export const longestReturnMillis = 10 * 60 * 60 * 1_000;

/**
 * The answer Lambda understands, and no other: ids of this event, none blank, none twice. An id that is
 * empty or unknown makes AWS fail the whole batch, finished messages included.
 */
export function batchResponse(failedMessageIds: Iterable<string>): SqsBatchResponse {
  return {
    batchItemFailures: [...new Set(failedMessageIds)].map((itemIdentifier) => ({ itemIdentifier })),
  };
}
