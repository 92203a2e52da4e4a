import type { Handled } from '../core/handled.ts';

/** Why an attempt cannot finish its message. */
export interface Interruption {
  /**
   * - `no-time`: work was refused or aborted, because the time ran out or the claim is lost
   * - `no-table`: the claim table did not answer before a step
   * - `to-reconcile`: a step's end is unknown, and a later attempt will ask its provider
   * - `too-early`: `reconcile` said "not done" before that counts
   * - `failed`: anything else. The error decides, as if the handler had thrown it.
   */
  readonly kind: 'no-time' | 'no-table' | 'to-reconcile' | 'too-early' | 'failed';
  /** What the handler was given. */
  readonly error: unknown;
  /** From when a "not done" of `reconcile` counts, epoch milliseconds. */
  readonly reconcileAt?: number;
}

/**
 * Remembers why steps and inbox work were not done, because the handler may catch the error:
 *
 *   for each mail: try step, catch ── the time runs out ── 17 steps are refused ── the handler returns: not done
 */
export class Interruptions {
  readonly all: Interruption[] = [];
  /** Inbox work for which a statement of ours failed, by name. The handler may still retry its transaction. */
  readonly unfinished = new Map<string, unknown>();

  /** Returns the error, for the caller to throw. */
  add(interruption: Interruption): unknown {
    this.all.push(interruption);
    return interruption.error;
  }

  /** Runs the checks before some work, and remembers what they throw. */
  check<Value>(checks: () => Value): Value {
    try {
      return checks();
    } catch (error) {
      throw this.add({ kind: 'failed', error });
    }
  }

  /** New work would be the handler's fallback for work that a later attempt still does. */
  throwIfAny(): void {
    const [first] = this.all;
    if (first !== undefined) throw first.error;
  }

  throwIfAborted(signal: AbortSignal): void {
    if (signal.aborted) throw this.add({ kind: 'no-time', error: signal.reason });
  }
}

/** How an attempt ends: a handler that returned after an interruption has not done its work. */
export function failIfInterrupted(handler: Handled, { all, unfinished }: Interruptions): Handled {
  if (handler.status === 'threw' || all.length + unfinished.size === 0) return handler;
  const [error] = [...all.map((one) => one.error), ...unfinished.values()];
  return { status: 'threw', error };
}
