import { randomUUID } from 'node:crypto';
import { createInterface, type Interface } from 'node:readline';
import { SendMessageCommand, type SQSClient } from '@aws-sdk/client-sqs';
import { isFifoArn } from '../../lib/message/record.ts';
import type { LocalAws } from '../../testing/aws/local-aws.ts';
import type { QueuePair } from '../../testing/aws/queues.ts';
import type { LocalMessage } from '../dead-letters/export-line.ts';
import { errorText } from '../terminal/output.ts';
import { decodeText } from '../terminal/text-file.ts';

/** Where messages are sent, and which field of the body is their group. */
export interface Place {
  readonly sqs: SQSClient;
  readonly queueUrl: string;
  readonly fifo: boolean;
  readonly group: string | undefined;
}

/** @throws Error for --group on a standard queue */
export function placeOf(
  aws: LocalAws,
  { queueUrl, queueArn }: Pick<QueuePair, 'queueUrl' | 'queueArn'>,
  group: string | undefined,
): Place {
  const fifo = isFifoArn(queueArn);
  if (group !== undefined && !fifo)
    throw new Error('--group is for FIFO queues; give --fifo, or leave it out');
  return { sqs: aws.sqs(), queueUrl, fifo, group };
}

/** Sends a body, or a dead letter with its attributes. That keeps its group, unless --group names a field. */
export async function sendLine(
  { sqs, queueUrl, fifo, group }: Place,
  line: string | LocalMessage,
): Promise<void> {
  const { body, attributes, groupId }: LocalMessage = typeof line === 'string' ? { body: line } : line;
  const MessageGroupId = group === undefined ? (groupId ?? oneGroup) : groupOf(body, group);
  // A line sent twice is meant twice, but a FIFO queue would drop the second.
  const order = fifo ? { MessageGroupId, MessageDeduplicationId: randomUUID() } : {};
  await sqs.send(
    new SendMessageCommand({
      QueueUrl: queueUrl,
      MessageBody: body,
      MessageAttributes: attributes,
      ...order,
    }),
  );
}

const oneGroup = 'local';

function groupOf(line: string, field: string): string {
  try {
    const value: unknown = (JSON.parse(line) as Record<string, unknown> | null)?.[field];
    return value === undefined || value === null || value === '' ? oneGroup : String(value);
  } catch {
    // People also send invalid JSON, to see it parked.
    return oneGroup;
  }
}

export function sendTypedLines(place: Place): Interface {
  // A piped file may not be UTF-8. Latin-1 keeps its bytes as they are.
  const typed = createInterface({ input: process.stdin.setEncoding('latin1') });
  let last = Promise.resolve();
  typed.on('line', (line) => {
    if (line.trim() === '') return;
    // One after the other, so that pasted lines reach a FIFO queue in order.
    last = last
      .then(() => sendLine(place, decodeText(Buffer.from(line, 'latin1'), 'The input')))
      .catch((error: Error) => console.error(errorText(error, 'Not sent: ')));
  });
  return typed;
}
