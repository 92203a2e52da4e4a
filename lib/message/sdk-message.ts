import type { Message, MessageAttributeValue } from '@aws-sdk/client-sqs';
import { ConfigurationError, shown } from '../core/errors.ts';
import type { SqsMessageAttribute, SqsRecord } from './record.ts';

/**
 * Converts a message of the AWS SDK to the record that a consumer takes, for workers outside Lambda. Receive messages
 * with `['All']` as both `MessageSystemAttributeNames` and `MessageAttributeNames`. Otherwise follow-ups and redrives
 * are not recognised, and dead letters lose their attributes.
 *
 * @param queueArn the ARN of the queue that the message came from
 * @throws ConfigurationError if `queueArn` is not the ARN of a queue, or the message has no system attributes
 * @example
 * ```ts
 * import type { Message } from '@aws-sdk/client-sqs';
 *
 * const handleBatch = (messages: Message[], queueArn: string) =>
 *   handler({ Records: messages.map((message) => toSqsRecord(message, queueArn)) });
 * ```
 */
export function toSqsRecord(message: Message, queueArn: string): SqsRecord {
  if (!/^arn:[^:]+:sqs(:[^:]+){3}$/.test(queueArn)) {
    throw new ConfigurationError(
      `toSqsRecord: queueArn is ${shown(queueArn)}; give the queue's ARN, such as arn:aws:sqs:eu-west-1:111122223333:orders`,
    );
  }
  if (message.Attributes?.ApproximateReceiveCount === undefined) {
    throw new ConfigurationError(
      "toSqsRecord: the message has no ApproximateReceiveCount; receive it with ['All'] as MessageSystemAttributeNames (AttributeNames in an old SDK) and MessageAttributeNames",
    );
  }
  return toRecord(message, queueArn);
}

/**
 * One received message as Lambda's event source mapping hands it over: attributes are strings, message
 * attributes have lower-case names and base64, their digest is absent, and the queue is named by ARN only.
 */
export function toRecord(message: Message, queueArn: string): SqsRecord {
  return {
    messageId: message.MessageId ?? '',
    receiptHandle: message.ReceiptHandle ?? '',
    body: message.Body ?? '',
    attributes: { ...message.Attributes },
    messageAttributes: Object.fromEntries(
      Object.entries(message.MessageAttributes ?? {}).map(([name, value]) => [name, toAttribute(value)]),
    ),
    md5OfBody: message.MD5OfBody ?? '',
    eventSource: 'aws:sqs',
    eventSourceARN: queueArn,
    awsRegion: queueArn.split(':')[3] ?? '',
  };
}

/** Lambda hands over two empty lists with every attribute; SQS knows no lists. */
type LambdaAttribute = SqsMessageAttribute & {
  readonly stringListValues: readonly never[];
  readonly binaryListValues: readonly never[];
};

function toAttribute(value: MessageAttributeValue): LambdaAttribute {
  const content =
    value.BinaryValue === undefined
      ? { stringValue: value.StringValue }
      : { binaryValue: Buffer.from(value.BinaryValue).toString('base64') };
  return { ...content, stringListValues: [], binaryListValues: [], dataType: value.DataType ?? 'String' };
}
