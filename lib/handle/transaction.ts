import { isDeepStrictEqual } from 'node:util';
import { marshall, unmarshall } from '@aws-sdk/util-dynamodb';
import type {
  AttemptTransaction,
  CheckInput,
  DeleteInput,
  MachineTransition,
  PlainTransition,
  PutInput,
  UpdateInput,
} from '../api/attempt.ts';
import { refuseLate, refuseUnknown } from '../core/checks.ts';
import {
  LimitExceededError,
  type RejectedCondition,
  shown,
  TransactionRejectedError,
} from '../core/errors.ts';
import type { Attributes, RejectedWrite } from '../store/port.ts';
import { type TransactionWrite, tableNameOf, writeName, writeOf } from '../store/port.ts';
import { LimitWatch } from './limit-watch.ts';
import { plannedTransition, type Refusal } from './transition.ts';
import { leastBytesOf, mostTransactionBytes, tooDeepError } from './write-size.ts';

/** What the refused conditions of a transaction mean for the attempt. */
export type Judgement =
  /** A transition can never apply any more, or a guard is false: recorded as a no-op and acknowledged. */
  | { readonly status: 'rejected'; readonly reason: string }
  /** A condition of the user's did not hold, or a transition that may apply later: a failure of the attempt. */
  | { readonly status: 'failed'; readonly error: TransactionRejectedError };

/** An attempt's writes, as the engine sees them. */
export interface CollectedTransaction {
  readonly face: AttemptTransaction;
  /** The writes, for good: from here on the face refuses more. */
  freeze(): readonly TransactionWrite[];
  /** What the refused conditions mean, by their places among the writes; at least one. */
  judge(failures: readonly RejectedWrite[]): Judgement;
}

/** Where a transaction is collected. */
export interface TransactionContext {
  /** Name or ARN; writes to it are refused. */
  readonly claimTable: string | undefined;
  /** Throws once the attempt was told to stop. */
  readonly ensureOpen: () => void;
  readonly limits?: LimitWatch;
}

/** DynamoDB takes 100 writes; the claim's own is one of them. */
const mostWrites = 99;

const properties = [
  'TableName',
  'Item',
  'Key',
  'UpdateExpression',
  'ConditionExpression',
  'ExpressionAttributeNames',
  'ExpressionAttributeValues',
  'ReturnValuesOnConditionCheckFailure',
  'ifFalse',
];

type Input = PutInput | UpdateInput | DeleteInput | CheckInput;

