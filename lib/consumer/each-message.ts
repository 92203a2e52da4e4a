import type { UserCode } from '../api/attempt.ts';
import type { MessageHandler } from '../api/options.ts';
import type { Delivery, Ending, ReadDelivery } from '../invocation/delivery.ts';
import { failAttempt, settleAttempt } from '../settle/end.ts';
import { unstarted } from '../settle/give-back.ts';
import { keepResultOf } from '../settle/result.ts';
import { dedupeInBatch } from './batch-duplicates.ts';
import { claimThenRun, hasTimeFor } from './claim-then-run.ts';
import { readInAttempt, resolveKey } from './resolve-key.ts';
import { runAttempt } from './run-attempt.ts';
import { throwIfListed } from './whole-event/results.ts';
import { commitMessage } from './with-commit.ts';

/**
 * READ FIRST: the way of one message.
 *
 *   read ─▶ claim ─▶ run ─▶ settle ─▶ acknowledged
 *             │       └─ throws ─▶ returned to the queue, or parked at the last attempt
 *             ├─ another worker has it ─▶ returned until that worker's lease has expired
 *             ├─ already done ─▶ acknowledged without running
 *             └─ must not run (no attempts left, key reused, too old) ─▶ parked in the dead-letter queue
 */
export async function eachMessage(delivery: Delivery, handler: MessageHandler<unknown>): Promise<Ending> {
  if (!(await hasTimeFor(delivery, 'read'))) return unstarted(delivery);

  // Read: find the key that names the work.
  const read = await resolveKey(delivery);
  if ('status' in read) return read;
  const userCode = bindHandler(read, handler);

  return dedupeInBatch(read, () => {
    if (claimsWithCommit(read)) return commitMessage(read, userCode);
    // Claim: one conditional write decides which worker has the key.
    return claimThenRun(read, (claimed) =>
      // Run: call the handler while the claim holds.
      runAttempt(claimed, userCode, {
        // Settle: store the result, or count the failure.
        returned: (attempt, value) => settleAttempt(claimed, attempt, keepResultOf(attempt, value)),
        threw: (attempt, error) => failAttempt(claimed, attempt, error),
      }),
    );
  });
}

/** A message without a readable key has nothing to commit, so it is always claimed first. */
function claimsWithCommit({ invocation, key }: ReadDelivery): boolean {
  return invocation.settings.claim === 'with-commit' && key !== undefined;
}

/** The user code of an attempt: parse the body, unless that was done for its key, and call the handler. */
function bindHandler(read: ReadDelivery, handler: MessageHandler<unknown>): UserCode {
  const { gate, pace } = read.invocation;
  const run: UserCode = async (attempt) => {
    const message = readInAttempt(attempt, read);
    const result = await handler(message instanceof Promise ? await message : message, attempt);
    throwIfListed(result, read.messageId);
    return result;
  };
  return (attempt) => pace.measure('run', () => gate.inside(() => run(attempt)));
}
