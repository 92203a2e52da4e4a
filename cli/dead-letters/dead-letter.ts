import type { Message, MessageAttributeValue } from '@aws-sdk/client-sqs';
import { parkReasons } from '../../lib/core/words.ts';
import {
  belongsTo,
  type OnceAttribute,
  onceAttributeName,
  readOnceAttribute,
} from '../../lib/message/once-attribute.ts';

/** A message in a dead-letter queue, as it was received. */
export interface DeadLetter {
  readonly messageId: string;
  readonly receiptHandle: string;
  readonly body: string;
  /** The user's attributes, without ours. */
  readonly attributes: Readonly<Record<string, MessageAttributeValue>>;
  /** False for a message with an attribute named `__proto__`, whose value AWS's SDK loses. */
  readonly isComplete: boolean;
  /** Our attribute, when the message has one that was written for its body. */
  readonly once: OnceAttribute | undefined;
  readonly groupId: string | undefined;
  /** When it was first sent, as far as is known, epoch milliseconds. */
  readonly sentAtMillis: number;
  /** When it was sent under its id here, by SQS's clock, epoch milliseconds. */
  readonly arrivedAtMillis: number;
  readonly receives: number;
  /** ARN of the queue from which SQS moved it here by itself. */
  readonly movedFrom: string | undefined;
}

/** The reason of messages that we did not park. It is filtered by like the reasons of parking. */
export const deadLetteredReason = 'dead-lettered';

/** All that a list shows. `parked`: the reason had no room in the message. */
export const knownReasons: readonly string[] = [...parkReasons, 'parked', deadLetteredReason];

/** What is read of what SQS itself knows of a message. */
export const systemAttributes = [
  'SentTimestamp',
  'ApproximateReceiveCount',
  'MessageGroupId',
  'DeadLetterQueueSourceArn',
] as const;

export function readDeadLetter(message: Message, nowMillis: number): DeadLetter {
  const { Attributes: system = {} } = message;
  const given = message.MessageAttributes ?? {};
  const ours = readOnceAttribute(given[onceAttributeName]?.StringValue);
  const once = ours && belongsTo(ours, message.Body ?? '') ? ours : undefined;
  const sentAtMillis = Number(system.SentTimestamp ?? nowMillis);
  return {
    messageId: message.MessageId ?? '',
    receiptHandle: message.ReceiptHandle ?? '',
    body: message.Body ?? '',
    attributes: Object.fromEntries(
      Object.entries(given)
        .filter(([name, value]) => value !== undefined && (ours === undefined || name !== onceAttributeName))
        .map(([name, value]) => [name, attributeOf(value)]),
    ),
    isComplete:
      Object.getPrototypeOf(given) === Object.prototype &&
      Object.values(given).every((value) => value !== undefined),
    once,
    groupId: system.MessageGroupId,
    sentAtMillis: Math.min(sentAtMillis, once?.sentAt ?? sentAtMillis),
    arrivedAtMillis: Number(system.SentTimestamp ?? 0),
    receives: Number(system.ApproximateReceiveCount ?? 1),
    movedFrom: system.DeadLetterQueueSourceArn,
  };
}

/** What can be sent again: the lists SQS knows and does not implement stay out. */
function attributeOf({ DataType, StringValue, BinaryValue }: MessageAttributeValue): MessageAttributeValue {
  return {
    DataType,
    ...(StringValue !== undefined ? { StringValue } : {}),
    ...(BinaryValue !== undefined ? { BinaryValue } : {}),
  };
}

/**
 * The parking this message lies here for; undefined when SQS brought it. A redriven message that SQS moved
 * back here still has our attribute, and is told by its mark or by where SQS says it comes from.
 */
export function parkingOf({ once, movedFrom }: DeadLetter): OnceAttribute | undefined {
  return once?.parkId !== undefined && once.redrive === undefined && movedFrom === undefined
    ? once
    : undefined;
}

/** Why it lies here, in a word people filter by. */
export function reasonOf(letter: DeadLetter): string {
  const parking = parkingOf(letter);
  return parking === undefined ? deadLetteredReason : (parking.reason ?? 'parked');
}

/** After these, nobody knows whether the work was done, and a redrive runs it again. */
export const uncertainReasons: readonly string[] = ['abandoned', 'beyond-retention'];

export function mayHaveRun(letter: DeadLetter): boolean {
  return uncertainReasons.includes(reasonOf(letter));
}

/** The id the message had when it was first sent. */
export function firstMessageIdOf({ once, messageId }: DeadLetter): string {
  return once?.messageId ?? messageId;
}

/** The ids by which a person can name it. The `local` command prints the first eight characters of an id. */
export function idsOf(letter: DeadLetter): readonly string[] {
  const first = firstMessageIdOf(letter);
  const short = /^[\da-f]{8}(?=-)/.exec(first)?.[0];
  return [letter.messageId, first, short, letter.once?.parkId].filter((id) => id !== undefined);
}

/** Which dead letters are meant. What is not given takes all; of one list any may fit, of several lists each must. */
export interface Selection {
  readonly reasons?: readonly string[] | undefined;
  readonly keys?: readonly string[] | undefined;
  readonly groups?: readonly string[] | undefined;
  /** Ids of the message here, of the message when it was first sent, or of its parking. */
  readonly messages?: readonly string[] | undefined;
  /** Texts that the body contains, exactly as they are written there. */
  readonly contains?: readonly string[] | undefined;
  /** Leaves out the messages that name another consumer. */
  readonly scope?: string | undefined;
  /** Message ids here, and nothing else that a message says of itself. */
  readonly here?: ReadonlySet<string>;
}

export function isSelected(
  letter: DeadLetter,
  { reasons, keys, groups, messages, contains, scope, here }: Selection,
): boolean {
  return (
    here?.has(letter.messageId) !== false &&
    fits(reasons, reasonOf(letter)) &&
    fits(keys, letter.once?.key) &&
    fits(groups, letter.groupId) &&
    fits(messages, ...idsOf(letter)) &&
    (scope === undefined || scope === (letter.once?.scope ?? scope)) &&
    contains?.some((text) => letter.body.includes(text)) !== false
  );
}

/**
 * Whether a redrive passes over it. A message whose key was used before with another payload is refused again
 * whatever the release, unless somebody changed the first one's row; so it comes back only when it is named.
 */
export function isLeftOut(letter: DeadLetter, { reasons, messages, here }: Selection): boolean {
  const isNamed = [reasons, messages, here].some((list) => list !== undefined);
  return !isNamed && reasonOf(letter) === 'key-reused';
}

export function selectsAll(selection: Selection): boolean {
  return Object.values(selection).every((list) => list === undefined);
}

function fits(wanted: readonly string[] | undefined, ...values: readonly (string | undefined)[]): boolean {
  return wanted === undefined || values.some((value) => value !== undefined && wanted.includes(value));
}
