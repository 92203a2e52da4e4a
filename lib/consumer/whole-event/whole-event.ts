import { inTime } from '../../core/clock.ts';
import { ConfigurationError, UnexplainedFailure } from '../../core/errors.ts';
import { isUnfinished } from '../../core/handled.ts';
import { inPlaceOf } from '../../foreign-errors/causes.ts';
import { isNamed } from '../../foreign-errors/thrown.ts';
import { type Delivery, type Ending, type Invocation, returned } from '../../invocation/delivery.ts';
import { tell } from '../../invocation/invocation.ts';
import { runLanes } from '../../invocation/lanes.ts';
import type { Mode } from '../../invocation/place.ts';
import type { SqsBatchResponse, SqsRecord } from '../../message/record.ts';
import { setVisibility } from '../../settle/visibility.ts';
import { mayStart } from '../claim-then-run.ts';
import { answerEvent, type Consumer, captureAll, isNameable, messageIdsOf } from '../event.ts';
import { turnMillis } from '../waiting-line.ts';
import { EventMessage, type Stage } from './event-message.ts';
import { done, type Result, resultsOf } from './results.ts';

/**
 * One event under a handler that takes all its records. Every message is read and claimed, the handler runs once for
 * those that may run, and each is settled by its own result.
 *
 *   message 1 ── read ── claimed ┐                  ┌─ starts ┐                             ┌─ settled
 *   message 2 ── read ── duplicate: acknowledged    │         ├─ the handler, Records: 1 3 ─┤
 *   message 3 ── read ── claimed ┴─ who may run? ───┴─ starts ┘                             └─ settled
 */
export class WholeEvent {
  private readonly eventIds: readonly unknown[];
  private readonly invocation: Invocation;
  private readonly messages: readonly EventMessage[];
  private running: readonly EventMessage[] = [];
  private leaveGate: (() => void) | undefined;

  constructor({ settings, open }: Consumer, records: readonly SqsRecord[], context: unknown) {
    if (settings.claim === 'with-commit') {
      throw new ConfigurationError("claim is 'with-commit'; use eachMessage");
    }
    this.eventIds = messageIdsOf(records);
    this.invocation = open(records, context);
    const given = records.filter(({ messageId }) => isNameable(messageId));
    this.messages = captureAll(given, this.invocation).map(
      (delivery, place) => new EventMessage(delivery, given[place] ?? delivery.record),
    );
  }

  /** Claims the messages and returns the records of those that may run, in order of arrival. */
  async begin(): Promise<SqsRecord[]> {
    try {
      // Read before entering the gate: a body that may have crashed its reader has to be read alone.
      await this.inGroupOrder(this.messages, (message) => message.read());
      await this.enterGate('beside');
      await this.inGroupOrder(this.messages, (message, mayContinue) =>
        message.claim(mayContinue && this.mayStart()),
      );
      await this.isolateSuspect();
      await this.inGroupOrder(this.pausedAt('claimed'), (message, mayContinue) =>
        message.resume(mayContinue && this.mayStart()),
      );
      // Reading the bodies may have used up the time, or outlasted the lease of an earlier message.
      await this.inGroupOrder(this.pausedAt('handler'), async (message, mayContinue) => {
        const mayRun = mayContinue && this.mayStart() && !message.isAborted;
        if (!mayRun) await message.resume({ ...done, but: 'not-started' });
      });
      this.running = this.pausedAt('handler');
      for (const message of this.running) message.sharesHandler = this.running.length > 1;
      return this.running.map(({ record }) => record);
    } catch (error) {
      this.close();
      throw error;
    }
  }

  /**
   * Settles every message by what the handler answered, and returns the batch response. An answer just before the
   * deadline is ignored: Middy hands on what `timeoutEarlyResponse` said, as if the handler had answered.
   *
   * If the handler throws, the invocation fails only when all messages go back. Otherwise Lambda would bring back a
   * parked message too, and SQS would move a second copy of it to the dead-letter queue.
   *
   * @param recordsLeft the event's records as the handler leaves them
   */
  async answer(respond: () => unknown, recordsLeft: () => unknown): Promise<SqsBatchResponse> {
    const { deadline } = this.invocation;
    let results: readonly Result[];
    try {
      const answer = await respond();
      results = resultsOf(await this.awaitUnfinished(answer), this.running, recordsLeft());
    } catch (thrown) {
      // An error such as `PoisonMessageError` does not say which of several messages it means.
      const appliesToAll = this.running.length === 1 || isNamed(thrown, 'RetryLaterError');
      const reason = appliesToAll
        ? thrown
        : inPlaceOf(
            thrown,
            new UnexplainedFailure('the handler threw for the whole event', { cause: thrown }),
          );
      const rejected: Result = { status: 'rejected', reason, isForEvent: true };
      // If settling fails too, the handler's error is the more useful one.
      const response = await this.settle(this.running.map(() => rejected)).catch(() => undefined);
      if (response && response.batchItemFailures.length < this.eventIds.length) return response;
      throw thrown;
    }
    return this.settle(deadline.remainingMillis() >= deadline.reserve.lastCallMillis ? results : []);
  }

