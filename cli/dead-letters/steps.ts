import { leaseIsOver, rowIsExpired } from '../../lib/core/lease.ts';
import { isReconcilable, readSteps, type StepRecord } from '../../lib/core/steps.ts';
import type { ClaimRow } from '../../lib/core/words.ts';
import { checkNamedWork } from '../../lib/steps/skippable-work.ts';
import { applyAnswers, needsAnswer, type StepAnswer } from '../../lib/steps/step-answers.ts';
import { shellWord } from '../terminal/output.ts';
import type { ClaimNow } from './claims.ts';
import type { DeadLetter } from './dead-letter.ts';

/** A step without its result. A result is as private as a body. */
export interface StepView {
  readonly name: string;
  readonly status: 'done' | 'running' | 'unknown';
  /** When it ended, or else when it started, epoch milliseconds. */
  readonly at: number;
  /** Why its result could not be stored. */
  readonly notKept: string | undefined;
}

export function stepViews(row: ClaimRow, nowMillis: number): readonly StepView[] {
  const unfinished = isRunning(row, nowMillis) ? 'running' : 'unknown';
  return readSteps(row).map(({ name, status, at, notKept }) => ({
    name,
    status: status === 'done' ? status : unfinished,
    at,
    notKept,
  }));
}

export function stepWords({ status, notKept }: StepView): string {
  if (status === 'unknown') return 'started, end unknown';
  return notKept === undefined ? status : 'done, result not stored';
}

/** The stored results as JSON text, by the names of their steps. Undefined if there are none. */
export function stepResults(claim: ClaimNow): Readonly<Record<string, string>> | undefined {
  const steps = claim.status === 'found' ? readSteps(claim.row) : [];
  const results = steps.flatMap(({ name, result }) => (result === undefined ? [] : [[name, result]]));
  return results.length === 0 ? undefined : Object.fromEntries(results);
}

/** The steps whose end or result is missing. */
export function openSteps(row: ClaimRow, nowMillis: number): readonly StepRecord[] {
  if (isRunning(row, nowMillis) || rowIsExpired(row.expiresAt, nowMillis)) return [];
  return readSteps(row).filter(needsAnswer);
}

/** Those that a person has to answer for. For the others, the step's `reconcile` asks the provider after a redrive. */
export function stepsForPerson(open: readonly StepRecord[]): readonly StepRecord[] {
  return open.filter((step) => !isReconcilable(step));
}

function isRunning({ status, leaseEndsAt }: ClaimRow, nowMillis: number): boolean {
  return status === 'leased' && !leaseIsOver(leaseEndsAt, nowMillis);
}

/** The flags that answer for these steps. */
export function answerFlags(steps: readonly StepRecord[]): string {
  return steps
    .map(({ name, status }) => {
      const done = `--step-done ${shellWord(name)}=JSON`;
      return status === 'done' ? done : `${done} or --step-again ${shellWord(name)}`;
    })
    .join(', and ');
}

/** @throws Error for a name that no step can have. It is not quoted: it may hold a result by mistake. */
export function checkStepName(name: string): void {
  try {
    checkNamedWork('step', name, () => {});
  } catch {
    throw new Error("a step's name has 1 to 128 characters, and no control characters");
  }
}

/**
 * The answer that a step was done, or undefined if `text` is neither JSON nor the word `undefined`.
 *
 * @throws Error for an integer that would be stored with other digits, such as a long tracking number
 */
export function doneAnswer(name: string, text: string): StepAnswer | undefined {
  let result: unknown;
  let hasLostDigits = false;
  try {
    result =
      text.trim() === 'undefined'
        ? undefined
        : JSON.parse(text, (_, value: unknown, { source = '' } = {}) => {
            // Spreadsheets write a long number as 9.40011E+21.
            hasLostDigits ||=
              typeof value === 'number' &&
              Math.abs(value) > Number.MAX_SAFE_INTEGER &&
              String(value) !== source;
            return value;
          });
  } catch {
    return undefined;
  }
  if (hasLostDigits) {
    throw new Error(
      'a result has an integer that is too long for JavaScript and would be rounded; put it in double quotes',
    );
  }
  return { name, status: 'done', result };
}

/**
 * Checks that a dead letter can continue with these answers, which may be none. Writes nothing.
 *
 * @throws Error when an answer is missing, or does not fit the letter's claim
 */
export function checkAnswers(letter: DeadLetter, claim: ClaimNow, answers: readonly StepAnswer[]): void {
  const nowMillis = Date.now();
  let open = claim.status === 'found' ? openSteps(claim.row, nowMillis) : [];
  if (answers.length > 0) {
    open = applyAnswers(rowToAnswer(letter, claim, nowMillis), answers, nowMillis).filter(needsAnswer);
  }
  const waiting = stepsForPerson(open);
  if (waiting.length > 0) {
    throw new Error(
      `a step needs your answer; ask its provider, then give --key KEY or --message ID with ${answerFlags(waiting)}`,
    );
  }
}

function rowToAnswer(letter: DeadLetter, claim: ClaimNow, nowMillis: number): ClaimRow {
  if (claim.status === 'unknown') {
    throw new Error('the message does not name its claim; give the answer to claims release, then redrive');
  }
  if (claim.status === 'none' || rowIsExpired(claim.row.expiresAt, nowMillis)) {
    throw new Error('its claim is missing or has expired, so no answer can be stored; check --table');
  }
  const { row } = claim;
  if (isRunning(row, nowMillis)) {
    throw new Error('a worker is handling this message now; look again when it has finished');
  }
  if (!isOfLastRun(letter, row)) {
    const next = row.status === 'parked' ? `for --message ${row.parkId}, or ` : '';
    throw new Error(
      `its claim was last used by another message, so your answer may be about an earlier call; ask the provider about the latest call, then answer ${next}with claims release`,
    );
  }
  return row;
}

/**
 * Any sender can write a key into our attribute. And an old copy of a dead letter says nothing about a later run:
 *
 *   parked: P1 ── "run it again", sent, not deleted ── end unknown again, parked: P2 ── the same command: refused
 */
export function isOfLastRun({ messageId, once, arrivedAtMillis }: DeadLetter, row: ClaimRow): boolean {
  if (row.messageId === messageId) return true;
  if (row.status === 'parked') return once?.parkId === row.parkId;
  // `claims release` was here, and nothing has run since. The attempts cannot tell that: some runs are not counted.
  const hasRunSince = (row.claimedAt ?? 0) > (once?.parkedAt ?? arrivedAtMillis);
  return row.attempts === 0 && !hasRunSince && once?.firstClaimedAt === row.firstClaimedAt;
}

/**
 * A key, a reason and a first message id stay the same from run to run. A repeated command that selects by one of them would
 * answer for a call that nobody has checked:
 *
 *   end unknown ── --key A-17 --step-again ── end unknown again ── the same command: refused
 */
export function refuseRepeat({ messageId }: DeadLetter, row: ClaimRow, answers: readonly StepAnswer[]): void {
  const runsAgain = readSteps(row).some((step) =>
    answers.some(({ name, status }) => name === step.name && status === 'again'),
  );
  if (row.redrive === undefined || !runsAgain) return;
  throw new Error(
    `this key was redriven before, so your answer may be about an earlier call; ask the provider about the latest call, then select the message with --message ${messageId} or in a file of answers. Nothing was changed`,
  );
}
