import { setTimeout as sleep } from 'node:timers/promises';
import type { SQSClient } from '@aws-sdk/client-sqs';
import { toError } from '../../../lib/foreign-errors/thrown.ts';
import { type ReadClaim, readOrUnknown } from '../claims.ts';
import { look } from '../look.ts';
import { countsOf, type DeadLetterQueue } from '../queue.ts';
import { totalOf } from '../unread.ts';
import { type Card, cardOf, groupsOf, histogramOf, withClaim } from './survey.ts';
import type { Look, Told } from './told.ts';
import type { Workshop } from './work.ts';

export interface SessionOptions {
  readonly sqs: SQSClient;
  readonly queue: DeadLetterQueue;
  /** Reads as much of a claim as tells whether the work is done, and which steps wait. */
  readonly readStanding: ReadClaim;
  readonly table: string | undefined;
  readonly scope: string | undefined;
  readonly readOnly: boolean;
  /** Ends everything: Ctrl-C. */
  readonly signal: AbortSignal;
}

/** What is known of a queue, kept up to date as long as somebody watches. */
export interface Session {
  /** Tells the state now and whenever it changes, until `signal` ends it. */
  watch(tell: (told: Told) => void, signal: AbortSignal): void;
  /** Does a piece of work alone: a look that is under way ends first and gives back what it holds. */
  alone<Result>(work: (signal: AbortSignal) => Promise<Result>): Promise<Result>;
  lookAgain(): void;
  /** Tells everybody who watches, soon. */
  tell(): void;
  cards(): readonly Card[];
  /** Ends what is not worth going on with when nobody watches any more. */
  watched(): AbortSignal;
  /** Resolves when nothing is held any more. */
  ended(): Promise<void>;
}

/** Errors that differ in more than numbers and names may make a group each. */
const mostGroups = 100;
/** A page that is loaded again is away for a moment. */
const awayMillis = 2_000;
/** How often the page learns how far something is. */
const toldEveryMillis = 150;
/** For each message found: a large queue that fills all the time is not looked through all the time. */
const restMillis = 3;
const claimsAtOnce = 100;
/** How often SQS is asked how many messages there are. */
const countedEveryMillis = 3_000;
/** A count that differs from what was read may simply be old. It is a reason for another look after this long. */
const countLagMillis = 60_000;
const mostCards = 20_000;

