// Reads what a step's work, its `notDone` and its `reconcile` say about whether the work was done.
import type { Reconciled } from '../api/step.ts';
import { handled } from '../core/handled.ts';
import { isCutOff, kindsOf } from '../foreign-errors/causes.ts';
import { provesNotDone } from '../foreign-errors/not-done.ts';
import { isFailedResponse, returnedErrorOf } from '../foreign-errors/returned-error.ts';
import type { Step } from './step-options.ts';
import { warnOfStep } from './step-warnings.ts';

/**
 * Runs `work` and returns its result.
 *
 * @throws what `work` throws, and an error for a result that reports a failure
 */
export async function resultOfWork({ label, atMostOnce }: Step, work: () => unknown): Promise<unknown> {
  const end = await handled(work);
  if (end.status === 'threw') throw end.error;
  const { value } = end;
  // `fetch` returns for a 503 too. A step that passed its response on would be done, with the result `{}`.
  if (isFailedResponse(value))
    throw new Error(`the step returned a response with status ${value.status}`, { cause: value });
  const reported = reportedError(label, value);
  if (reported === undefined) return value;
  if (atMostOnce) throw reported;
  warnOfStep('error result', `${reported.message} and is recorded as done. To retry it, throw the error`);
  return value;
}

/** Resend and Supabase fail by returning `{ data: null, error }`. Supabase has the HTTP status beside them. */
function reportedError(label: string, value: unknown): Error | undefined {
  try {
    const result = Object(value);
    if (returnedErrorOf(result) === undefined) return undefined;
    const { error, status } = result;
    return Object.assign(new Error(`${label} returned { data: null, error }`, { cause: value }), {
      code: error.code,
      statusCode: error.statusCode ?? error.status ?? status,
    });
  } catch {
    // A result that cannot be read cannot be stored either, and is reported as such.
    return undefined;
  }
}

/** Whether the provider of a step that must not repeat may have done the work in spite of this error. */
export function mayBeDone(step: Step, thrown: unknown, signal: AbortSignal): boolean {
  // The work may say so itself, or a misuse may have ended it after its call to the provider.
  if (kindsOf(thrown).some((kind) => kind === 'StepUnknownError' || kind === 'StepUsageError')) return true;
  if (!step.atMostOnce) return signal.aborted || isCutOff(thrown);
  return !provesNotDone(thrown) && !askNotDone(step, thrown);
}

function askNotDone({ label, notDone }: Step, thrown: unknown): boolean {
  try {
    const answer: unknown = notDone?.(thrown);
    if (!(answer instanceof Promise)) return answer === true;
    answer.catch(() => {});
    warnOfStep('notDone', `notDone of ${label} returned a promise, which counts as false; return a boolean`);
  } catch {
    warnOfStep('notDone', `notDone of ${label} threw, which counts as false; expect any error there`);
  }
  return false;
}

/** @throws what `reconcile` throws, and a TypeError for an answer that is neither yes nor no */
export async function askReconcile(step: Step): Promise<Reconciled<unknown>> {
  const answer = Object(await step.reconcile?.());
  if (answer.done === false) return { done: false };
  // Work that returns nothing needs no result. A result under another name would be lost.
  if (answer.done === true && ('result' in answer || Object.keys(answer).length === 1))
    return { done: true, result: await resultOfWork(step, () => answer.result) };
  throw new TypeError(
    `reconcile of ${step.label} must return { done: true, result } or { done: false }; throw if the provider cannot tell`,
  );
}

/** From when a lookup that finds nothing proves that the work was not done, epoch milliseconds. */
export function reconcileTime({ reconcileAfterMillis }: Step, unknownSince: number): number {
  return unknownSince + reconcileAfterMillis;
}
