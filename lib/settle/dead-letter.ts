import type { SendMessageCommandInput, SendMessageCommandOutput } from '@aws-sdk/client-sqs';
import { retriesByQueue } from '../claim/attempts.ts';
import { type ClaimRow, letGoReason, refOf } from '../core/words.ts';
import { lastErrorOf } from '../foreign-errors/error-summary.ts';
import { isNamed, toError } from '../foreign-errors/thrown.ts';
import {
  acknowledged,
  type Delivery,
  type Ending,
  type ReadDelivery,
  returned,
} from '../invocation/delivery.ts';
import { persist, tell } from '../invocation/invocation.ts';
import { sqsSdk } from '../invocation/patient-sqs.ts';
import { deadLetterMessage, withoutStory } from './dead-letter-message.ts';
import { returnedAsFailed } from './visibility.ts';

/** How many more deliveries SQS will make after this one; `Infinity` where no limit is known. */
export async function receivesLeft({ invocation, record, receives }: Delivery): Promise<number> {
  const maxReceiveCount = await invocation.queueOf(record.eventSourceARN).maxReceiveCount();
  return (maxReceiveCount ?? Number.POSITIVE_INFINITY) - receives;
}

/** Whether SQS will move the message away by itself after this delivery, without a word why. */
export async function isLastDelivery(delivery: Delivery): Promise<boolean> {
  return (await receivesLeft(delivery)) <= 0;
}

/** The same before user code runs: a first delivery, of which most messages have no other, is spared the lookup. */
export function isLastRedelivery(delivery: Delivery): boolean | Promise<boolean> {
  return delivery.receives > 1 && isLastDelivery(delivery);
}

/** Where a message is parked, as far as that can be found out within the invocation's time. */
export function deadLetterQueueOf({ invocation, record }: Delivery): Promise<string | undefined> {
  return invocation.queueOf(record.eventSourceARN).deadLetterQueueUrl();
}

/** Sends what the row tells to the dead-letter queue: for the first time, again after a crash, or for a second message. */
export async function sendParked(delivery: ReadDelivery, row: ClaimRow, error?: unknown): Promise<Ending> {
  const { invocation } = delivery;
  const { store } = invocation.settings;
  const reason = reasonOf(row);
  const queueUrl = await deadLetterQueueOf(delivery);
  if (queueUrl === undefined) return parkFailed(delivery, reason, undefined);
  tell(delivery, 'sending', { reason });
  try {
    await send(delivery, deadLetterMessage(delivery, row, queueUrl));
  } catch (thrown) {
    return parkFailed(delivery, reason, toError(thrown));
  }
  // The queue has the message, so it may be acknowledged even if the table cannot be told any more.
  if (row.messageId === delivery.messageId && row.status !== 'completed') {
    await persist(invocation, (limit) => store.markParked(refOf(row), limit));
  }
  tell(delivery, 'parked', { reason, attempt: row.attempts, fence: row.fence, ...thrownBy(error) });
  return acknowledged(() => ({ status: 'parked', reason }));
}

/** What SQS says when it does not like the message itself, such as its size. */
const contentRefusals = ['InvalidParameterValue', 'InvalidParameterValueException', 'InvalidMessageContents'];

/** @throws whatever says that the queue did not take it: only an answer that names the message is an acceptance */
async function send(delivery: Delivery, message: SendMessageCommandInput): Promise<void> {
  const { invocation } = delivery;
  try {
    const { SendMessageCommand } = await sqsSdk();
    const command = new SendMessageCommand(message);
    const answer: SendMessageCommandOutput = await invocation
      .sqs()
      .send(command, { abortSignal: invocation.signal });
    if (answer?.MessageId === undefined) {
      throw new Error('the dead-letter queue answered without a message id');
    }
  } catch (error) {
    // A queue may take less than SQS at most does. The story gives way then too; the row keeps it.
    const bare = contentRefusals.some((name) => isNamed(error, name)) ? withoutStory(message) : undefined;
    if (bare === undefined) throw error;
    await send(delivery, bare);
  }
}

/** The message is left to the queue's own redrive policy. */
export function parkFailed(delivery: Delivery, reason: string, error: unknown): Ending {
  tell(delivery, 'park-failed', { reason, ...thrownBy(error) });
  return returnedAsFailed(delivery);
}

/**
 * Another message of a key whose work waits for a person, or was parked in this very event: it joins the parked one in
 * the dead-letter queue and names the same parking. The first of them that comes back runs, the others are duplicates.
 */
export async function parkBeside(delivery: ReadDelivery, row: ClaimRow): Promise<Ending> {
  return (await isHeld(delivery, row.reason))
    ? hold(delivery, row, reasonOf(row))
    : sendParked(delivery, row);
}

/** How long follow-ups are retried after an outage, whose receives say nothing about failed sends. */
const sendingMillis = 15 * 60_000;

/**
 * The work is done, and SQS does not take what follows from it. The message comes back until it does, and at the limit
 * it goes to the dead-letter queue: a redrive sends what is left, and nothing runs again.
 */
export async function oweFollowUps(delivery: ReadDelivery, row: ClaimRow, error: Error): Promise<Ending> {
  const { store, maxAttempts } = delivery.invocation.settings;
  const nowMillis = store.ambient.wallMillis();
  const mayRetry =
    row.outageSince === undefined
      ? delivery.receives < maxAttempts || ((await retriesByQueue(delivery)) ?? 0) > 0
      : nowMillis - (row.settledAt ?? nowMillis) < sendingMillis;
  if (mayRetry && !(await isLastDelivery(delivery))) return returnedAsFailed(delivery);
  return parkBeside(delivery, {
    ...row,
    // Recorded with the outcome, so every try to send it names the same parking.
    parkId: row.owner,
    parkedAt: nowMillis,
    reason: 'follow-ups-unsent',
    ...lastErrorOf(error),
  });
}

/** `fifoPoison: 'hold'`: a group that is held asks for its head again this often. */
export const heldMillis = 15 * 60 * 1_000;

/**
 * Whether a message is held for a person instead of being parked, and its FIFO group with it. Not when a
 * person let go of it (`claims release --park`), and not on the last delivery before SQS moves it away: the
 * group goes on then in any case, so the message had better leave with its story.
 */
export async function isHeld(delivery: Delivery, reason: string | undefined): Promise<boolean> {
  const isHolding = delivery.invocation.settings.fifoPoison === 'hold' && delivery.fifoGroup !== undefined;
  return isHolding && reason !== letGoReason && !(await isLastDelivery(delivery));
}

/** The group waits for a person, who lets it go with `sqs-once claims release`. */
export function hold(delivery: Delivery, row: ClaimRow, reason: string, error?: unknown): Ending {
  const { attempts: attempt, fence } = row;
  tell(delivery, 'failed', { reason: `held: ${reason}`, attempt, fence, ...thrownBy(error) });
  return returned(heldMillis);
}

function reasonOf({ reason = 'parked' }: ClaimRow): string {
  return reason;
}

/** An error as it was thrown; a row keeps only its text, which is told by `reason` already. */
function thrownBy(error: unknown): { readonly error?: Error } {
  return error instanceof Error ? { error } : {};
}
