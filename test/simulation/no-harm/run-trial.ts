import type { Ambient } from '../../../lib/core/clock.ts';
import type { SqsBatchResponse, SqsRecord } from '../../../lib/message/record.ts';
import { memoryTable } from '../../../testing/memory-table/memory-table.ts';
import { faultyTable } from '../../support/faulty-table.ts';
import { Agenda, startMillis } from '../world/agenda.ts';
import { Dice } from '../world/dice.ts';
import type { Engine } from '../world/world.ts';
import { bareHandler, type Lambda, protectedHandler } from './handlers.ts';
import { PlainQueue } from './queue.ts';
import type { Trial } from './trial.ts';

/** What became of a trial's messages. */
export interface Tally {
  /** Their work was done, and they left the queue without a dead letter. */
  readonly finished: number;
  /** How often work was done that had been done before. */
  readonly repeats: number;
}

/** One process, which lives for one invocation. */
interface Sandbox {
  readonly ambient: Ambient;
  wait(millis: number): Promise<void>;
  kill(): void;
}

const roundTripMillis = 5;

/** Without a dead-letter queue a bad message never leaves, so the run ends after so many visibility timeouts. */
const mostRounds = 60;

/** Runs a trial on a simulated clock; without `engine`, unprotected. */
export function runTrial(trial: Trial, engine?: Engine): Promise<Tally> {
  return new Run(trial, engine).tally();
}

class Run {
  readonly #trial: Trial;
  readonly #engine: Engine | undefined;
  readonly #dice: Dice;
  readonly #queue: PlainQueue;
  readonly #agenda = new Agenda();
  readonly #table = memoryTable({ keys: { claims: ['claim'] } });
  readonly #effects: string[] = [];
  #strikes = 0;

  constructor(trial: Trial, engine: Engine | undefined) {
    this.#trial = trial;
    this.#engine = engine;
    this.#dice = new Dice(trial.seed);
    this.#queue = new PlainQueue(trial, this.#agenda, () => this.#poll());
  }

  async tally(): Promise<Tally> {
    const { receives, visibilitySeconds } = this.#trial.setting;
    const endsAtMillis = startMillis + mostRounds * Math.max(30, visibilitySeconds) * 1_000;
    this.#agenda.after(0, () => this.#poll());
    await this.#agenda.run(
      () => this.#queue.isEmpty || (receives === undefined && this.#agenda.nowMillis > endsAtMillis),
    );
    const { deleted, deadLetters } = this.#queue;
    const done = [...new Set(this.#effects)];
    return {
      finished: done.filter((id) => deleted.has(id) && !deadLetters.has(id)).length,
      repeats: this.#effects.length - done.length,
    };
  }

  #poll(): void {
    for (let batch = this.#queue.receive(); batch.length > 0; batch = this.#queue.receive())
      void this.#invoke(batch);
  }

  async #invoke(records: readonly SqsRecord[]): Promise<void> {
    const { setting, unusedSeconds = 0 } = this.#trial;
    const { partialResponses } = setting;
    const timeoutSeconds = setting.timeoutSeconds - unusedSeconds;
    const sandbox = this.#sandbox();
    const endsAtMillis = this.#agenda.nowMillis + timeoutSeconds * 1_000;
    sandbox.ambient.after(timeoutSeconds * 1_000, sandbox.kill);
    const context = { getRemainingTimeInMillis: () => endsAtMillis - this.#agenda.nowMillis };
    const [end] = await Promise.allSettled([this.#handler(sandbox)({ Records: [...records] }, context)]);
    sandbox.kill();
    if (end.status === 'rejected') return;
    const failures =
      (partialResponses && (end.value as SqsBatchResponse | undefined)?.batchItemFailures) || [];
    for (const { messageId, receiptHandle } of records)
      if (!failures.some(({ itemIdentifier }) => itemIdentifier === messageId))
        this.#queue.delete(receiptHandle);
  }

  #handler(sandbox: Sandbox): Lambda {
    const work = ({ body }: SqsRecord) => this.#work(body, sandbox);
    if (this.#engine === undefined) return bareHandler(this.#trial.setting, work);
    const remote = faultyTable(this.#table);
    remote.intercept((call) => sandbox.wait(roundTripMillis).then(call.make));
    return protectedHandler(this.#engine, this.#trial, work, {
      scope: 'orders',
      claims: this.#engine.claimStore(remote.table, 'claims', sandbox.ambient),
      sqs: {
        send: (command: unknown) => sandbox.wait(roundTripMillis).then(() => this.#queue.sqs.send(command)),
      },
      observers: [],
    });
  }

  async #work(id: string, sandbox: Sandbox): Promise<void> {
    const { fault, setting, load, messages } = this.#trial;
    const timeoutMillis = setting.timeoutSeconds * 1_000;
    const inARow = setting.order === 'loop' ? Math.min(messages, setting.batchSize) : 1;
    // Each message has a time of its own, from half of the longest on.
    const share = 0.5 + ((Number(id) * 5) % 14) / 28;
    await sandbox.wait((timeoutMillis * load * share) / inARow);
    if ('seconds' in fault && this.#agenda.nowMillis - startMillis < fault.seconds * 1_000) {
      if (fault.kind === 'slow outage') await sandbox.wait(timeoutMillis / 3);
      throw new Error('the provider is down');
    }
    if ('victim' in fault && fault.victim === Number(id) && this.#strikes < fault.times) {
      this.#strikes += 1;
      if (fault.kind === 'throws') throw new Error('the provider refused');
      if (fault.kind === 'crash') sandbox.kill();
      await new Promise(() => {});
    }
    this.#effects.push(id);
  }

  #sandbox(): Sandbox {
    let isAlive = true;
    const after: Ambient['after'] = (millis, task) =>
      this.#agenda.after(Math.max(1, Math.ceil(millis)), () => (isAlive ? task() : undefined));
    const now = () => this.#agenda.nowMillis;
    return {
      ambient: {
        wallMillis: now,
        monotonicMillis: now,
        after,
        chance: () => this.#dice.fraction(),
        randomId: () => crypto.randomUUID(),
      },
      wait: (millis) => new Promise((resolve) => after(millis, resolve)),
      kill() {
        isAlive = false;
      },
    };
  }
}
