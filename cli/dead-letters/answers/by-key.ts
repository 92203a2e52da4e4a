import type { StepAnswer } from '../../../lib/steps/step-answers.ts';
import { shellWord, visible } from '../../terminal/output.ts';
import type { ReadClaim } from '../claims.ts';
import type { DeadLetter } from '../dead-letter.ts';
import { type LookOptions, look } from '../look.ts';
import { isOfLastRun, refuseRepeat } from '../steps.ts';
import type { Unread } from '../unread.ts';

export interface KeySearch {
  /** The message that takes the answers. Undefined if none has the key, or the search was stopped. */
  readonly letter: DeadLetter | undefined;
  /** How many other messages belong to the same claim. */
  readonly copies: number;
  readonly unread: Unread;
}

/**
 * Finds the message to answer for when a person selected it by one key. Changes nothing.
 *
 * @throws Error when the key may stand for more than one piece of work
 */
export async function findByKey(
  options: Omit<LookOptions, 'limit'> & { readonly readClaim: ReadClaim },
  answers: readonly StepAnswer[],
): Promise<KeySearch> {
  const { scope, readClaim, signal } = options;
  const { found, pass } = await look({ ...options, readClaim: undefined, limit: Number.POSITIVE_INFINITY });
  await pass.end();
  const unread = await pass.unread();
  // SQS hands out copies in any order, and a dry run has to show the one that the real run takes.
  const inScope = found
    .filter(({ letter }) => scope === undefined || letter.once?.scope === scope)
    .toSorted((one, other) => one.letter.arrivedAtMillis - other.letter.arrivedAtMillis);
  const [first] = inScope;
  if (first === undefined || signal?.aborted) return { letter: undefined, copies: 0, unread };

  const letters = inScope.map(({ letter }) => letter);
  if (scope === undefined) requireOneScope(letters, unread);
  const copies = letters.length - 1;
  const claim = await readClaim(first.name);
  // Where no message fits a claim, the redrive says why.
  if (claim.status !== 'found') return { letter: first.letter, copies, unread };
  const letter = letters.find((one) => isOfLastRun(one, claim.row)) ?? first.letter;
  refuseRepeat(letter, claim.row, answers);
  return { letter, copies, unread };
}

/** Consumers can share a dead-letter queue, and each has its own work under the key of an order. */
function requireOneScope(letters: readonly DeadLetter[], { unseen }: Unread): void {
  const scopes = [...new Set(letters.map(({ once }) => once?.scope ?? ''))].toSorted();
  if (scopes.length === 1 && unseen === 0) return;
  const why =
    scopes.length > 1
      ? `${scopes.length} consumers have a dead letter with this key`
      : 'some messages could not be read, and another consumer may have one with this key';
  const flags = scopes.map((scope) => `--scope ${visible(shellWord(scope))}`).join(' or ');
  throw new Error(`${why}; say which consumer you mean with ${flags}. Nothing was changed`);
}
