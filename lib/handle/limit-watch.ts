import { LimitExceededError, UnexplainedFailure } from '../core/errors.ts';
import type { Handled } from '../core/handled.ts';
import { causesOf } from '../foreign-errors/causes.ts';

/**
 * Remembers the limit that an attempt exceeded, because its error may not reach the engine: handlers wrap errors, and
 * batch processors only list the messages that failed.
 */
export class LimitWatch {
  private exceeded: LimitExceededError | undefined;

  /** Runs a call that adds a write or a follow-up. */
  watch(collect: () => void): void {
    try {
      collect();
    } catch (error) {
      if (error instanceof LimitExceededError) this.exceeded = error;
      throw error;
    }
  }

  /** How the attempt ends. A handler that caught the error and failed for another reason keeps that reason. */
  explain(handler: Handled): Handled {
    const { exceeded } = this;
    if (exceeded === undefined || handler.status !== 'threw') return handler;
    const isExplained = (cause: unknown) => cause === exceeded || cause instanceof UnexplainedFailure;
    return causesOf(handler.error).some(isExplained) ? { status: 'threw', error: exceeded } : handler;
  }
}
