import type { Attempt, PreviousAttempt } from '../api/attempt.ts';
import { refuseLate, refuseUnknown } from '../core/checks.ts';
import type { Ambient } from '../core/clock.ts';
import { FencedOutError, warnOnce } from '../core/errors.ts';
import type { Handled } from '../core/handled.ts';
import type { ClaimRow } from '../core/words.ts';
import type { Claimed } from '../invocation/delivery.ts';
import { type AttemptInternals, internalsKey } from '../steps/internals.ts';
import { failIfInterrupted, Interruptions } from '../steps/interruptions.ts';
import { SkippableWork } from '../steps/skippable-work.ts';
import type { StepProgress } from '../steps/step-progress.ts';
import { Steps } from '../steps/steps.ts';
import { effectKey, ensureEffectKeyAlive } from './effect-key.ts';
import { type CollectedFollowUps, createFollowUps } from './follow-ups.ts';
import { LimitWatch } from './limit-watch.ts';
import { type CollectedTransaction, createTransaction } from './transaction.ts';

/** What an attempt is built from. */
export interface AttemptFacts {
  readonly rowKey: string;
  readonly scope: string;
  /** The message id of this delivery, or a random id for a request: follow-ups are named after it. */
  readonly parentId: string;
  readonly number: number;
  readonly isLast: boolean;
  readonly previous: ClaimRow | undefined;
  readonly effects: number | undefined;
  /** Since when effect keys age, epoch milliseconds. */
  readonly bornAtMillis: number;
  readonly claimTable: string | undefined;
  /** The claim in which steps are recorded. Absent under `with-commit`. */
  readonly claimed?: Claimed | undefined;
}

/** An attempt with its strings attached. */
export interface OpenAttempt {
  readonly face: Attempt;
  readonly transaction: CollectedTransaction;
  readonly followUps: CollectedFollowUps;
  readonly interruptions: Interruptions;
  /** How far its steps came. Undefined under `with-commit`. */
  progress(): StepProgress | undefined;
  /** Tells the handler to stop; from here on nothing can be collected. */
  abort(reason: Error): void;
  /** Called when the handler has ended. Waits for its steps, and returns how the attempt ends. */
  finish(handler: Handled): Handled | Promise<Handled>;
}

export function openAttempt(facts: AttemptFacts, ambient: Ambient): OpenAttempt {
  const { scope, claimed } = facts;
  const controller = new AbortController();
  const { signal } = controller;
  const ensureOpen = () => {
    if (!signal.aborted) return;
    throw new FencedOutError('the attempt is over: its time ran out or its claim is lost', {
      scope,
      cause: signal.reason,
    });
  };
  const skippable = new SkippableWork();
  const ensureCollectable = (what: string) => () => {
    ensureOpen();
    skippable.refuseInside(what);
  };
  const limits = new LimitWatch();
  const transaction = createTransaction({
    limits,
    claimTable: facts.claimTable,
    ensureOpen: ensureCollectable('attempt.transaction'),
  });
  const followUps = createFollowUps({
    limits,
    scope,
    parentId: facts.parentId,
    ensureOpen: ensureCollectable('attempt.followUps'),
  });
  const interruptions = new Interruptions();
  let steps: Steps | undefined;
  const openSteps = () => {
    steps ??= new Steps(claimed, { skippable, interruptions, signal, abort: (why) => controller.abort(why) });
    return steps;
  };
  let hasEnded = false;
  const face: Attempt & { [internalsKey](): AttemptInternals } = {
    [internalsKey]: () => ({ claimed, skippable, interruptions }),
    number: facts.number,
    ...previousAttempt(facts.previous),
    isLast: facts.isLast,
    signal,
    transaction: transaction.face,
    followUps: followUps.face,
    async step(name, work, options) {
      refuseLate(hasEnded);
      return (await interruptions.check(openSteps).step(name, work, options)) as never;
    },
    effectKey(name, options = {}) {
      ensureOpen();
      // A lifetime that is misspelt must not pass for none: nothing would guard the effect.
      refuseUnknown('effectKey', options, ['lifetimeSeconds']);
      const { lifetimeSeconds } = options;
      if (lifetimeSeconds !== undefined) {
        ensureEffectKeyAlive(name, lifetimeSeconds, ambient.wallMillis() - facts.bornAtMillis, scope);
      }
      return effectKey(facts.rowKey, name, facts.effects);
    },
  };
  return {
    face: Object.freeze(face),
    transaction,
    followUps,
    interruptions,
    progress: () => claimed && openSteps().progress,
    finish(handler) {
      hasEnded = true;
      const ended = limits.explain(handler);
      const hasSteps = steps !== undefined || claimed?.claim.row.steps !== undefined;
      return hasSteps ? openSteps().finish(ended) : failIfInterrupted(ended, interruptions);
    },
    abort(reason) {
      warnOnce(
        'aborted',
        `an attempt was told to stop: ${reason.message}. A handler that stops half-way must throw, as attempt.signal.throwIfAborted() does; one that returns counts as done.`,
      );
      controller.abort(reason);
    },
  };
}

/** What the row tells of the run before this one. The error in a row without an end is an older run's. */
function previousAttempt(row: ClaimRow | undefined): { readonly previousAttempt?: PreviousAttempt } {
  if (row?.claimedAt === undefined) return {};
  // A run that met an outage or got steps done may not be counted, but it ran.
  if (row.attempts === 0 && row.outageSince === undefined && row.steps === undefined) return {};
  const { claimedAt, settledAt, lastError } = row;
  return {
    previousAttempt: {
      claimedAt: new Date(claimedAt),
      ...(settledAt !== undefined ? { endedAt: new Date(settledAt) } : {}),
      ...(settledAt !== undefined && lastError !== undefined ? { error: lastError } : {}),
    },
  };
}
