import { AsyncLocalStorage } from 'node:async_hooks';
import { StepUsageError, shown } from '../core/errors.ts';
import { processWide } from '../core/process-wide.ts';

const current = processWide('sql-transaction', () => new AsyncLocalStorage<{ isOpen: boolean }>());

/** Runs the body of a SQL transaction that `sqs-once/sql` has begun. */
export async function inOpenTransaction<Value>(work: () => Value): Promise<Awaited<Value>> {
  const transaction = { isOpen: true };
  try {
    return await current.run(transaction, async () => await work());
  } finally {
    transaction.isOpen = false;
  }
}

/**
 *   BEGIN ── the step inserts a row, and is recorded ── ROLLBACK ── the retry skips the step: the row is lost
 *
 * @throws StepUsageError inside such a transaction
 */
export function refuseStepInTransaction(name: string): void {
  if (!current.getStore()?.isOpen) return;
  throw new StepUsageError(
    `step ${shown(name)} is started inside a SQL transaction, and would stay done after a rollback; start it after the commit, or put the whole transaction inside it`,
  );
}
