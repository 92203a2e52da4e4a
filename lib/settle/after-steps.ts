// What the steps of a failed attempt mean for its message or request.
import { RetryLaterError } from '../core/errors.ts';
import { inPlaceOf, kindsOf } from '../foreign-errors/causes.ts';
import { isNamed, wantedBackAfterSeconds } from '../foreign-errors/thrown.ts';
import type { OpenAttempt } from '../handle/open-attempt.ts';
import type { Claimed } from '../invocation/delivery.ts';
import type { Interruption } from '../steps/interruptions.ts';
import { parkReasonOf } from './park.ts';

/** Why an attempt failed. `failed` stands for the handler's own errors too. */
export type Failure = Pick<Interruption, 'kind' | 'error'>;

/** Finds the failure that decides. The handler may have wrapped an interruption, or thrown something else for it. */
export function explainFailure(attempt: OpenAttempt, thrown: unknown): Failure {
  const { all } = attempt.interruptions;
  const first = (kind: Interruption['kind']) => all.find((one) => one.kind === kind);

  const finals = all.filter(({ kind, error }) => kind === 'failed' && parkReasonOf(error) !== undefined);
  // The last error about an unknown end names all such steps.
  const final = finals.findLast(({ error }) => isNamed(error, 'StepUnknownError')) ?? finals[0];
  if (final !== undefined) return final;

  // A handler that has undone its steps throws `PoisonMessageError`, and must not be continued.
  const saysWhatToDo = parkReasonOf(thrown) !== undefined || wantedBackAfterSeconds(thrown) !== undefined;
  const isOurs = all.some(({ kind, error }) => error === thrown && kind === 'to-reconcile');
  if (saysWhatToDo && !isOurs) return { kind: 'failed', error: thrown };

  return (
    first('no-table') ??
    continuation(attempt, thrown) ??
    retryable(first('to-reconcile')) ??
    first('failed') ??
    first('too-early') ?? { kind: first('no-time') ? 'no-time' : 'failed', error: thrown }
  );
}

/** An attempt that ran out of time while steps got done is continued at once, and is not counted. */
export function continuation(attempt: OpenAttempt, thrown: unknown): Failure | undefined {
  // A whole-event handler throws the refusal of one message for all of them.
  const isRefused =
    attempt.interruptions.all.some(({ kind }) => kind === 'no-time') ||
    kindsOf(thrown).includes('NoTimeForStepError');
  if (!isRefused && !attempt.face.signal.aborted) return undefined;
  const progress = attempt.progress();
  if (!progress?.hasAdvanced && !(isRefused && progress?.wasCrowdedOut)) return undefined;
  const error = new RetryLaterError({ afterSeconds: 0, cause: thrown });
  error.message = "the invocation's time ran out before all steps were done";
  return { kind: 'no-time', error };
}

/** The handler got a `StepUnknownError`, which would park the message. `outage.when` is asked about its cause. */
function retryable(unknown: Interruption | undefined): Failure | undefined {
  if (unknown === undefined) return undefined;
  const { message, cause } = unknown.error as Error;
  return { kind: unknown.kind, error: inPlaceOf(cause, new Error(message, { cause })) };
}

/** How long until any answer of `reconcile` counts. A retry before that may be wasted. */
export function millisUntilReconcile({ invocation }: Claimed, { interruptions }: OpenAttempt): number {
  const nowMillis = invocation.settings.store.ambient.wallMillis();
  return interruptions.all.reduce((most, { reconcileAt = 0 }) => Math.max(most, reconcileAt - nowMillis), 0);
}
