import { setTimeout } from 'node:timers/promises';
import { BatchGetItemCommand, type DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { leaseIsOver, rowIsExpired } from '../../lib/core/lease.ts';
import type { ClaimRow } from '../../lib/core/words.ts';
import { isNamed } from '../../lib/foreign-errors/thrown.ts';
import { rowKey, unkeyedRowKey } from '../../lib/message/key.ts';
import type { ClaimStore } from '../../lib/store/port.ts';
import { itemToRow } from '../../lib/store/row.ts';
import { type DeadLetter, firstMessageIdOf, parkingOf } from './dead-letter.ts';

/** Which claim's row a message belongs to. */
export type ClaimName =
  /** We parked it, and wrote so into our attribute. */
  | { readonly status: 'named'; readonly rowKey: string }
  /** An attribute that its sender may have written says so, or a person gave the scope and the key is taken to be the message id. */
  | { readonly status: 'supposed'; readonly rowKey: string }
  /** SQS dead-lettered it itself: only the consumer knows its scope and key. */
  | { readonly status: 'unknown' };

export function claimNameOf(letter: DeadLetter, givenScope: string | undefined): ClaimName {
  const { once } = letter;
  const { scope, key } = once ?? {};
  const status = parkingOf(letter) === undefined ? 'supposed' : 'named';
  if (scope !== undefined && key !== undefined) return { status, rowKey: rowKey(scope, key) };
  if (scope !== undefined && once?.parkId !== undefined) {
    return { status, rowKey: unkeyedRowKey(scope, firstMessageIdOf(letter)) };
  }
  if (givenScope === undefined) return { status: 'unknown' };
  const supposedKey = once?.followUp ?? firstMessageIdOf(letter);
  return { status: 'supposed', rowKey: rowKey(givenScope, supposedKey) };
}

/** What is known of a dead letter's claim. */
export type ClaimNow =
  /** Nobody can tell: no claim is named, no table, or the table gave no answer. */
  | { readonly status: 'unknown' }
  /** The table has no such row, or not any more. */
  | { readonly status: 'none' }
  | { readonly status: 'found'; readonly row: ClaimRow };

const readLimit = { timeoutMillis: 5_000 };

/** Looks claims up, and never writes one: the consumer reopens a row, nobody else. */
export type ReadClaim = (name: ClaimName) => Promise<ClaimNow>;

/** Without a table nothing is known of claims, and the consumer's claim answers. */
export function claimReader(store: Pick<ClaimStore, 'read'> | undefined): ReadClaim {
  return async (name) => {
    if (store === undefined || name.status === 'unknown') return { status: 'unknown' };
    const row = await store.read(name.rowKey, readLimit);
    return row === undefined ? { status: 'none' } : { status: 'found', row };
  };
}

/** One claim that cannot be read, whatever a sender made of its key, hides no other message. */
export function readOrUnknown(readClaim: ReadClaim, name: ClaimName): Promise<ClaimNow> {
  return readClaim(name).catch(() => ({ status: 'unknown' }));
}

/** DynamoDB reads so many rows in one call. */
const mostInCall = 100;
/** What is asked for while so many calls are under way goes with the next one. */
const mostCalls = 4;

type Asked = PromiseWithResolvers<ClaimRow | undefined>;

/** What tells whether a message's work is done. Results and errors may be long, and there may be ten thousand rows. */
export const standing = [
  'claim',
  'status',
  'attempts',
  'leaseEndsAt',
  'expiresAt',
  'followUps',
  'followUpsSent',
  'parkSent',
] as const satisfies readonly (keyof ClaimRow)[];

/**
 * Reads rows that are asked for at about the same time in one call: ten thousand claims are a hundred calls. Who may
 * not do that has each read by `store`.
 *
 * @param attributes - all that is read of each row, its `claim` among them
 */
export function readingTogether(
  client: DynamoDBClient,
  TableName: string,
  store: Pick<ClaimStore, 'read'>,
  attributes?: readonly (keyof ClaimRow)[],
): Pick<ClaimStore, 'read'> {
  const only = attributes && {
    ProjectionExpression: attributes.map((name) => `#${name}`).join(', '),
    ExpressionAttributeNames: Object.fromEntries(attributes.map((name) => [`#${name}`, name])),
  };
  const waiting = new Map<string, Asked>();
  let calls = 0;

  function leave(): void {
    while (calls < mostCalls && waiting.size > 0) {
      const asked = new Map([...waiting].slice(0, mostInCall));
      for (const key of asked.keys()) waiting.delete(key);
      calls += 1;
      void answer(asked).then(() => {
        calls -= 1;
        leave();
      });
    }
  }

  async function answer(asked: ReadonlyMap<string, Asked>): Promise<void> {
    try {
      const abortSignal = AbortSignal.timeout(30_000);
      let Keys = [...asked.keys()].map((claim) => ({ claim: { S: claim } }));
      // A full or throttled answer leaves keys out, and names them.
      for (let round = 0; Keys.length > 0; round += 1) {
        if (round > 0) await setTimeout(Math.min(25 * 2 ** round, 1_000) * (0.5 + Math.random() / 2));
        const { Responses = {}, UnprocessedKeys = {} } = await client.send(
          new BatchGetItemCommand({ RequestItems: { [TableName]: { Keys, ConsistentRead: true, ...only } } }),
          { abortSignal },
        );
        const rows = Object.values(Responses).flat().map(itemToRow);
        for (const row of rows) asked.get(row.claim)?.resolve(row);
        Keys = Object.values(UnprocessedKeys).flatMap((left) => left.Keys ?? []) as typeof Keys;
      }
      for (const { resolve } of asked.values()) resolve(undefined);
    } catch (error) {
      // One invalid key, which any sender can write, fails the whole call.
      const readsSingly = isNamed(error, 'AccessDeniedException') || isNamed(error, 'ValidationException');
      for (const [key, { resolve, reject }] of asked) {
        if (readsSingly) store.read(key, readLimit).then(resolve, reject);
        else reject(error);
      }
    }
  }

  return {
    read(key) {
      if (waiting.size === 0) process.nextTick(leave);
      const asked = waiting.get(key) ?? Promise.withResolvers();
      waiting.set(key, asked);
      return asked.promise;
    },
  };
}

/** What a redrive does with a dead letter. */
export type Plan =
  /** Its work is done: it is deleted and does not go back. */
  | { readonly action: 'drop'; readonly why: 'completed' | 'rejected' }
  /** It goes back to its source; the consumer's claim has the last word. */
  | { readonly action: 'send' };

/**
 * Only an outcome recorded under the very claim our attribute names ends a message here. A row found by a
 * supposed key proves too little, and everything that is not settled is the consumer's to decide.
 */
export function planFor(name: ClaimName, claim: ClaimNow): Plan {
  if (name.status !== 'named' || claim.status !== 'found') return { action: 'send' };
  const { status, followUps = [] } = claim.row;
  if (status === 'rejected') return { action: 'drop', why: status };
  // Follow-ups that are not out yet are sent by the consumer when the message comes back to it.
  if (status === 'completed' && followUps.length === 0) return { action: 'drop', why: status };
  return { action: 'send' };
}

/**
 * Refuses to send a message back with another body where its claim would not let it run. The claim's fingerprint is that
 * of the old body, and follows the new one only if the row belongs to this very message: its mark names the row's parking.
 *
 *   parked: P1 ── corrected, mark P1 ──▶ the row's own message: runs, and the fingerprint is the new body's
 *   parked: P1 ── another message of the key, mark P0 ──▶ another payload under a used key: refused
 *
 * @throws Error that says what to do instead
 */
export function refuseCorrection({ once }: DeadLetter, claim: ClaimNow): void {
  const nowMillis = Date.now();
  if (claim.status !== 'found' || rowIsExpired(claim.row.expiresAt, nowMillis)) return;
  const { status, leaseEndsAt, fingerprint, parkId } = claim.row;
  if (status === 'completed' || status === 'rejected') {
    throw new Error(
      'the work of this message is done, so a corrected body would not run; send a new message instead',
    );
  }
  if (status === 'leased' && !leaseIsOver(leaseEndsAt, nowMillis)) {
    throw new Error('a worker is handling this message now; look again when it has finished');
  }
  if (fingerprint !== undefined && (parkId === undefined || parkId !== once?.parkId)) {
    throw new Error(
      'its claim belongs to another message with the same key, so a corrected body would be refused; correct that message, or release the claim first',
    );
  }
}