export function createTransaction({
  claimTable,
  ensureOpen,
  limits = new LimitWatch(),
}: TransactionContext): CollectedTransaction {
  const writes: TransactionWrite[] = [];
  /** What a refused transition means, by the place of its write. */
  const transitions: ((item: Attributes | undefined) => Refusal)[] = [];
  /** The places of the writes with `ifFalse: 'reject'`. */
  const guards: number[] = [];
  let bytes = 0;
  let frozen = false;

  const add = (action: keyof TransactionWrite, input: Input) => limits.watch(() => collect(action, input));

  function collect(action: keyof TransactionWrite, input: Input): void {
    ensureOpen();
    refuseLate(frozen);
    if (writes.length === mostWrites) {
      throw new LimitExceededError(
        `the transaction has ${mostWrites} writes and DynamoDB takes 100, one of them the claim's; put several records into one item, or send a follow-up for the rest (Lambda stops a chain to the same function after about 16 rounds)`,
      );
    }
    refuseUnknown('a write', input, properties);
    checkIfFalse(input);
    const { ifFalse, ...request } = input;
    const write = { [action]: copied(request) } as TransactionWrite;
    const name = writeName(write, writes.length);
    if (claimTable !== undefined && tableNameOf(input.TableName) === tableNameOf(claimTable)) {
      throw new TypeError(
        `${name} is on the claim table, which only the toolkit writes; use a table of your own`,
      );
    }
    const earlier = writes.findIndex((other) => areOnOneItem(other, write));
    if (earlier !== -1) {
      throw new TypeError(
        `${writeName(writes[earlier], earlier)} and ${name} are on one item, and DynamoDB takes one write per item; make them one: a write may carry a condition of its own`,
      );
    }
    const total = bytes + leastBytesOf(write);
    if (total > mostTransactionBytes) {
      throw new LimitExceededError(
        `with ${name} the transaction would have at least ${total} bytes, and DynamoDB takes 4 MB; store large data by reference`,
      );
    }
    if (ifFalse === 'reject') guards.push(writes.length);
    writes.push(write);
    bytes = total;
  }

  return {
    face: Object.freeze<AttemptTransaction>({
      put: (input) => add('Put', input),
      update: (input) => add('Update', input),
      delete: (input) => add('Delete', input),
      check: (input) => add('ConditionCheck', input),
      transition(input: MachineTransition<string> | PlainTransition) {
        ensureOpen();
        const { update, refusalOf } = plannedTransition(input);
        add('Update', update);
        transitions[writes.length - 1] = refusalOf;
      },
    }),
    freeze() {
      frozen = true;
      return writes;
    },
    /**
     * A false guard decides alone: the event is outdated, so its other conditions do not matter. Any other condition
     * of the user's own speaks for a failure, whatever transitions failed beside it. Among transitions
     * the one that can never apply decides: no retry will make the transaction land.
     */
    judge(failures) {
      const guard = guards.find((place) => failures.some(({ index }) => index === place));
      if (guard !== undefined) {
        return { status: 'rejected', reason: `the condition of ${writeName(writes[guard], guard)} is false` };
      }
      const refusals = failures.map(({ index, item }) => transitions[index]?.(item as Attributes));
      const late = refusals.find((refusal) => refusal?.status === 'rejected');
      if (late !== undefined && !refusals.includes(undefined)) {
        return { status: 'rejected', reason: late.reason };
      }
      const names = failures.map(({ index }) => writeName(writes[index], index)).join(', ');
      const reasons = refusals
        .map((refusal) => (refusal === undefined ? '' : `; ${refusal.reason}`))
        .join('');
      const error = new TransactionRejectedError(
        `nothing of the transaction was applied: the condition of ${names} did not hold${reasons}`,
        failures.map(({ index, item }) => ({ index, item: item && native(item as Attributes) })) as [
          RejectedCondition,
          ...RejectedCondition[],
        ],
      );
      return { status: 'failed', error };
    },
  };
}

function checkIfFalse({ ifFalse, ConditionExpression }: Input): void {
  if (ifFalse === undefined) return;
  if (ifFalse !== 'reject') {
    throw new TypeError(
      `ifFalse is ${shown(ifFalse)}; give 'reject', or leave it out to try the message again`,
    );
  }
  if (!ConditionExpression) {
    throw new TypeError(
      "a write with ifFalse needs a ConditionExpression, such as 'attribute_not_exists(version) OR version < :version'",
    );
  }
}

/** What the handler does to its values afterwards changes nothing: `marshall` hands bytes on as they are. */
function copied(input: Input): object {
  try {
    const marshalled = Object.entries(input).map(([name, value]) => [
      name,
      ['Item', 'Key', 'ExpressionAttributeValues'].includes(name) && value !== undefined
        ? marshall(value, { removeUndefinedValues: true })
        : value,
    ]);
    return structuredClone(Object.fromEntries(marshalled));
  } catch (error) {
    throw error instanceof RangeError ? tooDeepError() : error;
  }
}

/** As far as one of them states its key. Of two puts only the table knows. */
function areOnOneItem(one: TransactionWrite, other: TransactionWrite): boolean {
  const [a, b] = [writeOf(one), writeOf(other)];
  if (tableNameOf(a.TableName) !== tableNameOf(b.TableName)) return false;
  return covers(a.Key, b.Key ?? b.Item) || covers(b.Key, a.Key ?? a.Item);
}

function covers(key: Attributes | undefined, attributes: Attributes = {}): boolean {
  return (
    key !== undefined &&
    Object.entries(key).every(([name, value]) => isDeepStrictEqual(value, attributes[name]))
  );
}

/** A number that JavaScript cannot hold comes as `lib-dynamodb` wraps it. */
function native(item: Attributes): Readonly<Record<string, unknown>> {
  try {
    return unmarshall(item);
  } catch {
    return unmarshall(item, { wrapNumbers: true });
  }
}