  /** If the handler returned a list of promises, waits for them until the time is up. */
  private async awaitUnfinished(answer: unknown): Promise<unknown> {
    if (!isUnfinished(answer)) return answer;
    const late = new Error('it was still running when the time ran out');
    return Promise.allSettled(
      answer.map(async (item) => {
        const value = await inTime(Promise.resolve(item), this.invocation.outOfTime, late);
        if (value === late) throw late;
        return value;
      }),
    );
  }

  /** Settles the messages that run by their results, and waits for those without one. */
  async settle(results: readonly Result[]): Promise<SqsBatchResponse> {
    const resultOf = new Map(this.running.map((message, place) => [message, results[place]]));
    try {
      await this.inGroupOrder(this.running, async (message, isInTurn) => {
        const result = resultOf.get(message);
        if (result !== undefined)
          void message.resume(
            isInTurn || result.status === 'rejected' ? result : { ...result, but: 'out-of-turn' },
          );
        await message.ending;
      });
      const endings = new Map<Delivery, Ending>();
      for (const { delivery, ending } of this.messages) endings.set(delivery, await ending);
      return await answerEvent(this.invocation, this.eventIds, endings);
    } finally {
      this.close();
    }
  }

  /** Ends the event while the handler still runs. Its claims stay until their leases expire. */
  abandon(): void {
    this.invocation.expire();
    this.close();
    void Promise.allSettled(this.messages.map(({ ending }) => ending)).then(() => {
      const [anyone] = this.messages;
      if (anyone !== undefined) tell(anyone.delivery, 'answering');
    });
  }

  private close(): void {
    this.leaveGate?.();
    for (const { forget } of this.messages) forget?.();
    this.invocation.close();
  }

  /**
   * If a message must run alone, returns all others to the queue before it starts. In a FIFO group it has to be the
   * first. Further messages that must run alone come back one by one.
   */
  private async isolateSuspect(): Promise<void> {
    const { invocation } = this;
    if (!this.mayStart()) return;
    const claimed = this.pausedAt('claimed');
    const suspects = claimed.filter(({ mustRunAlone }) => mustRunAlone);
    const alone = suspects.find(
      (one) => groupOf(one) === undefined || one === claimed.find((first) => groupOf(first) === groupOf(one)),
    );
    const others = (alone === undefined ? suspects : claimed).filter((message) => message !== alone);
    await this.inGroupOrder(others, (message) => message.resume(false));
    if (alone === undefined) return;
    const turns = suspects.filter((suspect) => suspect !== alone);
    const waits: [Delivery, Ending][] = [];
    for (const message of others) {
      const ending = await message.ending;
      // An attempt that has lost its claim must not change the message's visibility.
      if (ending.status !== 'returned' || ending.visibleInMillis === undefined) continue;
      const turn = turns.indexOf(message) + 1;
      const visibleInMillis = Math.max(ending.visibleInMillis, turn * turnMillis(invocation));
      waits.push([message.delivery, returned(visibleInMillis)]);
      message.ending = Promise.resolve(returned(undefined));
    }
    // After a failed invocation the queue's own visibility timeout applies.
    if (invocation.fatal !== undefined) return;
    await inTime(setVisibility(invocation, waits, invocation.signal), invocation.outOfTime, undefined);
    this.leaveGate?.();
    await this.enterGate('alone');
  }

  private pausedAt(stage: Stage): readonly EventMessage[] {
    return this.messages.filter((message) => message.stage === stage);
  }

  private mayStart(): boolean {
    return this.leaveGate !== undefined && mayStart(this.invocation);
  }

  /** Calls `work` for all messages side by side, in a FIFO group in order. Behind a blocked one `mayContinue` is false. */
  private inGroupOrder(
    messages: readonly EventMessage[],
    work: (message: EventMessage, mayContinue: boolean) => Promise<unknown>,
  ): Promise<void> {
    const advance = async (message: EventMessage, mayContinue: boolean) => {
      await work(message, mayContinue);
      return message.blocksGroup ? 'unsettled' : 'settled';
    };
    return runLanes(
      messages,
      groupOf,
      this.invocation.settings.concurrency,
      (message) => advance(message, true),
      (message) => advance(message, false),
    );
  }

  private async enterGate(mode: Mode): Promise<void> {
    this.leaveGate = await this.invocation.gate.enter(mode, this.invocation);
    // Middy may never report the end of this event, so the gate is left at the deadline in any case.
    if (this.leaveGate !== undefined) void this.invocation.outOfTime.then(this.leaveGate);
  }
}

const groupOf = ({ delivery }: EventMessage) => delivery.fifoGroup;
