import type { Attempt } from '../../api/attempt.ts';
import { endIsUnknown, mayHaveKilled } from '../../claim/decide.ts';
import type { OpenAttempt } from '../../handle/open-attempt.ts';
import {
  type Claimed,
  type Delivery,
  type Ending,
  type ReadDelivery,
  returned,
} from '../../invocation/delivery.ts';
import type { SqsRecord } from '../../message/record.ts';
import { type Blame, failAttempt, settleAttempt } from '../../settle/end.ts';
import { giveBackUnstarted, unstarted } from '../../settle/give-back.ts';
import { keepResultOf, notKept } from '../../settle/result.ts';
import { dedupeInBatch } from '../batch-duplicates.ts';
import { claimThenRun, type Run } from '../claim-then-run.ts';
import { readInAttempt, resolveKey } from '../resolve-key.ts';
import { runAttempt } from '../run-attempt.ts';
import { mayRunAlone } from '../waiting-line.ts';
import { rememberAttempt } from './attempt-for.ts';
import { type Done, done, type Result, unknownValue } from './results.ts';

/** Where a message is paused, or how it ended. `repeats`: it has the key of an earlier message and waits for that one. */
export type Stage = 'read' | 'claimed' | 'handler' | 'repeats' | Ending['status'];

const notStarted = Symbol('not started');

/**
 * One message of a whole event. It is read, claimed, run and settled like any other, but pauses twice for the rest of
 * the event: after its claim, and while the handler runs.
 */
export class EventMessage {
  readonly delivery: Delivery;
  /** The copy the handler is given. */
  readonly record: SqsRecord;
  stage: Stage = 'read';
  ending: Promise<Ending> = Promise.resolve(returned(0));
  mustRunAlone = false;
  /** Whether the handler was given other messages too. */
  sharesHandler = false;
  /** Removes its attempt from `attemptFor`. */
  forget: (() => void) | undefined;
  private readonly given: SqsRecord;
  private attempt: Attempt | undefined;
  private result: Result = done;
  private arrived: ReadDelivery | undefined;
  private paused = Promise.withResolvers<void>();
  private wake: (input: never) => void = () => {};

  constructor(delivery: Delivery, given: SqsRecord) {
    this.delivery = delivery;
    this.given = given;
    this.record = { ...given };
  }

  async read(): Promise<void> {
    const read = await resolveKey(this.delivery);
    if ('status' in read) this.end(Promise.resolve(read));
    else this.arrived = read;
  }

  /** Claims it, or returns it unstarted. Resolves when it has paused or ended. */
  claim(mayContinue: boolean): Promise<void> {
    const { arrived } = this;
    if (arrived !== undefined && mayContinue) {
      const { firsts, gate } = arrived.invocation;
      if (firsts.has(arrived.rowKey)) this.reach('repeats');
      // The event has entered the gate once for all its messages.
      this.end(gate.inside(() => dedupeInBatch(arrived, () => claimThenRun(arrived, this.run))));
    } else if (arrived !== undefined) this.end(Promise.resolve(unstarted(arrived)));
    return this.paused.promise;
  }

  /** Continues it with whether it may start, or with its result. Resolves when it has paused again or ended. */
  resume(input: boolean | Result): Promise<void> {
    this.paused = Promise.withResolvers();
    this.wake(input as never);
    return this.paused.promise;
  }

  /** Whether its attempt was told to stop: the claim is lost, or the time is up. */
  get isAborted(): boolean {
    return this.attempt?.signal.aborted === true;
  }

  /** Whether the rest of its FIFO group has to wait for another invocation. */
  get blocksGroup(): boolean {
    return ['returned', 'repeats'].includes(this.stage) || (this.stage === 'claimed' && this.mustRunAlone);
  }

  private readonly run: Run = async (claimed) => {
    this.mustRunAlone = await needsHandlerAlone(claimed);
    if (!(await this.pause<boolean>('claimed'))) return giveBackUnstarted(claimed);
    return runAttempt(claimed, (attempt) => this.waitForHandler(claimed, attempt), {
      returned: (attempt, value) => this.settle(claimed, attempt, value),
      threw: (attempt, error) => this.fail(claimed, attempt, error),
    });
  };

  /** The user code of this message's attempt: it ends with the result that the handler gives for the message. */
  private async waitForHandler(claimed: Claimed<ReadDelivery>, attempt: Attempt): Promise<unknown> {
    const { schema, parse } = claimed.invocation.settings.options;
    // A body that cannot be read fails here, in its own attempt, and never reaches the handler.
    const isUnread = claimed.key === undefined || schema !== undefined || parse !== undefined;
    if (isUnread) await readInAttempt(attempt, claimed);
    this.attempt = attempt;
    this.forget = rememberAttempt({ record: this.record, given: this.given, attempt });
    this.result = await this.pause<Result>('handler');
    if (this.result.status === 'rejected') throw this.result.reason;
    // A return would count as a handler that left out its recorded steps.
    if (this.result.but === 'not-started') throw notStarted;
    return this.result.value;
  }

  private settle(claimed: Claimed<ReadDelivery>, attempt: OpenAttempt, value: unknown): Promise<Ending> {
    const { but } = this.result as Done;
    const hasCollected = attempt.transaction.freeze().length + attempt.followUps.freeze().length > 0;
    if (but === 'out-of-turn' && hasCollected) return giveBackUnstarted(claimed);
    const text =
      value === unknownValue
        ? notKept('the handler answered for the whole event')
        : keepResultOf(attempt, value);
    return settleAttempt(claimed, attempt, text);
  }

  private async fail(claimed: Claimed<ReadDelivery>, attempt: OpenAttempt, error: unknown): Promise<Ending> {
    if (error === notStarted) return giveBackUnstarted(claimed);
    const blame = this.blame();
    const ending = await failAttempt(claimed, attempt, error, blame);
    const failedTogether =
      blame === 'shared-event' && ending.status === 'returned' && ending.cause === 'failed';
    return failedTogether ? { ...ending, cause: 'failed-together' } : ending;
  }

  private blame(): Blame {
    if (!('isForEvent' in this.result) && !this.isAborted) return 'message';
    return this.sharesHandler ? 'shared-event' : 'event';
  }

  private pause<Input>(stage: Stage): Promise<Input> {
    const { promise, resolve } = Promise.withResolvers<Input>();
    this.wake = resolve;
    this.reach(stage);
    return promise;
  }

  private end(ending: Promise<Ending>): void {
    this.ending = ending;
    ending.then(
      ({ status }) => this.reach(status),
      () => this.reach('returned'),
    );
  }

  private reach(stage: Stage): void {
    this.stage = stage;
    this.paused.resolve();
  }
}

/**
 * Whether a message must be the handler's only record. After a crash, that shows which message caused it. After a failure
 * of the whole event, the last attempt runs alone, so that no message is parked for another one's error.
 */
export async function needsHandlerAlone(claimed: Claimed<ReadDelivery>): Promise<boolean> {
  const { previous, isLast, row } = claimed.claim;
  if (previous === undefined) return false;
  const failedWithEvent = previous.failedWithEvent === true || endIsUnknown(previous);
  const isSuspect = mayHaveKilled(previous) || (failedWithEvent && isLast && row.attempts > 1);
  return isSuspect && (await mayRunAlone(claimed.invocation));
}
