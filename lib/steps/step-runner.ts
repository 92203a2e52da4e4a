import { RetryLaterError, StepUnknownError } from '../core/errors.ts';
import { type StepRecord, stepUnknownError } from '../core/steps.ts';
import { isCutOff } from '../foreign-errors/causes.ts';
import { isNamed, toError } from '../foreign-errors/thrown.ts';
import { attemptOf, type Claimed } from '../invocation/delivery.ts';
import { tell } from '../invocation/invocation.ts';
import type { NamedStepEventType, OnceEvent } from '../observe/events.ts';
import type { Interruption, Interruptions } from './interruptions.ts';
import type { SkippableWork } from './skippable-work.ts';
import { askReconcile, mayBeDone, reconcileTime, resultOfWork } from './step-evidence.ts';
import type { StepLog } from './step-log.ts';
import type { Step } from './step-options.ts';
import { NoTimeForStepError, type StepProgress } from './step-progress.ts';
import { encodeResult } from './step-result.ts';
import { warnOfGarbledResult } from './step-warnings.ts';

/** What steps need of their attempt. */
export interface StepContext {
  readonly skippable: SkippableWork;
  readonly interruptions: Interruptions;
  readonly signal: AbortSignal;
  abort(reason: Error): void;
}

/**
 * Runs the steps of an attempt that are not done yet. What is in brackets happens only where a step must not repeat.
 *
 *   (started before ─▶ reconcile) ─┬─ done ──────▶ record the result
 *                                  ├─ too early ─▶ the attempt is interrupted
 *          ┌───────── not done ────┘
 *          ▼
 *   (record the start) ─▶ work ─┬─ returns ─▶ record the result
 *                               ├─ throws ──▶ (remove the start) ─▶ the error
 *                               └─ (may be done ─▶ the start stays ─▶ the attempt is interrupted)
 */
export class StepRunner {
  private readonly claimed: Claimed;
  private readonly context: StepContext;
  private readonly log: StepLog;
  private readonly progress: StepProgress;
  /** The steps that this attempt leaves with an unknown end. */
  private readonly unknown: string[] = [];
  /** The steps whose work was started. */
  readonly started = new Set<string>();
  /** The error of the first step that was cut off and may run again. */
  cutOff: unknown;

  constructor(claimed: Claimed, context: StepContext, log: StepLog, progress: StepProgress) {
    this.claimed = claimed;
    this.context = context;
    this.log = log;
    this.progress = progress;
  }

  /** Resolves when the step is done. */
  async run(step: Step): Promise<void> {
    const { skippable } = this.context;
    const earlier = this.log.records.get(step.name);
    if (earlier?.status === 'done') return this.emit('step-skipped', step);
    if (earlier !== undefined && (await this.reconcile(step, earlier)) === 'done') return;
    await this.prepare(step);
    this.started.add(step.name);
    this.emit('step-started', step);
    const result = await this.progress
      .measure(() => skippable.run(step.label, () => resultOfWork(step, step.work)))
      .catch((error) => this.fail(step, error));
    await this.recordResult(step, result);
  }

  /** Asks the provider about an earlier start. Throws unless the answer settles it. */
  private async reconcile(step: Step, earlier: StepRecord): Promise<'done' | 'not-done'> {
    const { interruptions, signal, skippable } = this.context;
    if (step.reconcile === undefined) throw this.leaveToPerson(step);
    interruptions.throwIfAny();
    interruptions.throwIfAborted(signal);
    // A slow lookup may tell how things stood when it began.
    const askedAt = this.nowMillis();
    const reconcileAt = reconcileTime(step, earlier.unknownSince ?? askedAt);
    const answer = await skippable
      .run(`reconcile of ${step.label}`, () => askReconcile(step))
      .catch((error) => {
        throw this.leaveUnknown(step, { kind: 'failed', error, reconcileAt });
      });
    if (answer.done) {
      await this.recordResult(step, answer.result, { reason: 'reconciled' });
      return 'done';
    }
    if (askedAt < reconcileAt) {
      const waitMillis = Math.min(step.reconcileAfterMillis, Math.max(0, reconcileAt - this.nowMillis()));
      const error = new RetryLaterError({ afterSeconds: waitMillis / 1_000 });
      error.message = `reconcile of ${step.label} found nothing, but its lookup may lag for another ${error.afterSeconds} s`;
      throw this.leaveUnknown(step, { kind: 'too-early', error, reconcileAt });
    }
    this.log.remove(step.name);
    return 'not-done';
  }

