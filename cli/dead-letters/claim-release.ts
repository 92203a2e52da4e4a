import { randomUUID } from 'node:crypto';
import { leaseIsOver } from '../../lib/core/lease.ts';
import type { ClaimRow } from '../../lib/core/words.ts';
import { toError } from '../../lib/foreign-errors/thrown.ts';
import { answerSteps, type StepAnswer } from '../../lib/steps/step-answers.ts';
import type { ClaimStore } from '../../lib/store/port.ts';
import { momentText } from '../terminal/output.ts';
import { answerFlags, openSteps, stepsForPerson } from './steps.ts';

/** What a released claim's next delivery does: it runs, or is parked so that its FIFO group continues. */
export type Next = 'run' | 'park';

const limit = { timeoutMillis: 10_000 };

/** A release that was cut short after it had changed the claim. */
export class PartlyReleasedError extends Error {
  constructor(soFar: string, cause: unknown) {
    super(`${soFar}: ${toError(cause).message}`, { cause });
  }
}

/**
 * Why a claim must not be released, if so. A completed one never is: its work would be done again.
 */
export function releaseRefusal({ status }: ClaimRow, next: Next): string | undefined {
  if (status === 'completed' || status === 'rejected') {
    return `the claim is ${status}: releasing it would repeat its work. Nothing was changed`;
  }
  if (next === 'park' && status === 'parked') return 'the message is already parked. Nothing was changed';
  return undefined;
}

/** While the lease runs a worker may be running too. Releasing does not stop it: its outcome is refused. */
export function runningWarning(row: ClaimRow, nowMillis: number): string | undefined {
  if (row.status !== 'leased' || leaseIsOver(row.leaseEndsAt, nowMillis)) return undefined;
  const until = momentText(row.leaseEndsAt, nowMillis);
  const lease = until === undefined ? 'The claim has no valid end of its lease' : `The lease ends ${until}`;
  return `${lease}. A worker may still be running, and the message would run a second time beside it`;
}

/**
 * Stores the answers for its steps, and releases exactly the claim that was seen. Returns the row as it is then.
 *
 * @throws Error when the claim must not be released, changed meanwhile, or an answer does not fit
 */
export async function release(
  store: ClaimStore,
  row: ClaimRow,
  next: Next,
  answers: readonly StepAnswer[] = [],
): Promise<ClaimRow | undefined> {
  const refusal = releaseRefusal(row, next);
  if (refusal !== undefined) throw new Error(refusal);
  const change = next === 'park' ? store.letGo : store.reopen;
  const answered = answers.length > 0 ? await answerSteps(store, row, answers, limit) : row;
  const landing = await change(answered, randomUUID(), limit).catch((cause) => {
    throw answered === row
      ? cause
      : new PartlyReleasedError('your answers are stored, but the release failed', cause);
  });
  if (landing.status === 'refused') {
    const changed = answered === row ? 'nothing was changed' : 'your answers were stored before that';
    throw new Error(`the claim changed hands meanwhile; ${changed}`);
  }
  return store.read(row.claim, limit).catch((cause) => {
    throw new PartlyReleasedError('the claim is released, but could not be read afterwards', cause);
  });
}

/** What happens after a release. */
export function releaseConsequence(before: ClaimRow, after: ClaimRow | undefined, next: Next): string {
  if (next === 'park') return 'Released. The next delivery is parked and does not run.';
  const open = after === undefined ? [] : stepsForPerson(openSteps(after, Date.now()));
  if (open.length > 0) {
    return `Released, but a step still needs your answer. Ask its provider, then release again with ${answerFlags(open)}`;
  }
  return before.status === 'parked'
    ? `Released. The message is still in the dead-letter queue. Redrive it with: npx sqs-once dlq redrive QUEUE --message ${before.parkId}`
    : 'Released. The next delivery runs as a first attempt.';
}
