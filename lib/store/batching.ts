import type { AttributeValue } from '@aws-sdk/client-dynamodb';
import { StoreUnavailableError, warnOnce } from '../core/errors.ts';
import { type ClaimRef, type ClaimRow, type Landing, landed, refOf } from '../core/words.ts';
import { toError } from '../foreign-errors/thrown.ts';
import { isKmsFault } from './diagnosis.ts';
import { call } from './failure.ts';
import { type Attributes, type CallLimit, type ClaimStore, timeLeft } from './port.ts';
import { type Changes, itemToRow, toAttribute } from './row.ts';
import { isOwn, outcomeAttributes } from './statements.ts';

/** A statement of `BatchExecuteStatement`: PartiQL, and a parameter for each `?` in it. */
export interface BatchStatement {
  readonly Statement: string;
  readonly Parameters: AttributeValue[];
}

/** What became of one statement of a call; nothing means that it was done. */
export interface StatementError {
  readonly Code?: string | undefined;
  readonly Message?: string | undefined;
}

/** The calls that carry many rows at once. */
export interface Batches {
  write(
    statements: readonly BatchStatement[],
    signal: AbortSignal,
  ): Promise<readonly (StatementError | undefined)[]>;
  /** The items that are there, in any order. */
  read(tableName: string, keys: readonly Attributes[], signal: AbortSignal): Promise<readonly Attributes[]>;
}

/** What may share a call. It is told the answer, or nothing: then it goes by itself. */
interface Waiting<Item, Answer> {
  readonly item: Item;
  readonly limit: CallLimit;
  resolve(answer: Answer | undefined): void;
  reject(error: unknown): void;
}

/**
 * Gathers what is ready in the same moment, by row key: no call may name an item twice. What is alone then, or meets its
 * like, goes by itself. So does everything once it turns out that the role or the table does not allow such calls.
 *
 * @param most what DynamoDB takes in a call
 */
function gather<Item, Answer>(
  { ambient, tableName = '' }: ClaimStore,
  most: number,
  send: (items: readonly Item[], signal: AbortSignal) => Promise<readonly (Answer | undefined)[]>,
) {
  const waiting = new Map<string, Waiting<Item, Answer>>();
  let isAllowed: boolean | undefined;

  async function leave(together: readonly Waiting<Item, Answer>[]): Promise<void> {
    if (together.length === 1) return together[0]?.resolve(undefined);
    // All have the time of the one that gives up first.
    const timeoutMillis = Math.min(...together.map(({ limit }) => limit.timeoutMillis));
    const items = together.map(({ item }) => item);
    try {
      const answers = await call(tableName, ambient, { timeoutMillis }, (signal) => send(items, signal));
      isAllowed = true;
      for (const [place, { resolve }] of together.entries()) resolve(answers[place]);
    } catch (error) {
      // Some local tables do not know such requests.
      const [, reason] =
        /^(AccessDenied|Validation|UnknownOperation)/.exec(toError((error as Error).cause).name) ?? [];
      for (const { resolve, reject } of together) reason ? resolve(undefined) : reject(error);
      // A fault of the table's key says nothing about batching. The single writes report it.
      if (isKmsFault((error as Error).cause)) return;
      // After it took some, one that is refused for its form proves nothing.
      if (!reason || (isAllowed && reason !== 'AccessDenied')) return;
      isAllowed = false;
      warnOnce(
        'batching',
        'claims cannot share requests; grant dynamodb:PartiQLInsert, PartiQLUpdate and BatchGetItem on the claim table, or set dynamoClaims({ batching: false })',
      );
    }
  }

  return (rowKey: string, item: Item, limit: CallLimit): Promise<Answer | undefined> | undefined => {
    if (isAllowed === false || waiting.has(rowKey)) return undefined;
    // Handlers that end in the same turn of the event loop join until then.
    if (waiting.size === 0) {
      (ambient.afterThisTurn ?? process.nextTick)(() => {
        const all = [...waiting.values()];
        waiting.clear();
        for (let start = 0; start < all.length; start += most) void leave(all.slice(start, start + most));
      });
    }
    return new Promise((resolve, reject) => void waiting.set(rowKey, { item, limit, resolve, reject }));
  };
}

/** What was seen in a row's place. */
type Look = { readonly row: ClaimRow | undefined };

/**
 * A store whose claims, outcomes, releases and looks at a row share a call where they are ready in the same moment:
 *
 *   10 claims ──▶ 1 call ──▶ 8 landed
 *                            2 refused ──▶ read together: whose row stands there
 *
 * Nothing waits for company. Whatever did not land is repeated as the single write, and so are a lone write, a claim
 * over any row but that of a failed attempt, and an outcome with writes beside it.
 */
