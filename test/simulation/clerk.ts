import { AsyncLocalStorage } from 'node:async_hooks';
import type { Attempt } from '../../lib/api/attempt.ts';
import type { Message } from '../../lib/api/options.ts';
import type { Outcome } from '../../lib/core/words.ts';
import { rowKey, unkeyedRowKey } from '../../lib/message/key.ts';
import {
  onceAttributeName,
  onceAttributeOf,
  readOnceAttribute,
  redriveMarkOf,
} from '../../lib/message/once-attribute.ts';
import type { SqsRecord } from '../../lib/message/record.ts';
import type { OnceEvent } from '../../lib/observe/events.ts';
import type { ClaimSeen, Delivery, Nature, Reading, RowChange, Run, Work } from './facts.ts';
import type { UserWrites } from './laws/law.ts';
import { isFailure } from './laws/runs.ts';
import { bodyOf, namesOf } from './names.ts';
import type { Letter, Sending } from './world/letter.ts';
import type { Process } from './world/process.ts';
import type { Queue } from './world/queue.ts';
import type { Body } from './world/service.ts';
import { answeringPerson } from './world/steps.ts';
import { isForged } from './world/strangers.ts';
import type { World } from './world/world.ts';

/** Takes down what happens in a world, for its timeline and its facts, and lays it before the court. */
export class Clerk {
  readonly #world: World;
  /** What the invocation that acts right now has in hand, by message id. */
  readonly #inHand = new AsyncLocalStorage<ReadonlyMap<string, Delivery>>();
  /** What was told of a delivery when it was about to run. */
  readonly #starting = new Map<Delivery, { readonly event: OnceEvent; readonly atMillis: number }>();
  /** Messages whose handler may be called: the engine said that user code starts, and the body is read first. */
  readonly #mayBeCalled = new Set<Delivery>();
  /** Messages of which the last that was told is that user code starts, and whose body was not read since. */
  readonly #mayBeRead = new Set<Delivery>();

  /** What handlers threw for whole events: their invocations fail with it. */
  readonly #thrown = new Set<unknown>();

  constructor(world: World) {
    this.#world = world;
  }

  letterTaken(queue: Queue, record: SqsRecord): void {
    const { facts, services, agenda } = this.#world;
    const service = services.find(({ queue: own }) => own === queue || own.deadLetters?.queue === queue);
    if (service === undefined) return;
    const names = namesOf(service.scope, record, service.key);
    const body = bodyOf(record.body);
    const once = onceAttributeOf(record);
    const mark = redriveMarkOf(once, agenda.nowMillis);
    if (facts.letters.has(record.messageId)) facts.movedAway.add(names.unkeyed);
    facts.letters.set(record.messageId, {
      id: record.messageId,
      queue: queue.name,
      groupId: record.attributes.MessageGroupId,
      names,
      payload: body?.payload,
      takenAtMillis: agenda.nowMillis,
      isBroughtBack: mark !== undefined && !isForged(record),
      isForged: isForged(record),
      // A FIFO queue forgets a message's age when it takes it over from another; who had it before still knows.
      oldestMillis: Math.min(
        facts.letters.get(record.messageId)?.oldestMillis ?? Number.POSITIVE_INFINITY,
        Number(record.attributes.SentTimestamp),
        once?.sentAt ?? Number.POSITIVE_INFINITY,
        once?.firstClaimedAt ?? Number.POSITIVE_INFINITY,
      ),
      attributes: record.messageAttributes,
    });
    if (names.keyed !== undefined && service.queue === queue) {
      facts.add(names.keyed, service.scope, this.#natureOf(body));
    }
  }

  /** Whether a message can still be done: nothing but chance has brought it where it is. */
  isGood({ id }: { readonly id: string }): boolean {
    const { facts } = this.#world;
    const letter = facts.letters.get(id);
    const work = facts.works.get(letter?.names.keyed ?? '');
    if (work === undefined || letter === undefined || !facts.isOpen(work)) return false;
    const first = facts.letters.get((work.outcome ?? work.row)?.messageId ?? '');
    return first === undefined || first.payload === letter.payload;
  }

  #natureOf(body: Body | undefined): Nature {
    return body === undefined ? 'poison' : (this.#world.natures.get(body.work) ?? 'good');
  }

  rowChanged(change: RowChange): void {
    const { before, after, writer } = change;
    const reason = after.reason === undefined ? '' : `, ${after.reason}`;
    this.#world.tell(
      writer,
      `${after.claim}: ${before?.status ?? 'absent'} → ${after.status}, fence ${after.fence}, attempts ${after.attempts}${reason}`,
    );
    if (writer === answeringPerson) {
      this.#world.court.hear('stepsAnswered', change);
      change.work.row = after;
      return;
    }
    this.#world.court.hear('rowChanged', change);
    this.#world.facts.record(change);
  }

