import type { AttemptFollowUps, FollowUp } from '../api/attempt.ts';
import { refuseLate, refuseUnknown } from '../core/checks.ts';
import { LimitExceededError, shown } from '../core/errors.ts';
import { onceAttributeName } from '../message/once-attribute.ts';
import type { SqsMessageAttribute } from '../message/record.ts';
import { derivedKey } from './effect-key.ts';
import { LimitWatch } from './limit-watch.ts';

/** A follow-up as it lies in the claim's row, until it is sent. */
export interface FollowUpRecord {
  /** Derived from the parent message and the place among its follow-ups. */
  readonly key: string;
  readonly queueUrl: string;
  readonly body: string;
  readonly attributes?: Readonly<Record<string, SqsMessageAttribute>> | undefined;
  readonly groupId?: string | undefined;
  readonly delaySeconds?: number | undefined;
}

/** An attempt's follow-ups, as the engine sees them. */
export interface CollectedFollowUps {
  readonly face: AttemptFollowUps;
  /** The texts for the claim's row, for good: from here on the face refuses more. */
  freeze(): readonly string[];
}

/** Where follow-ups are collected. */
export interface FollowUpContext {
  readonly scope: string;
  /** Names the message that sends them, and no other: two messages may have one business key. */
  readonly parentId: string;
  /** Throws once the attempt was told to stop. */
  readonly ensureOpen: () => void;
  readonly limits?: LimitWatch;
}

/** A row holds 400 KB, and every refused claim is billed by the row's size. */
const mostBytes = 128 * 1_024;

/** SQS takes ten attributes; one is ours. */
const mostAttributes = 9;

/**
 * Collects follow-ups. What SQS would refuse is refused at the line that adds it: once it is recorded with the outcome,
 * nothing can be changed any more, and the message would come back for it until it is parked.
 */
export function createFollowUps(context: FollowUpContext): CollectedFollowUps {
  const { limits = new LimitWatch() } = context;
  const texts: string[] = [];
  let bytes = 0;
  let frozen = false;

  function send(followUp: FollowUp): void {
    context.ensureOpen();
    refuseLate(frozen);
    const key = `follow-up:${derivedKey([context.scope, context.parentId, texts.length])}`;
    const record = recordOf(followUp, key);
    const total = bytes + sizeOf(record);
    if (total > mostBytes) {
      throw new LimitExceededError(
        `with follow-up ${texts.length + 1} the follow-ups would need ${total} bytes of the claim's row and may need ${mostBytes} at most (128 KiB); send fewer, or send large data by reference. For a long list, send one message for each item yourself: docs/recipes.md#pay-a-long-list`,
      );
    }
    texts.push(JSON.stringify(record));
    bytes = total;
  }

  return {
    face: Object.freeze({ send: (followUp: FollowUp) => limits.watch(() => send(followUp)) }),
    freeze() {
      frozen = true;
      return texts;
    },
  };
}

/** The body counts as it is sent. In the row its quotes are escaped, so it takes up to twice as much there. */
function sizeOf(record: FollowUpRecord): number {
  return Buffer.byteLength(JSON.stringify({ ...record, body: '' })) + Buffer.byteLength(record.body);
}

/** @throws TypeError for a text that is no follow-up */
export function followUpFrom(text: string): FollowUpRecord {
  const value: unknown = JSON.parse(text);
  const { key, queueUrl, body } = Object(value) as Partial<FollowUpRecord>;
  if ([key, queueUrl, body].every((member) => typeof member === 'string')) return value as FollowUpRecord;
  throw new TypeError('a follow-up without key, queue or body');
}

/** A FIFO queue's name ends so, and its URL with it. */
export function isFifoUrl(queueUrl: string): boolean {
  return queueUrl.endsWith('.fifo');
}

function refusal(what: string, value: unknown, give: string, isPastLimit = false): TypeError {
  return new (isPastLimit ? LimitExceededError : TypeError)(
    `followUps.send: ${what} is ${shown(value)}; give ${give}`,
  );
}

