import type { Attempt } from '../api/attempt.ts';
import {
  ConfigurationError,
  KeyReusedError,
  LimitExceededError,
  StepUsageError,
  shown,
} from '../core/errors.ts';
import type { Claimed } from '../invocation/delivery.ts';
import { type AttemptInternals, internalsOf } from '../steps/internals.ts';
import { checkNamedWork } from '../steps/skippable-work.ts';
import { decodeResult, encodeResult } from '../steps/step-result.ts';
import { warnOfGarbledResult } from '../steps/step-warnings.ts';
import { decideEntry, type NewEntry, newEntry, type Refusal } from './entry.ts';
import type { InboxTable } from './inbox-table.ts';
import type { Sql } from './sql.ts';

/** Parks the message with the reason `key-reused`. */
class InboxKeyReusedError extends KeyReusedError {
  override name = 'InboxKeyReusedError';
}

/** Parks the message with the reason `beyond-retention`. */
class InboxExpiredError extends Error {
  override name = 'InboxExpiredError';
}

/**
 * `inbox.once`. The row is written before the work, so its lock decides a race, whoever holds the claim by then:
 *
 *   A inserts ── A works ── A freezes, its lease ends ── B inserts: waits ── A commits ── B gets A's result
 */
export async function runOnce(
  table: InboxTable,
  attempt: Attempt,
  name: string,
  sql: Sql,
  work: () => unknown,
): Promise<unknown> {
  const internals = checkedInternalsOf(attempt);
  const { skippable, interruptions } = internals;
  const claimed = interruptions.check(() => checkCall(internals, name, sql, work));
  // A step that has started may finish its work.
  if (skippable.enclosing === undefined) interruptions.throwIfAny();
  interruptions.throwIfAborted(attempt.signal);

  const label = `inbox.once ${shown(name)}`;
  const refuse = (error: Error) => interruptions.add({ kind: 'failed', error });
  const entry = newEntry(claimed, name);
  const noteFailedStatement = (error: unknown): never => {
    interruptions.unfinished.set(name, error);
    throw error;
  };
  const reserved = await reserveEntry(table, sql, entry, claimed).catch(noteFailedStatement);
  interruptions.unfinished.delete(name);
  if (reserved.status === 'skip') return decodeResult(reserved.result);
  if (reserved.status !== 'run') throw refuse(refusalError(reserved.status, label, entry.id));

  const result = await skippable.run(label, work).catch((error) => {
    throw attempt.signal.aborted ? interruptions.add({ kind: 'no-time', error }) : error;
  });
  const encoded = encodeResult(result);
  if ('notKept' in encoded) {
    throw refuse(
      new LimitExceededError(
        `the result of ${label} cannot be stored: ${encoded.notKept}. Return only what the handler needs, such as an id as a string`,
      ),
    );
  }
  warnOfGarbledResult(label, result);
  if (!(await table.storeResult(sql, entry, encoded.result ?? '').catch(noteFailedStatement))) {
    throw refuse(
      new StepUsageError(
        `the transaction of ${label} was rolled back while its work ran, so later statements may have committed alone; check your data, await inbox.once, and let SQL errors leave the work`,
      ),
    );
  }
  return decodeResult(encoded.result);
}

type Reserved =
  | { readonly status: 'skip'; readonly result: string | undefined }
  | { readonly status: 'run' | 'no-transaction' | Refusal };

/** Locks the work's row, and says what it means for this call. */
async function reserveEntry(
  table: InboxTable,
  sql: Sql,
  entry: NewEntry,
  claimed: Claimed,
): Promise<Reserved> {
  const found = await table.reserve(sql, entry);
  if (found === undefined) return { status: 'no-transaction' };
  // The clock is read after the insert, which may have waited for a purge.
  const status = decideEntry(found, entry, claimed.invocation.settings.store.ambient.wallMillis());
  if (status === 'skip') {
    await table.markUsed(sql, entry);
    return { status, result: found.result || undefined };
  }
  if (status !== 'take-over') return { status };
  await table.takeOver(sql, entry);
  return { status: 'run' };
}

/** @throws StepUsageError for a driver's object in place of its adapter */
export function checkSql(of: string, sql: unknown): void {
  if (typeof sql === 'function') return;
  // Not its value: a string here may be a connection URL with a password.
  throw new StepUsageError(
    `${of} was given a value of type ${typeof sql} as sql; give a tagged-template function, such as fromPg(client) or fromPrisma(tx)`,
  );
}

function checkedInternalsOf(attempt: Attempt): AttemptInternals {
  const internals = internalsOf(attempt);
  if (internals === undefined) {
    throw new ConfigurationError(
      "inbox.once needs the attempt of a message or of a guarded request; give the handler's second argument, or attemptFor(record)",
    );
  }
  return internals;
}

function checkCall({ claimed }: AttemptInternals, name: string, sql: Sql, work: unknown): Claimed {
  if (claimed === undefined) {
    throw new ConfigurationError(
      "inbox.once needs the time of the first claim, and claim: 'with-commit' has no claim while the handler runs; give claim: 'first'",
    );
  }
  checkNamedWork('inbox.once', name, work);
  checkSql('inbox.once', sql);
  return claimed;
}

function refusalError(refusal: Refusal | 'no-transaction', label: string, id: string): Error {
  switch (refusal) {
    case 'no-transaction':
      return new StepUsageError(
        `${label} is not in a transaction, so its work did not run; give it the transaction that the work uses, not the pool`,
      );
    case 'used-twice':
      return new StepUsageError(
        `${label} is used twice in one attempt; give each piece of work its own name, in a loop with the item's id`,
      );
    case 'unfinished':
      return new StepUsageError(
        `${label} has a row without a result: its transaction was committed although the work had not returned. Check your data. Then delete the inbox row ${id} to run the work, or set its result to JSON to skip it`,
      );
    case 'other-payload':
      return new InboxKeyReusedError(
        `${label} was committed for another payload with this key; send this one with a new key, or undo that work and delete the inbox row ${id}`,
      );
    case 'too-old':
      return new InboxExpiredError(
        `${label} was first tried more than two retentions ago, so its row may have been purged. Check your data. If the work is missing, send it with a new key, or raise retentionSeconds and redrive it`,
      );
    default:
      return refusal satisfies never;
  }
}
