import type { StepOptions } from '../api/step.ts';
import { checkOptions, oneOf } from '../core/checks.ts';
import { ConfigurationError, LimitExceededError, StepUsageError, shown, warnOnce } from '../core/errors.ts';
import { type Handled, handled } from '../core/handled.ts';
import { stepUnknownError } from '../core/steps.ts';
import { isCutOff, kindsOf } from '../foreign-errors/causes.ts';
import { toError } from '../foreign-errors/thrown.ts';
import { attemptOf, type Claimed } from '../invocation/delivery.ts';
import { tell } from '../invocation/invocation.ts';
import type { NamedStepEventType } from '../observe/events.ts';
import { refuseStepInTransaction } from './open-transaction.ts';
import { checkNamedWork, type SkippableWork } from './skippable-work.ts';
import { StepLog } from './step-log.ts';
import { decodeResult, encodeResult } from './step-result.ts';

/** Each step writes the whole row again. */
export const mostSteps = 100;

const optionChecks = { abandoned: oneOf('run', 'park') };

/** What steps need of their attempt. */
export interface StepContext {
  readonly skippable: SkippableWork;
  readonly signal: AbortSignal;
  abort(reason: Error): void;
}

/**
 * `attempt.step`, for one attempt.
 *
 *   recorded ─▶ its result
 *   otherwise ─▶ (record the start) ─▶ work ─┬─ returns ─▶ record the result ─▶ its result
 *                                            ├─ throws ──▶ (remove the start) ─▶ the error
 *                                            └─ (is cut off ─▶ the start stays ─▶ parked)
 *
 * What is in brackets happens only with `abandoned: 'park'`.
 */
export class Steps {
  private readonly claimed: Claimed;
  private readonly context: StepContext;
  private readonly log: StepLog;
  private readonly names = new Set<string>();
  private readonly runs: Promise<unknown>[] = [];
  private readonly running = new Set<string>();
  private readonly unknown: string[] = [];
  /** Parks the message even if the handler catches it: an outcome would erase what a person has to look at. */
  private parkingError: Error | undefined;

  /** @throws ConfigurationError where steps cannot be recorded */
  constructor(claimed: Claimed | undefined, context: StepContext) {
    if (claimed === undefined) {
      throw new ConfigurationError(
        "attempt.step records its result in the claim, and claim: 'with-commit' has none while the handler runs; give claim: 'first'",
      );
    }
    const { store } = claimed.invocation.settings;
    if (store.recordSteps === undefined) {
      throw new ConfigurationError(
        'attempt.step needs a store with the method recordSteps; use dynamoClaims() or memoryClaims(), or add it to your store',
      );
    }
    this.claimed = claimed;
    this.context = context;
    this.log = new StepLog(claimed, store.recordSteps.bind(store), context.abort);
  }

  async step(name: string, work: () => unknown, options: StepOptions = {}): Promise<unknown> {
    checkNamedWork('attempt.step', name, work);
    checkOptions('attempt.step', options, optionChecks, "{ abandoned: 'park' }, or nothing");
    this.context.skippable.refuseInside('attempt.step');
    refuseStepInTransaction(name);
    this.reserveName(name);
    if (this.log.records.has(name)) {
      this.emit('step-skipped', name);
      return this.resultOf(name);
    }
    this.running.add(name);
    const run = this.run(name, work, options.abandoned === 'park').finally(() => this.running.delete(name));
    this.runs.push(run);
    return run;
  }

  /**
   * Ends the attempt's steps once its handler has ended, and returns how the attempt ends. `Promise.all` rejects at the
   * first failure while other steps still run: they keep the claim until they are recorded.
   */
  async finish(handler: Handled): Promise<Handled> {
    if (handler.status === 'returned') this.warnOfRunningStep();
    const allEnded = Promise.allSettled(this.runs);
    // A handler that returned has done its work, even if a step that it did not await never ends.
    await (handler.status === 'threw' ? allEnded : Promise.race([allEnded, aborted(this.context.signal)]));
    if (this.parkingError !== undefined) return { status: 'threw', error: this.parkingError };
    const { settings } = this.claimed.invocation;
    if (handler.status === 'returned' || !('abandoned' in settings) || settings.abandoned !== 'park')
      return handler;
    // No call of this consumer may repeat, so an earlier refusal must not hide a step that was cut off.
    const cutOff = (await allEnded)
      .filter((end) => end.status === 'rejected')
      .find(({ reason }) => isCutOff(reason));
    return cutOff === undefined ? handler : { status: 'threw', error: cutOff.reason };
  }

