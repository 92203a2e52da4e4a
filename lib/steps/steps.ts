import type { StepOptions } from '../api/step.ts';
import { ConfigurationError, LimitExceededError, StepUsageError, shown, warnOnce } from '../core/errors.ts';
import type { Handled } from '../core/handled.ts';
import { stepUnknownError } from '../core/steps.ts';
import type { Claimed } from '../invocation/delivery.ts';
import { failIfInterrupted } from './interruptions.ts';
import { refuseStepInTransaction } from './open-transaction.ts';
import { checkNamedWork } from './skippable-work.ts';
import { StepLog } from './step-log.ts';
import { checkedStep, type Step } from './step-options.ts';
import { StepProgress } from './step-progress.ts';
import { decodeResult } from './step-result.ts';
import { type StepContext, StepRunner } from './step-runner.ts';
import { warnOfStep } from './step-warnings.ts';

/** Each step writes the whole row again. */
export const mostSteps = 100;

/** `attempt.step`, for one attempt: which steps it may take, and whether it is done. `StepRunner` runs each of them. */
export class Steps {
  private readonly claimed: Claimed;
  private readonly context: StepContext;
  private readonly log: StepLog;
  private readonly runner: StepRunner;
  private readonly names = new Set<string>();
  private readonly running = new Map<Step, Promise<unknown>>();
  readonly progress: StepProgress;

  /** @throws ConfigurationError where there is no claim */
  constructor(claimed: Claimed | undefined, context: StepContext) {
    if (claimed === undefined) {
      throw new ConfigurationError(
        "attempt.step records its result in the claim, and claim: 'with-commit' has none while the handler runs; give claim: 'first'",
      );
    }
    this.claimed = claimed;
    this.context = context;
    this.log = new StepLog(claimed, context.abort);
    this.progress = new StepProgress(claimed.invocation);
    this.runner = new StepRunner(claimed, context, this.log, this.progress);
  }

  async step(name: string, work: () => unknown, options?: StepOptions): Promise<unknown> {
    const step = this.context.interruptions.check(() => this.admit(name, work, options));
    const run = this.runner.run(step).then(() => this.resultOf(step));
    this.running.set(step, run);
    return run.finally(() => this.running.delete(step));
  }

  /** Ends the attempt's steps once its handler has ended, and returns how the attempt ends. */
  async finish(handler: Handled): Promise<Handled> {
    const { interruptions } = this.context;
    if (handler.status === 'returned') await this.waitForUnawaited();
    const ended = failIfInterrupted(handler, interruptions);
    if (ended.status === 'returned') return this.checkUnreached(ended);
    // `Promise.all` rejects at the first failure while other steps still run. They keep the claim until they are recorded.
    await Promise.allSettled(this.running.values());
    const { settings } = this.claimed.invocation;
    const { cutOff } = this.runner;
    // Where no call of the consumer may repeat, another error must not hide a step that was cut off.
    const mustNotRepeat = 'abandoned' in settings && settings.abandoned === 'park';
    return mustNotRepeat && cutOff !== undefined ? { status: 'threw', error: cutOff } : ended;
  }

  private admit(name: string, work: () => unknown, options: StepOptions | undefined): Step {
    this.log.ensureWritable();
    checkNamedWork('attempt.step', name, work);
    const step = checkedStep(name, work, options);
    this.context.skippable.refuseInside('attempt.step');
    refuseStepInTransaction(name);
    this.reserveName(step);
    return step;
  }

  private reserveName({ name, label }: Step): void {
    if (this.names.has(name)) {
      throw new StepUsageError(
        `${label} is used twice in one attempt; give each step its own name, in a loop with the item's id. To retry a call, retry inside the step`,
      );
    }
    if (new Set([...this.log.records.keys(), ...this.names, name]).size > mostSteps) {
      throw new LimitExceededError(
        `${label} is one more than the limit of ${mostSteps} steps for a message; send one message for each item (docs/recipes.md#pay-a-long-list)`,
      );
    }
    this.names.add(name);
  }

  private resultOf({ name, label }: Step): unknown {
    const { result, notKept } = this.log.records.get(name) ?? {};
    if (notKept === undefined) return decodeResult(result);
    const error = new LimitExceededError(
      `${label} is done, but its result was not stored: ${notKept}. Return only what later steps need, and give this message its result with --step-done`,
    );
    throw this.context.interruptions.add({ kind: 'failed', error });
  }

  /** A handler that returned is done even if a step never ends, provided that step has started and may repeat. */
  private async waitForUnawaited(): Promise<void> {
    const [first] = this.running.keys();
    if (first === undefined) return;
    warnOnce(
      'step not awaited',
      `the handler returned while ${first.label} was still running, so that step is not retried if it fails. Await every step; in a loop use for...of or Promise.all, not forEach`,
    );
    await Promise.race([Promise.allSettled(this.running.values()), aborted(this.context.signal)]);
    const needed = [...this.running].filter(
      ([{ name, mustNotRepeat }]) => mustNotRepeat || !this.runner.started.has(name),
    );
    await Promise.allSettled(needed.map(([, run]) => run));
  }

  /** The handler returned, perhaps by another path than an earlier attempt took. Its outcome would erase the steps. */
  private checkUnreached(returned: Handled): Handled {
    const unreached = [...this.log.records.values()].filter(({ name }) => !this.names.has(name));
    const unknown = unreached.filter(({ status }) => status !== 'done').map(({ name }) => name);
    if (unknown.length > 0) {
      const error = stepUnknownError(unknown, undefined, 'The handler returned without reaching it');
      return { status: 'threw', error };
    }
    if (unreached.length > 0) {
      const labels = unreached.map(({ name }) => `step ${shown(name)}`).join(', ');
      warnOfStep(
        'unreached',
        `the handler returned without reaching ${labels}, which an earlier attempt did. If it took another path, both paths have run (docs/steps.md#take-the-same-path-in-every-attempt)`,
      );
    }
    return returned;
  }
}

function aborted(signal: AbortSignal): Promise<unknown> {
  if (signal.aborted) return Promise.resolve();
  return new Promise((resolve) => signal.addEventListener('abort', resolve, { once: true }));
}
