import type { Attempt } from '../api/attempt.ts';
import {
  ConfigurationError,
  KeyReusedError,
  LimitExceededError,
  StepUsageError,
  shown,
} from '../core/errors.ts';
import { internalsOf } from '../steps/internals.ts';
import { checkNamedWork } from '../steps/skippable-work.ts';
import { decodeResult, encodeResult } from '../steps/step-result.ts';
import { decideEntry, newEntry, type Refusal } from './entry.ts';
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
  const { claimed, skippable } = claimedInternalsOf(attempt);
  checkNamedWork('inbox.once', name, work);
  checkSql('inbox.once', sql);
  attempt.signal.throwIfAborted();

  const label = `inbox.once ${shown(name)}`;
  const entry = newEntry(claimed, name);
  const found = await table.reserve(sql, entry);
  if (found === undefined) {
    throw new StepUsageError(
      `${label} is not in a transaction, so its work did not run; give it the transaction that the work uses, not the pool`,
    );
  }
  // The clock is read after the insert, which may have waited for a purge.
  const decision = decideEntry(found, entry, claimed.invocation.settings.store.ambient.wallMillis());
  if (decision === 'skip') {
    await table.markUsed(sql, entry);
    return decodeResult(found.result || undefined);
  }
  if (decision === 'take-over') await table.takeOver(sql, entry);
  else if (decision !== 'run') throw refusalError(decision, label, entry.id);

  const encoded = encodeResult(await skippable.run(label, work));
  if ('notKept' in encoded) {
    throw new LimitExceededError(
      `the result of ${label} cannot be stored: ${encoded.notKept}. Return only what the handler needs, such as an id as a string`,
    );
  }
  if (!(await table.storeResult(sql, entry, encoded.result ?? ''))) {
    throw new StepUsageError(
      `the transaction of ${label} was rolled back while its work ran, so later statements may have committed alone; check your data, await inbox.once, and let SQL errors leave the work`,
    );
  }
  return decodeResult(encoded.result);
}

/** @throws StepUsageError for a driver's object in place of its adapter */
export function checkSql(of: string, sql: unknown): void {
  if (typeof sql === 'function') return;
  // Not its value: a string here may be a connection URL with a password.
  throw new StepUsageError(
    `${of} was given a value of type ${typeof sql} as sql; give a tagged-template function, such as fromPg(client) or fromPrisma(tx)`,
  );
}

function claimedInternalsOf(attempt: Attempt) {
  const internals = internalsOf(attempt);
  if (internals === undefined) {
    throw new ConfigurationError(
      "inbox.once needs the attempt of a message or of a guarded request; give the handler's second argument, or attemptFor(record)",
    );
  }
  const { claimed, skippable } = internals;
  if (claimed === undefined) {
    throw new ConfigurationError(
      "inbox.once needs the time of the first claim, and claim: 'with-commit' has no claim while the handler runs; give claim: 'first'",
    );
  }
  return { claimed, skippable };
}

function refusalError(refusal: Refusal, label: string, id: string): Error {
  switch (refusal) {
    case 'used-twice':
      return new StepUsageError(
        `${label} is used twice in one attempt; give each piece of work its own name, in a loop with the item's id or index`,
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