export function batchedClaims(single: ClaimStore, batches: Batches): ClaimStore {
  const { ambient, tableName = '' } = single;

  const write = gather<() => BatchStatement, Landing>(single, 25, async (writes, signal) => {
    const statements = writes.map((statement) => statement());
    const errors = await batches.write(statements, signal);
    // A role without the right, or a table that does not know the form, refuses each statement.
    if (errors.every((error) => /^(AccessDenied|Validation)/.test(error?.Code ?? '')))
      throw Object.assign(new Error(errors[0]?.Message), { name: errors[0]?.Code });
    return errors.map((error) =>
      error === undefined ? landed : error.Code === 'DuplicateItem' ? taken : undefined,
    );
  });

  const look = gather<string, Look>(single, 100, async (rowKeys, signal) => {
    const keys = rowKeys.map((S) => ({ claim: { S } }));
    const items = await batches.read(tableName, keys, signal);
    const rows = new Map(items.map(itemToRow).map((row) => [row.claim, row]));
    return rowKeys.map((rowKey) => ({ row: rows.get(rowKey) }));
  });

  /** Makes a write together with others of this moment, or by itself. */
  async function shared<Answer>(
    claim: ClaimRef,
    statement: () => BatchStatement,
    limit: CallLimit,
    alone: (limit: CallLimit) => Promise<Answer>,
  ): Promise<Answer | Landing> {
    const left = timeLeft(limit, ambient);
    const landing = await write(claim.rowKey, statement, limit);
    if (landing?.status === 'landed') return landing;
    const row = landing && (await look(claim.rowKey, claim.rowKey, left()))?.row;
    // A claim of ours that landed though its reply was lost is refused when the client repeats it.
    if (row !== undefined) return isOwn(claim, row) ? landed : { status: 'refused', row };
    if (left().timeoutMillis <= 0) throw new StoreUnavailableError('no time was left');
    return alone(left());
  }

  const inserting = (row: ClaimRow) => () => insertStatement(tableName, row);

  return {
    ...single,
    async read(rowKey, limit) {
      const left = timeLeft(limit, ambient);
      const seen = await look(rowKey, rowKey, limit);
      return seen === undefined ? single.read(rowKey, left()) : seen.row;
    },
    acquire(row, over, limit, nowMillis) {
      const alone = (left: CallLimit) => single.acquire(row, over, left, nowMillis);
      if (over === undefined) return shared(refOf(row), inserting(row), limit, alone);
      const isRetry = over.status === 'released' && over.settledAt !== undefined;
      return isRetry
        ? shared(refOf(row), () => retryStatement(tableName, row, over), limit, alone)
        : alone(limit);
    },
    commit(row, over, writes, limit) {
      const alone = (left: CallLimit) => single.commit(row, over, writes, left);
      const isPlain = over === undefined && writes.length === 0;
      return isPlain ? shared(refOf(row), inserting(row), limit, alone) : alone(limit);
    },
    settle(claim, settlement, writes, limit) {
      const alone = (left: CallLimit) => single.settle(claim, settlement, writes, left);
      const settling = () => endLeaseStatement(tableName, claim, outcomeAttributes(settlement));
      // PartiQL is not known to take SET and REMOVE in one statement on AWS, and steps have to be removed.
      const isPlain = writes.length === 0 && !settlement.endsSteps;
      return isPlain ? shared(claim, settling, limit, alone) : alone(limit);
    },
    release(claim, release, limit) {
      const alone = (left: CallLimit) => single.release(claim, release, left);
      const releasing = () => endLeaseStatement(tableName, claim, { status: 'released', ...release });
      const removes = Object.values(release).includes(undefined);
      return removes ? alone(limit) : shared(claim, releasing, limit, alone);
    },
  };
}

/** A claim was refused over a row that stands there, and nobody knows yet which. */
const taken = { status: 'refused', row: undefined } as const;

/**
 * Writes a claim's row where none is. PartiQL's `INSERT` never writes over a row that stands there.
 *
 * The text is made, sent and parsed for every message, so it is short: no needless spaces, and what we made ourselves stands
 * in it as it is. What a sender could have made is a parameter.
 */
function insertStatement(tableName: string, row: ClaimRow): BatchStatement {
  const { claim, status, fence, owner, attempts, expiresAt, firstClaimedAt, ...more } = row;
  const Parameters: AttributeValue[] = [{ S: claim }];
  const Statement = `INSERT INTO "${tableName}" VALUE {'claim':?,'status':'${status}','fence':${fence},'owner':'${owner}','attempts':${attempts},'expiresAt':${expiresAt},'firstClaimedAt':${firstClaimedAt}${listed(more, ",'", "':", Parameters)}}`;
  return { Statement, Parameters };
}

/**
 * Claims the row of a failed attempt, under the condition that the single write has. A released row changes only with
 * its fence, so `over` has all that must be cleared. That is set to null, which is read as missing.
 */
function retryStatement(tableName: string, row: ClaimRow, over: ClaimRow): BatchStatement {
  const { claim, status, ...more } = row;
  const Parameters: AttributeValue[] = [];
  let set = `"status"='${status}'${listed(more, ',"', '"=', Parameters)}`;
  for (const name of Object.keys(over)) {
    if (row[name as keyof ClaimRow] !== undefined) continue;
    set += `,"${name}"=?`;
    Parameters.push({ NULL: true });
  }
  const Statement = `UPDATE "${tableName}" SET ${set} WHERE "claim"=? AND "fence"=${over.fence} AND "owner"=? AND "status"='released'`;
  Parameters.push({ S: claim }, { S: over.owner });
  return { Statement, Parameters };
}

/** Records an outcome or a release under the condition that the single write has. */
function endLeaseStatement(tableName: string, claim: ClaimRef, changes: Changes): BatchStatement {
  const { status, ...more } = changes;
  const Parameters: AttributeValue[] = [];
  const Statement = `UPDATE "${tableName}" SET "status"='${status}'${listed(more, ',"', '"=', Parameters)} WHERE "claim"=? AND "fence"=${claim.fence} AND "owner"='${claim.owner}' AND "status"='leased'`;
  Parameters.push({ S: claim.rowKey });
  return { Statement, Parameters };
}

/** What else a row has: numbers as they are, anything else as a parameter. */
function listed(row: Changes, before: string, after: string, Parameters: AttributeValue[]): string {
  let text = '';
  for (const name of Object.keys(row)) {
    const value = row[name as keyof ClaimRow];
    if (value === undefined) continue;
    const isNumber = typeof value === 'number';
    if (!isNumber) Parameters.push(toAttribute(value));
    text += `${before}${name}${after}${isNumber ? value : '?'}`;
  }
  return text;
}
