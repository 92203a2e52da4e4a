// A line of `dlq export`: how it is written, and how `local --send` reads it.
import type { MessageAttributeValue } from '@aws-sdk/client-sqs';
import { visible } from '../terminal/output.ts';
import { reasonOf } from './dead-letter.ts';
import { errorOf } from './dead-letter-view.ts';
import type { Seen } from './look.ts';
import { openSteps } from './steps.ts';

/** Every line has the same members, so that it fits a table. What is not known is `null`. */
export function exportLine({ letter, claim }: Pick<Seen, 'letter' | 'claim'>, nowMillis: number): string {
  const open = claim.status === 'found' ? openSteps(claim.row, nowMillis) : [];
  const attributes = Object.entries(letter.attributes).map(([name, { BinaryValue, ...rest }]) => [
    name,
    { ...rest, BinaryValue: BinaryValue && Buffer.from(BinaryValue).toString('base64') },
  ]);
  const json = JSON.stringify({
    id: letter.messageId,
    scope: letter.once?.scope ?? null,
    key: letter.once?.key ?? null,
    reason: reasonOf(letter),
    error: errorOf(letter) ?? null,
    unknownSteps: claim.status === 'unknown' ? null : open.map(({ name }) => name),
    group: letter.groupId ?? null,
    // As text, so that no reader rounds its numbers.
    body: letter.body,
    attributes: Object.fromEntries(attributes),
  });
  // Some readers end a line at these two.
  return `${visible(json).replaceAll('\u2028', '\\u2028').replaceAll('\u2029', '\\u2029')}\n`;
}

/** A dead letter as its sender sent it. */
export interface LocalMessage {
  readonly body: string;
  readonly attributes?: Record<string, MessageAttributeValue>;
  readonly groupId?: string | undefined;
}

type Members = Readonly<Record<string, unknown>>;

/** Tells a line of an export from a user's body, which may well have an `id`, a `body` and `attributes`. */
export function isExported(value: unknown): value is Members {
  return ['id', 'reason', 'unknownSteps', 'body'].every((name) => name in Object(value));
}

/** @throws Error for a line that was damaged. Its text continues "line 3 of the file". */
export function messageOfExported({ body, attributes, group }: Members): LocalMessage {
  if (typeof body !== 'string' || body === '')
    throw new Error('is a dead letter whose "body" is empty or not a string');
  return {
    body,
    attributes: Object.fromEntries(
      Object.entries(Object(attributes)).map(([name, value]) => [name, attributeOf(Object(value))]),
    ),
    groupId: typeof group === 'string' ? group : undefined,
  };
}

function attributeOf({ DataType, StringValue, BinaryValue }: Members): MessageAttributeValue {
  if (typeof DataType === 'string') {
    if (typeof StringValue === 'string') return { DataType, StringValue };
    if (typeof BinaryValue === 'string') return { DataType, BinaryValue: Buffer.from(BinaryValue, 'base64') };
  }
  throw new Error('has an attribute that lacks "DataType", or a string as "StringValue" or "BinaryValue"');
}