/** Between looks nothing is held: the alarm counts visible messages, and would take the queue for empty. */
export function startSession(options: SessionOptions, workshop: Pick<Workshop, 'told' | 'follow'>): Session {
  const { sqs, queue, readStanding, scope, signal: ctrlC } = options;
  const watchers = new Set<(told: Told) => void>();
  let cards: readonly Card[] = [];
  let state: Look = { status: 'looking', isFirst: true, found: 0, total: 0, unseen: 0, atMillis: Date.now() };
  let visit: AbortController | undefined;
  let leaving: NodeJS.Timeout | undefined;
  let attending = Promise.resolve();
  /** Work that waits for its turn. */
  const waiting: ((signal: AbortSignal) => Promise<void>)[] = [];
  let pausing = new AbortController();
  let looking = new AbortController();
  let isLookDue = true;
  let countAtLastLook = 0;

  function told(): Told {
    const { name, account, region, fifo } = queue;
    const histogram = histogramOf(cards, Date.now());
    const groups = groupsOf(cards);
    return {
      queue: { name, account, region, fifo, readOnly: options.readOnly, table: options.table },
      look: state,
      count: cards.length,
      groupCount: groups.length,
      groups: groups.slice(0, mostGroups),
      histogram,
      work: workshop.told(cards),
    };
  }

  let isToldSoon = false;
  function tell(): void {
    if (isToldSoon) return;
    isToldSoon = true;
    setTimeout(() => {
      isToldSoon = false;
      const now = told();
      for (const watcher of watchers) watcher(now);
    }, toldEveryMillis);
  }

  /** One thing after the other, as long as somebody watches. */
  async function attend(signal: AbortSignal): Promise<void> {
    let restUntil = 0;
    while (!signal.aborted) {
      const work = waiting.shift();
      if (work !== undefined) {
        await work(signal);
        continue;
      }
      if (isLookDue || (performance.now() > restUntil && (await hasChanged()))) {
        await lookAround(signal);
        restUntil = performance.now() + cards.length * restMillis;
      }
      await workshop.follow();
      if (waiting.length > 0 || isLookDue) continue;
      pausing = new AbortController();
      const either = AbortSignal.any([signal, pausing.signal]);
      await sleep(countedEveryMillis, undefined, { signal: either }).catch(() => {
        // There is something to do, or nobody to do it for.
      });
    }
    // Nobody watches any more. What had not begun must not begin when somebody comes back.
    for (const work of waiting.splice(0)) await work(signal);
  }

  async function hasChanged(): Promise<boolean> {
    const counts = await countsOf(sqs, queue.url).catch(() => undefined);
    if (counts === undefined || totalOf(counts) === cards.length + state.unseen) return false;
    return (
      totalOf(counts) !== countAtLastLook ||
      state.status === 'failed' ||
      Date.now() - state.atMillis > countLagMillis
    );
  }

  async function lookAround(signal: AbortSignal): Promise<void> {
    isLookDue = false;
    looking = new AbortController();
    const either = AbortSignal.any([signal, looking.signal]);
    const found: Card[] = [];
    // One that was interrupted is begun again.
    const isFirst = state.isFirst && state.status !== 'done';
    if (isFirst) cards = found;
    try {
      countAtLastLook = totalOf(await countsOf(sqs, queue.url));
      state = {
        ...{ status: 'looking', isFirst, found: 0, total: countAtLastLook, unseen: state.unseen },
        atMillis: Date.now(),
      };
      tell();
      const { pass } = await look(
        { sqs, queue, scope, selection: {}, limit: mostCards, signal: either },
        ({ letter, name }) => {
          found.push(cardOf(letter, name));
          state = { ...state, found: found.length };
          tell();
        },
      );
      // People see the groups first, and then whose work is done.
      const [unseen] = await Promise.all([pass.end(), readClaims(found, either)]);
      if (looking.signal.aborted) isLookDue = true;
      if (looking.signal.aborted || signal.aborted) return;
      cards = found;
      state = { ...state, status: 'done', total: found.length + unseen, unseen, atMillis: Date.now() };
    } catch (error) {
      state = { ...state, status: 'failed', error: toError(error).message };
    } finally {
      tell();
    }
  }

  async function readClaims(found: Card[], signal: AbortSignal): Promise<void> {
    for (let from = 0; from < found.length && !signal.aborted; from += claimsAtOnce) {
      const some = found.slice(from, from + claimsAtOnce);
      const claims = await Promise.all(some.map(({ name }) => readOrUnknown(readStanding, name)));
      const nowMillis = Date.now();
      found.splice(
        from,
        some.length,
        ...some.map((card, place) => withClaim(card, claims[place], nowMillis)),
      );
      tell();
    }
  }

  function arrive(): void {
    clearTimeout(leaving);
    if (visit !== undefined) return;
    visit = new AbortController();
    const signal = AbortSignal.any([visit.signal, ctrlC]);
    isLookDue = true;
    attending = attending.then(() => attend(signal));
  }

  function leave(): void {
    leaving = setTimeout(() => {
      visit?.abort();
      visit = undefined;
    }, awayMillis).unref();
  }

  function hurry(): void {
    looking.abort();
    pausing.abort();
  }

  return {
    watch(tellOne, signal) {
      arrive();
      watchers.add(tellOne);
      tellOne(told());
      signal.addEventListener('abort', () => {
        watchers.delete(tellOne);
        if (watchers.size === 0) leave();
      });
    },
    alone(work) {
      if (visit === undefined) return work(AbortSignal.abort());
      return new Promise((resolve, reject) => {
        waiting.push((signal) => work(signal).then(resolve, reject));
        hurry();
      });
    },
    lookAgain() {
      isLookDue = true;
      hurry();
    },
    tell,
    cards: () => cards,
    watched: () => (visit === undefined ? AbortSignal.abort() : AbortSignal.any([visit.signal, ctrlC])),
    ended: () => attending,
  };
}