  /** Throws unless the work may start: the attempt goes on, and the row has everything that it needs first. */
  private async prepare(step: Step): Promise<void> {
    const { interruptions } = this.context;
    interruptions.throwIfAny();
    this.progress.noteNew(step.name);
    this.ensureTime(step);
    if (step.mustNotRepeat) this.log.start(step.name, step.reconcile !== undefined);
    try {
      const error = await this.updateRow(step).catch(toError);
      if (error !== undefined) throw interruptions.add({ kind: kindOfRowError(error), error });
      // The write took time, and steps beside this one may have ended meanwhile.
      if (this.unknown.length > 0) interruptions.throwIfAny();
      this.ensureTime(step);
    } catch (error) {
      this.log.remove(step.name);
      throw error;
    }
  }

  private ensureTime({ name, label, mustNotRepeat }: Step): void {
    const { interruptions, signal } = this.context;
    interruptions.throwIfAborted(signal);
    if (mustNotRepeat && !this.progress.hasTimeFor(name))
      throw interruptions.add({ kind: 'no-time', error: new NoTimeForStepError(label) });
  }

  private async updateRow({ mustNotRepeat }: Step): Promise<Error | undefined> {
    const unsaved = mustNotRepeat || this.log.isBehind ? await this.log.save() : undefined;
    return unsaved ?? this.log.confirmLease();
  }

  private async recordResult(step: Step, result: unknown, more?: Partial<OnceEvent>): Promise<void> {
    const encoded = encodeResult(result, [...this.log.records.values()]);
    if ('result' in encoded) warnOfGarbledResult(step.label, result);
    this.log.finish(step.name, encoded);
    this.progress.noteDone();
    // Without the table the handler still gets the result: if this was its last step, nothing has to run again.
    const error = await this.log.save().catch((lost: Error) => {
      this.emit('step-failed', step, { error: lost });
      throw lost;
    });
    this.emit('step-done', step, { ...more, ...(error && { error }) });
  }

  private async fail(step: Step, error: unknown): Promise<never> {
    const { interruptions, signal } = this.context;
    if (step.mustNotRepeat && mayBeDone(step, error, signal))
      throw step.reconcile ? this.leaveToReconcile(step, error) : this.leaveToPerson(step, error);
    this.emit('step-failed', step, { error: toError(error) });
    // Our abort may be why it failed, and a `catch` in the handler was not written for that.
    if (signal.aborted) interruptions.add({ kind: 'no-time', error });
    if (step.mustNotRepeat) {
      this.log.remove(step.name);
      await this.log.save();
    } else if (isCutOff(error)) this.cutOff ??= error;
    throw error;
  }

  private leaveToPerson(step: Step, cause?: unknown): unknown {
    const error = stepUnknownError([...this.unknown, step.name], cause);
    return this.leaveUnknown(step, { kind: 'failed', error }, cause);
  }

  private leaveToReconcile(step: Step, cause: unknown): unknown {
    const nowMillis = this.nowMillis();
    this.log.markUnknown(step.name, nowMillis);
    const error = new StepUnknownError(`the end of ${step.label} is unknown until it is reconciled`, {
      cause,
    });
    const reconcileAt = reconcileTime(step, nowMillis);
    return this.leaveUnknown(step, { kind: 'to-reconcile', error, reconcileAt }, cause);
  }

  /** Leaves the step's start in the row, and returns the error for the handler. */
  private leaveUnknown(step: Step, interruption: Interruption, cause = interruption.error): unknown {
    this.emit('step-failed', step, { error: toError(cause), reason: 'step-unknown' });
    this.unknown.push(step.name);
    return this.context.interruptions.add(interruption);
  }

  private nowMillis(): number {
    return this.claimed.invocation.settings.store.ambient.wallMillis();
  }

  private emit(type: NamedStepEventType, { name }: Step, more?: Partial<OnceEvent>): void {
    tell(this.claimed, type, { ...attemptOf(this.claimed.claim), step: name, ...more });
  }
}

function kindOfRowError(error: Error): Interruption['kind'] {
  if (isNamed(error, 'StoreUnavailableError')) return 'no-table';
  return isNamed(error, 'FencedOutError') ? 'no-time' : 'failed';
}
