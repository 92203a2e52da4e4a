import type { ConsumerOptions, Message } from '../api/options.ts';
import { NoKeyError } from '../core/errors.ts';
import { isNamed, toError } from '../foreign-errors/thrown.ts';
import type { Delivery, ReadDelivery } from '../invocation/delivery.ts';
import { callLimit } from '../invocation/invocation.ts';
import { className, type ParsedBody, parseBody } from '../message/body.ts';
import {
  type BodySource,
  bodyFingerprint,
  type Fingerprinted,
  format0BodyFingerprint,
  format0GivenFingerprint,
  givenFingerprint,
  NoFingerprintError,
} from '../message/fingerprint.ts';
import { checkedKey, rowKey } from '../message/key.ts';
import { type EnvelopeKey, equivalentPayloads } from '../message/key-from.ts';
import { hasFormat0Attribute } from '../message/once-attribute.ts';
import type { SqsRecord } from '../message/record.ts';

/** Whether key or fingerprint are made from the body, which then has to be read before the message is claimed. */
export function isKeyInBody({ key, fingerprint }: ConsumerOptions): boolean {
  return key !== undefined || typeof fingerprint === 'function';
}

/** A message that goes by its id. It is claimed first, and its body is read inside the attempt. */
export function arriveById(delivery: Delivery, key = idOf(delivery)): ReadDelivery {
  const { options, scope } = delivery.invocation.settings;
  return {
    ...delivery,
    rowKey: rowKey(scope, key),
    key,
    fingerprint: undefined,
    read: async () => messageOf(delivery, key, (await readBody(delivery, options)).body),
  };
}

/**
 * A message whose key is in its body: read first, and claimed then. It throws what reading throws. Nothing comes of a
 * record that the key helper knows to carry no work, such as the test event of S3.
 *
 * @param known what `knownKey` answered
 */
export async function arriveByKey(delivery: Delivery, known?: string): Promise<ReadDelivery | undefined> {
  const { record, invocation } = delivery;
  const { options, scope } = invocation.settings;
  const { acknowledges } = (options.key ?? {}) as Partial<EnvelopeKey>;
  if (ask('key', () => acknowledges?.({ record }) === true)) return undefined;
  const { body, source } = await readBody(delivery, options);
  const key =
    known ?? ask('key', () => (options.key ? checkedKey(options.key({ body, record })) : idOf(delivery)));
  const message = messageOf(delivery, key, body);
  return {
    ...delivery,
    rowKey: rowKey(scope, key),
    key,
    ...fingerprintsOf(record, options, body, source),
    read: () => message,
  };
}

/**
 * A message whose key could not be read. It is claimed under its id, and its attempt ends as the reading did. No row
 * needs to vouch for one that is old: it has never run.
 */
export function arriveUnread(delivery: Delivery, read: ReadDelivery['read']): ReadDelivery {
  return { ...delivery, receivedBefore: false, key: undefined, fingerprint: undefined, read };
}

/** A normalized body takes the place of plain JSON. The fingerprint is the text's, with or without the normalizer. */
async function readBody(
  { record, normalized }: Delivery,
  options: ConsumerOptions,
): Promise<ParsedBody<unknown>> {
  const isNormalized = normalized !== undefined && normalized.body !== record.body;
  if (!isNormalized || options.parse !== undefined) return parseBody(record.body, options);
  const { source } = await parseBody(record.body, {});
  const { body } = await parseBody(record.body, { schema: options.schema, parse: () => normalized.body });
  return { body, source };
}

function messageOf({ record, receives, sentAtMillis }: Delivery, key: string, body: unknown): Message {
  const { MessageGroupId: groupId } = record.attributes;
  return Object.freeze({ body, key, record, receives, sentAt: new Date(sentAtMillis), groupId });
}

/**
 * The key a message was parked with: a redrive goes on under it, whatever the code says by now. Anybody can write one, so
 * it counts only beside the very millisecond in which its work was first claimed:
 *
 *   a stranger sends { key: 'A-17', firstClaimedAt: 1 } ── the row of A-17 knows better ── the message's own key counts
 */
export async function knownKey(delivery: Delivery): Promise<string | undefined> {
  const { attribute, invocation, messageId } = delivery;
  const { scope, store } = invocation.settings;
  if (attribute && (await wasClaimedWithoutAttribute(delivery))) return messageId;
  const { key, firstClaimedAt } = attribute ?? {};
  if (!key || !firstClaimedAt) return undefined;
  const row = await store.read(rowKey(scope, key), callLimit(invocation));
  return row?.firstClaimedAt === firstClaimedAt ? key : undefined;
}

/** Version 0.1.0 ignored attributes of format 0. A message that it claimed under its message id keeps that key. */
async function wasClaimedWithoutAttribute(delivery: Delivery): Promise<boolean> {
  const { record, invocation, messageId } = delivery;
  const { scope, store, options } = invocation.settings;
  if (options.key !== undefined || !hasFormat0Attribute(record)) return false;
  return (await store.read(rowKey(scope, messageId), callLimit(invocation))) !== undefined;
}

function idOf({ attribute, originalMessageId }: Delivery): string {
  return attribute?.followUp ?? originalMessageId;
}

function fingerprintsOf(
  record: SqsRecord,
  options: ConsumerOptions,
  body: unknown,
  source: BodySource,
): Fingerprinted {
  const fingerprint = options.fingerprint ?? (options.key as Partial<EnvelopeKey> | undefined)?.fingerprint;
  if (fingerprint === false) return { fingerprint: undefined };
  if (fingerprint === undefined) {
    return {
      fingerprint: ask('toJSON', () => bodyFingerprint(source)),
      otherFingerprints: () => [format0BodyFingerprint(source)],
    };
  }
  const payload = ask('fingerprint', () => fingerprint({ body, record }));
  return {
    fingerprint: givenFingerprint(payload),
    otherFingerprints: () => [
      format0GivenFingerprint(payload),
      ...equivalentPayloads(fingerprint, payload).map(givenFingerprint),
    ],
  };
}

const deliberate = ['NoKeyError', 'PoisonMessageError', 'RetryLaterError', 'LimitExceededError'];

/**
 * Asks the user's code about a message. One for which it has no key can never run: mostly the field it looks into is
 * missing. A fingerprint that cannot be taken is a failure like a handler's; what is thrown on purpose always decides.
 */
function ask<Answer>(what: 'key' | 'fingerprint' | 'toJSON', question: () => Answer): Answer {
  try {
    return question();
  } catch (thrown) {
    const error = toError(thrown);
    if (error instanceof NoFingerprintError || deliberate.some((name) => isNamed(error, name))) throw error;
    // Its own words may quote the body, and a logger writes causes as well.
    const told = `the ${what} function threw ${className(error)}`;
    throw what === 'key' ? new NoKeyError(told) : new Error(told);
  }
}