  private warnOfRunningStep(): void {
    const [name] = this.running;
    if (name === undefined) return;
    warnOnce(
      'step not awaited',
      `the handler returned while step ${shown(name)} was still running, so that step is not retried if it fails. Await every step; in a loop use for...of or Promise.all, not forEach`,
    );
  }

  private reserveName(name: string): void {
    if (this.names.has(name)) {
      throw new StepUsageError(
        `step ${shown(name)} is used twice in one attempt; give each step its own name, in a loop with the item's id or index. To retry a call, retry inside the step`,
      );
    }
    if (new Set([...this.log.records.keys(), ...this.names, name]).size > mostSteps) {
      throw new LimitExceededError(
        `step ${shown(name)} is one more than the limit of ${mostSteps} steps for a message; put more work into one step, or send a follow-up for each item to another queue`,
      );
    }
    this.names.add(name);
  }

  private async run(name: string, work: () => unknown, mustNotRepeat: boolean): Promise<unknown> {
    await this.prepare(name, mustNotRepeat);
    this.emit('step-started', name);
    const end = await this.context.skippable.run(`step ${shown(name)}`, () =>
      handled(work).then(failOnErrorStatus),
    );
    if (end.status === 'threw') {
      if (mustNotRepeat && this.mayBeDone(end.error)) throw this.markUnknown(name, end.error);
      this.emit('step-failed', name, { error: toError(end.error) });
      if (mustNotRepeat) await this.withdrawStart(name);
      throw end.error;
    }
    this.log.set(name, { status: 'done', ...encodeResult(end.value, [...this.log.records.values()]) });
    // Without the table the handler still gets the result: if this was its last step, nothing has to run again.
    const error = await this.log.save().catch((lost: Error) => {
      this.emit('step-failed', name, { error: lost });
      throw lost;
    });
    this.emit('step-done', name, error && { error });
    return this.resultOf(name);
  }

  /** Throws unless the work may start: the attempt goes on, and the row has everything that it needs first. */
  private async prepare(name: string, mustNotRepeat: boolean): Promise<void> {
    const { signal } = this.context;
    if (this.parkingError !== undefined) throw this.parkingError;
    signal.throwIfAborted();
    if (mustNotRepeat) this.log.set(name, { status: 'started' });
    const unsaved = mustNotRepeat || this.log.isBehind ? await this.log.save() : undefined;
    const error = unsaved ?? (await this.log.confirmLease());
    if (error === undefined && !signal.aborted) return;
    this.log.set(name, undefined);
    throw error ?? signal.reason;
  }

  /** Whether the provider may have done the work in spite of this error. */
  private mayBeDone(thrown: unknown): boolean {
    // The work may say so itself, or a misuse may have ended it after its call to the provider.
    const isOpen = kindsOf(thrown).some((kind) => kind === 'StepUnknownError' || kind === 'StepUsageError');
    return this.context.signal.aborted || isCutOff(thrown) || isOpen;
  }

  /** Leaves the step's start in the row, and returns the error that parks the message. */
  private markUnknown(name: string, thrown: unknown): Error {
    this.emit('step-failed', name, { error: toError(thrown), reason: 'step-unknown' });
    this.unknown.push(name);
    this.parkingError = stepUnknownError(this.unknown, thrown);
    return this.parkingError;
  }

  /** Lets a step that must not repeat run again after it failed. */
  private async withdrawStart(name: string): Promise<void> {
    this.log.set(name, undefined);
    await this.log.save();
  }

  private resultOf(name: string): unknown {
    const { result, notKept } = this.log.records.get(name) ?? {};
    if (notKept === undefined) return decodeResult(result);
    this.parkingError ??= new LimitExceededError(
      `step ${shown(name)} is done, but its result was not stored: ${notKept}. Return only what later steps need, and give this message its result with --step-done`,
    );
    throw this.parkingError;
  }

  private emit(
    type: NamedStepEventType,
    step: string,
    more?: { readonly error: Error; readonly reason?: string },
  ): void {
    tell(this.claimed, type, { ...attemptOf(this.claimed.claim), step, ...more });
  }
}

/** `fetch` returns for a 503 too. A step that passed its response on would be recorded as done, with the result `{}`. */
function failOnErrorStatus(end: Handled): Handled {
  if (end.status === 'threw' || Object.prototype.toString.call(end.value) !== '[object Response]') return end;
  const response = end.value as Response;
  if (response.status < 400) return end;
  return {
    status: 'threw',
    error: new Error(`the step returned a response with status ${response.status}`, { cause: response }),
  };
}

function aborted(signal: AbortSignal): Promise<unknown> {
  if (signal.aborted) return Promise.resolve();
  return new Promise((resolve) => signal.addEventListener('abort', resolve, { once: true }));
}