  committed(change: RowChange, writes: UserWrites): void {
    this.#world.court.hear('committed', change, writes);
  }

  /** A process is invoked with messages. All that it does in there, however late, is known to be about these. */
  invoked<Answer>(
    process: Process,
    records: readonly SqsRecord[],
    endsAtMillis: number | undefined,
    consume: () => Answer,
  ): Answer {
    const givenAtMillis = this.#world.agenda.nowMillis;
    const mostReceives = Math.max(
      ...records.map(({ attributes }) => Number(attributes.ApproximateReceiveCount)),
    );
    const given = records.map((record): [string, Delivery] => {
      const { messageId } = record;
      const isNew = { told: undefined, isLeftBehind: false };
      return [messageId, { process, messageId, record, givenAtMillis, mostReceives, endsAtMillis, ...isNew }];
    });
    return this.#inHand.run(new Map(given), consume);
  }

  #delivery(messageId: string): Delivery {
    const delivery = this.#inHand.getStore()?.get(messageId);
    if (delivery === undefined) throw new Error(`no invocation that acts now was given ${messageId}`);
    return delivery;
  }

  /**
   * A body is about to be read; the answer tells that it was. Each message has a text of its own, except follow-ups and
   * copies: of two in one event it is the one that was said to start, or nobody knows.
   */
  readingStarted(process: Process, text: string): () => void {
    const all = [...(this.#inHand.getStore()?.values() ?? [])].filter(({ record }) => record.body === text);
    const started = all.filter((one) => this.#mayBeRead.has(one));
    const [delivery, another] = all.length > 1 ? started : all;
    if (delivery === undefined || another !== undefined) return () => {};
    this.#mayBeRead.delete(delivery);
    const reading: Reading = { delivery, claim: this.#claimOf(process, delivery), isLeftBehind: false };
    this.#world.court.hear('readingStarted', reading);
    this.#world.facts.readings.add(reading);
    if (reading.claim !== undefined) this.#world.facts.tried.add(reading.claim.owner);
    const startedAtMillis = this.#world.agenda.nowMillis;
    return () => {
      // The time of a process that stood still may be up before it hears that the body is read.
      if (process.thawedAtMillis > startedAtMillis) reading.isLeftBehind = true;
      else this.#world.facts.readings.delete(reading);
    };
  }

  /** The claim under which user code was said to start for a delivery. */
  #claimOf(process: Process, delivery: Delivery): ClaimSeen | undefined {
    const event = this.#starting.get(delivery)?.event;
    if (event === undefined) return undefined;
    return this.#workOf(event)?.claims.findLast(
      ({ fence, process: holder }) => fence === event.fence && holder === process.name,
    );
  }

  #workOf({ keyHash }: OnceEvent): Work | undefined {
    for (const work of this.#world.facts.works.values()) if (work.keyHash === keyHash) return work;
    return undefined;
  }

  /** A handler was called with a message. */
  keySeen(process: Process, { key, record }: Message<Body>): void {
    const { facts, court, services } = this.#world;
    const service = services.find(({ processes }) => processes.includes(process));
    const isIts = facts.letters.get(record.messageId)?.names.keyed === rowKey(service?.scope ?? '', key);
    if (!isIts || !this.#mayBeCalled.delete(this.#delivery(record.messageId))) {
      court.accuse('L15', 'a handler got another message');
    }
  }

  runStarted(process: Process, messageId: string, attempt: Attempt): Run {
    const { facts } = this.#world;
    const work = facts.of(facts.letters.get(messageId)?.names.keyed ?? '');
    const delivery = this.#delivery(messageId);
    const claim = this.#claimOf(process, delivery);
    const run: Run = {
      id: `${process.name}:${this.#world.nextId('run')}`,
      work,
      delivery,
      process,
      messageId,
      number: attempt.number,
      claim,
      // A process that stood still may begin its run when a person has long let go of its claim.
      era: claim?.era ?? work.era,
      beganAtMillis: this.#starting.get(delivery)?.atMillis ?? this.#world.agenda.nowMillis,
      toldToStop: attempt.signal.aborted,
      end: 'running',
      error: undefined,
      collected: false,
    };
    this.#world.tell(process.name, `runs ${work.rowKey}, attempt ${attempt.number}, as ${run.id}`);
    this.#world.court.hear('runStarted', run);
    work.runs.push(run);
    process.onEnd(() => {
      if (run.end !== 'running' && run.end !== 'crashed') return;
      run.end = 'crashed';
      this.runEnded(run);
    });
    return run;
  }

  runEnded(run: Run): void {
    const error = run.error instanceof Error ? ` ${run.error.message}` : '';
    this.#world.tell(run.process.name, `${run.id} ${run.end}${run.end === 'threw' ? error : ''}`);
    if (isFailure(run) && run.era === run.work.era) run.work.failedRuns += 1;
  }

  /** A handler did nothing for a record of its event, and does not say that it is done. */
  leftOut(process: Process, messageId: string): void {
    const claim = this.#claimOf(process, this.#delivery(messageId));
    if (claim !== undefined) this.#world.facts.tried.add(claim.owner);
  }

  /** A handler that took its event whole threw for all of it, whatever came of each message. */
  eventThrew(error: unknown, messageIds: readonly string[]): void {
    this.#thrown.add(error);
    this.failedAs(error, messageIds);
  }

  /** A handler that took its event whole says of some messages that they failed, and of each the same. */
  failedAs(error: unknown, messageIds: readonly string[]): void {
    const given = new Set(messageIds.map((messageId) => this.#delivery(messageId)));
    for (const { runs } of this.#world.facts.works.values()) {
      const run = runs.findLast(({ delivery }) => given.has(delivery));
      if (run === undefined || run.end === 'crashed') continue;
      const wasFailure = isFailure(run);
      Object.assign(run, { end: 'threw', error });
      if (!wasFailure) this.runEnded(run);
    }
  }

  told(process: Process, event: OnceEvent): void {
    const { facts, agenda } = this.#world;
    const { type, messageId = '', reason, error } = event;
    const delivery = this.#delivery(messageId);
    if (type === 'starting') {
      this.#starting.set(delivery, { event, atMillis: agenda.nowMillis });
      this.#mayBeCalled.add(delivery);
      this.#mayBeRead.add(delivery);
    } else this.#mayBeRead.delete(delivery);
    for (const reading of facts.readings) if (reading.delivery === delivery) reading.isLeftBehind = true;
    if (/was still running/.test(error?.message ?? '')) delivery.isLeftBehind = true;
    if (type === 'duplicate') facts.duplicates.add(messageId);
    this.#world.tell(process.name, ['·', type, messageId, reason, error?.message].filter(Boolean).join(' '));
    this.#world.court.hear('told', delivery, event, this.#workOf(event));
    delivery.told = { event, atMillis: agenda.nowMillis };
  }

  effectAsked(run: Run, name: string, key: string): void {
    this.#world.court.hear('effectAsked', run, name, key);
  }

  visibilityAsked(process: Process, messageId: string, seconds: number): void {
    this.#world.tell(process.name, `wants ${messageId} back in ${seconds} s`);
    this.#world.court.hear('visibilityAsked', this.#delivery(messageId), seconds);
  }

  /** Answers what the parked message is without a key. */
  parkingSent(process: Process, sending: Sending): string {
    const { facts, court } = this.#world;
    const once = onceIn(sending);
    if (once !== undefined) {
      court.hear('parkingSent', process, once.parkId);
      return unkeyedRowKey(once.scope ?? '', once.messageId ?? '');
    }
    // With a stranger's attribute under our name it has no room to say which parking it is of.
    const isIt = ({ record, told }: Delivery) =>
      record.body === sending.body && told?.event.type === 'sending';
    const [delivery] = [...(this.#inHand.getStore()?.values() ?? [])]
      .filter(isIt)
      .toSorted((one, other) => (other.told?.atMillis ?? 0) - (one.told?.atMillis ?? 0));
    const { unkeyed = '', keyed = '' } = facts.letters.get(delivery?.messageId ?? '')?.names ?? {};
    court.hear('parkingSent', process, facts.parkingOf.get(keyed) ?? facts.parkingOf.get(unkeyed));
    return unkeyed;
  }

  /** @param name what `parkingSent` answered */
  parkingAccepted(process: Process, sending: Sending, id: string, name: string): void {
    this.#world.tell(process.name, `the dead-letter queue takes ${id}`);
    this.#world.court.hear('parkingAccepted', name, sending.attributes);
    this.#world.facts.parkingsAccepted.set(name, this.#world.agenda.nowMillis);
  }

  /** SQS gave a message up by itself. */
  movedAway({ id }: Letter): void {
    const { facts, court } = this.#world;
    const letter = facts.letters.get(id);
    if (letter !== undefined) court.hear('movedAway', letter);
    facts.gone.add(id);
  }

  followUpSent(process: Process, sending: Sending): void {
    this.#world.court.hear('followUpSent', process, onceIn(sending)?.followUp);
  }

  followUpAccepted(process: Process, sending: Sending): void {
    const key = onceIn(sending)?.followUp ?? '';
    this.#world.tell(process.name, `a follow-up is out: ${sending.body}`);
    this.#world.court.hear('followUpAccepted', key);
    this.#world.facts.followUpsAccepted.add(key);
  }

  acknowledged(process: Process, record: SqsRecord): void {
    const { facts, court } = this.#world;
    const letter = facts.letters.get(record.messageId);
    if (letter === undefined) throw new Error(`${record.messageId} was never sent`);
    court.hear('acknowledged', process.name, letter);
    facts.gone.add(record.messageId);
  }

  /** A person deletes a dead letter, since its work is done. */
  dropped({ id }: Letter): void {
    const letter = this.#world.facts.letters.get(id);
    if (letter !== undefined) this.#world.court.hear('acknowledged', 'person', letter);
  }

  duplicateAnswered(process: Process, scope: string, key: string, outcome: Outcome): void {
    const work = this.#world.facts.of(rowKey(scope, key));
    // It shares what became of its first in this event, which nobody could be told.
    if (work.unrecordedBy.has(process.name)) return;
    this.#world.court.hear('duplicateAnswered', work, outcome);
  }

  /** An invocation failed as a whole. Without partial responses it may; else nothing in a world asks for it. */
  failed(error: unknown): void {
    const { plan, court } = this.#world;
    const text = error instanceof Error ? `${error.name}: ${error.message}\n${error.stack}` : String(error);
    if (!plan.partialResponses && / must be retried/.test(text)) return;
    if (this.#thrown.has(error) || (plan.form === 'whole event' && text.startsWith('TimeoutError'))) return;
    court.accuse('L7', `an invocation failed: ${text}`);
  }
}

function onceIn({ attributes }: Sending) {
  return readOnceAttribute(attributes[onceAttributeName]?.stringValue);
}
