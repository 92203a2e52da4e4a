import type { Attempt } from '../api/attempt.ts';
import type { Claimed } from '../invocation/delivery.ts';
import type { Interruptions } from './interruptions.ts';
import type { SkippableWork } from './skippable-work.ts';

/** What `sqs-once/sql` needs to know of an attempt. */
export interface AttemptInternals {
  /** Its claim, row and settings. Absent under `with-commit`. */
  readonly claimed: Claimed | undefined;
  readonly skippable: SkippableWork;
  readonly interruptions: Interruptions;
}

/** Registered, so that another loaded copy of the package finds it. It holds a function: a logged attempt shows no key. */
export const internalsKey: unique symbol = Symbol.for('sqs-once.attempt');

/** Undefined for anything that is not the attempt of a message or of a guarded request. */
export function internalsOf(attempt: Attempt): AttemptInternals | undefined {
  return Object(attempt)[internalsKey]?.();
}