/** A host, then whatever an emulator may put there, and the queue's name. */
const queueForm = /^https?:\/\/[^/?#]+(\/[^?#]*)?\/[\w-]{1,80}(\.fifo)?$/;

const known = ['queueUrl', 'body', 'attributes', 'groupId', 'delaySeconds'];

function recordOf(given: FollowUp, key: string): FollowUpRecord {
  if (typeof given !== 'object' || given === null) {
    throw refusal('its argument', given, '{ queueUrl, body }');
  }
  refuseUnknown('followUps.send', given, known);
  const { queueUrl, body, attributes, groupId, delaySeconds } = given;
  if (typeof queueUrl !== 'string' || !URL.canParse(queueUrl) || !queueForm.test(queueUrl)) {
    const example = 'https://sqs.eu-west-1.amazonaws.com/111122223333/receipts';
    throw refusal('queueUrl', queueUrl, `the queue's URL, such as ${example}`);
  }
  const isFifo = isFifoUrl(queueUrl);
  const isGroup = typeof groupId === 'string' && /^[\x21-\x7e]{1,128}$/.test(groupId);
  if (!isGroup && (groupId !== undefined || isFifo)) {
    const characters = '1 to 128 letters, digits and punctuation, without spaces';
    const give = isFifo ? `${characters}: a FIFO queue needs one` : characters;
    throw refusal('groupId', groupId, give, typeof groupId === 'string' && groupId.length > 128);
  }
  const isDelay = Number.isInteger(delaySeconds) && Number(delaySeconds) >= 0 && Number(delaySeconds) <= 900;
  if (delaySeconds !== undefined && (isFifo || !isDelay)) {
    const give = isFifo ? 'none: a FIFO queue delays all its messages alike' : 'whole seconds from 0 to 900';
    throw refusal('delaySeconds', delaySeconds, give, typeof delaySeconds === 'number' && delaySeconds > 900);
  }
  return {
    key,
    queueUrl,
    body: textOf(body),
    attributes: attributes === undefined ? undefined : attributesOf(attributes),
    groupId,
    delaySeconds,
  };
}

/** The errors never tell the body. */
function textOf(body: unknown): string {
  let text: string | undefined;
  try {
    // The two characters that JSON leaves as they are and SQS refuses.
    const escaped = (refused: string) => `\\u${refused.charCodeAt(0).toString(16)}`;
    text = typeof body === 'string' ? body : JSON.stringify(body)?.replace(/[\ufffe\uffff]/g, escaped);
  } catch (error) {
    if (error instanceof RangeError) {
      throw new LimitExceededError(
        'followUps.send: the body is nested too deeply to be written as JSON; give it as text',
      );
    }
    // A bigint, or an object that contains itself.
  }
  if (text !== undefined && isSendable(text)) return text;
  throw new TypeError(
    'followUps.send: the body cannot be sent; give text that is not empty and has no control characters, or what JSON can hold',
  );
}

/** SQS refuses control characters and what is empty; a lone surrogate would arrive as another character. */
function isSendable(text: string): boolean {
  return /^[\t\n\r\u0020-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]+$/u.test(text);
}

/** Checked and copied, in the form Lambda hands attributes over in: JSON can hold it. */
function attributesOf(given: unknown): Readonly<Record<string, SqsMessageAttribute>> {
  // Whoever hands on the attributes of a message hands on ours, which is replaced.
  const entries = Object.entries(Object(given)).filter(
    ([name, value]) => value !== undefined && name !== onceAttributeName,
  );
  if (typeof given !== 'object' || entries.length > mostAttributes) {
    const got = typeof given === 'object' ? entries.length : given;
    throw refusal(
      'attributes',
      got,
      `an object with at most ${mostAttributes} names: SQS allows ten, one is ours`,
      typeof given === 'object',
    );
  }
  return Object.fromEntries(entries.map(([name, value]) => [checkedName(name), attributeOf(name, value)]));
}

function checkedName(name: string): string {
  const isWellFormed = /^(?=.{1,256}$)(?!(aws|amazon)\.)[\w-]+(\.[\w-]+)*$/i.test(name);
  if (isWellFormed) return name;
  const form = 'up to 256 letters, digits, "_", "-" and single ".", not beginning with "AWS." or "Amazon."';
  throw refusal('the name of an attribute', name.slice(0, 256), form, name.length > 256);
}

function attributeOf(name: string, value: unknown): SqsMessageAttribute {
  const { DataType: dataType, StringValue, BinaryValue } = inSdkShape(value);
  if (typeof dataType === 'string' && dataType.length <= 256 && isSendable(dataType)) {
    const isNumber = /^[+-]?\d+(\.\d+)?(e[+-]?\d+)?$/i.test(String(StringValue));
    const type = /^(String|Number|Binary)(\..+)?$/.exec(dataType)?.[1];
    if (type === 'Binary' && BinaryValue instanceof Uint8Array && BinaryValue.length > 0) {
      return { dataType, binaryValue: Buffer.from(BinaryValue).toString('base64') };
    }
    const isText = typeof StringValue === 'string' && isSendable(StringValue);
    if (isText && (type === 'String' || (type === 'Number' && isNumber))) {
      return { dataType, stringValue: StringValue };
    }
  }
  throw new TypeError(
    `followUps.send: the attribute "${name}" cannot be sent; give a string, a finite number, a Uint8Array, or { DataType, StringValue } or { DataType, BinaryValue }, none of them empty`,
  );
}

function inSdkShape(value: unknown): Record<string, unknown> {
  if (typeof value === 'string') return { DataType: 'String', StringValue: value };
  if (typeof value === 'number') return { DataType: 'Number', StringValue: String(value) };
  if (value instanceof Uint8Array) return { DataType: 'Binary', BinaryValue: value };
  return Object(value);
}
