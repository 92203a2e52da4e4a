import type { MessageAttributeValue, SendMessageCommandInput } from '@aws-sdk/client-sqs';
import type { ClaimRow } from '../core/words.ts';
import { errorSummary } from '../foreign-errors/error-summary.ts';
import { isFifoUrl } from '../handle/follow-ups.ts';
import type { Delivery, ReadDelivery } from '../invocation/delivery.ts';
import {
  boundTo,
  type OnceAttribute,
  onceAttributeName,
  onceAttributeText,
  readOnceAttribute,
} from '../message/once-attribute.ts';
import { sdkAttribute } from '../message/record.ts';

/**
 * The message for the dead-letter queue: body and attributes as they came, and one attribute of ours with the
 * story that the row of its parking tells. When there is no room the story gives way, first its texts, then all of it; the message never does.
 */
export function deadLetterMessage(
  delivery: ReadDelivery,
  row: ClaimRow,
  queueUrl: string,
): SendMessageCommandInput {
  const { record } = delivery;
  const group = record.attributes.MessageGroupId;
  const StringValue = delivery.trace?.['x-amzn-trace-id'];
  const isFifo = isFifoUrl(queueUrl);
  return {
    QueueUrl: queueUrl,
    MessageBody: record.body,
    MessageAttributes: withOnceAttribute(
      record.body,
      attributesOf(delivery),
      tellingsOf(storyAttribute(delivery, row)),
    ),
    MessageSystemAttributes: StringValue
      ? { AWSTraceHeader: { DataType: 'String', StringValue } }
      : undefined,
    MessageGroupId: group ?? (isFifo ? 'parked' : undefined),
    MessageDeduplicationId: isFifo ? `${row.parkId}-${delivery.messageId}` : undefined,
  };
}

/** The same without our attribute, for a queue that takes less than SQS at most does; if it had none, nothing. */
export function withoutStory(message: SendMessageCommandInput): SendMessageCommandInput | undefined {
  const { [onceAttributeName]: story, ...attributes } = message.MessageAttributes ?? {};
  return readOnceAttribute(story?.StringValue) && { ...message, MessageAttributes: attributes };
}

/** The user's attributes, byte for byte; ours is replaced, also one that was copied from another message. */
function attributesOf({ record }: Delivery): Record<string, MessageAttributeValue> {
  const ours =
    readOnceAttribute(record.messageAttributes[onceAttributeName]?.stringValue) && onceAttributeName;
  return Object.fromEntries(
    Object.entries(record.messageAttributes)
      .filter(([name]) => name !== ours)
      .map(([name, users]) => [name, sdkAttribute(users)]),
  );
}

function storyAttribute(delivery: ReadDelivery, row: ClaimRow): OnceAttribute {
  const { parkId, effects, lastError, parkedAt } = row;
  return {
    v: 1,
    scope: delivery.invocation.settings.scope,
    key: delivery.key,
    followUp: delivery.attribute?.followUp,
    parkId,
    messageId: delivery.originalMessageId,
    sentAt: delivery.oldestMillis,
    firstClaimedAt: row.firstClaimedAt,
    effects,
    source: delivery.record.eventSourceARN,
    reason: row.reason ?? 'parked',
    error: lastError === undefined ? undefined : toldError(lastError),
    receives: delivery.receives,
    attempts: row.attempts,
    parkedAt,
  };
}

/** An error as a row keeps it: `Name: message`, or words of ours. */
function toldError(text: string): NonNullable<OnceAttribute['error']> {
  const [, name, message = ''] = /^(\S+): (.*)$/s.exec(text) ?? [];
  return name === undefined ? errorSummary(text) : { name, message };
}

/** The story, and without its texts: whose work this is and how old it is. */
function tellingsOf(story: OnceAttribute): readonly OnceAttribute[] {
  const { error, reason, receives, attempts, parkedAt, ...identity } = story;
  return [story, identity];
}

/** SQS takes ten attributes and 1,048,576 bytes a message, names, types and values counted. */
const mostAttributes = 10;
const mostBytes = 1_048_576;

const dataType = 'String';

/** A message's attributes in the form the SDK takes. */
export type Attributes = Readonly<Record<string, MessageAttributeValue>>;

/**
 * The message's attributes with ours among them: the first telling that fits. Metadata gives way, the message
 * never does: when none fits, they stay as they are.
 */
export function withOnceAttribute(
  body: string,
  attributes: Attributes,
  tellings: readonly OnceAttribute[],
): Record<string, MessageAttributeValue> {
  const room = roomFor(body, attributes);
  const bound = tellings.map((telling) => boundTo(telling, body));
  // The binding is left out before the identity is.
  const unbound = tellings.slice(-1).map((telling) => ({ ...telling, bound: undefined }));
  const text = [...bound, ...unbound]
    .map(onceAttributeText)
    .find((telling) => Buffer.byteLength(telling) <= room);
  return { ...attributes, ...(text && { [onceAttributeName]: { DataType: dataType, StringValue: text } }) };
}

/** Bytes left for the text of our attribute. A user's own attribute of its name is the user's, and leaves none. */
function roomFor(body: string, attributes: Attributes): number {
  if (Object.keys(attributes).length >= mostAttributes || onceAttributeName in attributes) return 0;
  const taken = Buffer.byteLength(body) + bytesOf(attributes) + onceAttributeName.length + dataType.length;
  return mostBytes - taken;
}

function bytesOf(attributes: Attributes): number {
  return Object.entries(attributes).reduce(
    (bytes, [name, { DataType = '', StringValue = '', BinaryValue }]) =>
      bytes + Buffer.byteLength(name + DataType + StringValue) + (BinaryValue?.byteLength ?? 0),
    0,
  );
}
