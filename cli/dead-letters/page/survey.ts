import { hash } from 'node:crypto';
import { claimWord } from '../claim-facts.ts';
import { type ClaimName, type ClaimNow, planFor } from '../claims.ts';
import { type DeadLetter, reasonOf } from '../dead-letter.ts';
import { errorOf } from '../dead-letter-view.ts';
import { keepsIdentity } from '../redriven-message.ts';
import { adviceFor } from './advice.ts';
import { stepAdvice, stepPattern } from './step-groups.ts';
import { questionsOf } from './step-questions.ts';
import type { Group, Histogram, StepQuestion } from './told.ts';
import { withoutStepFlags } from './without-flags.ts';

/** What is kept of a dead letter: all that is known of it, but not its content. */
export interface Card {
  /** Its body and long texts are left out. */
  readonly letter: DeadLetter;
  readonly name: ClaimName;
  readonly claim: string;
  readonly attempts: number | undefined;
  /** Whether its work was done after all. */
  readonly isDone: boolean;
  readonly keepsIdentity: boolean;
  readonly bytes: number;
  readonly questions: readonly StepQuestion[];
  /** Id of the group it belongs to. */
  readonly group: string;
}

/** A message as it is known before its claim is read. */
export function cardOf(letter: DeadLetter, name: ClaimName): Card {
  const kept = withoutContent(letter);
  return {
    letter: kept,
    name,
    claim: 'unknown',
    attempts: letter.once?.attempts,
    isDone: false,
    keepsIdentity: keepsIdentity(letter),
    bytes: Buffer.byteLength(letter.body),
    questions: [],
    group: groupIdOf(kept, []),
  };
}

export function withClaim(card: Card, claim: ClaimNow = { status: 'unknown' }, nowMillis: number): Card {
  const questions = claim.status === 'found' ? questionsOf(claim.row, nowMillis) : [];
  return {
    ...card,
    questions,
    group: groupIdOf(card.letter, questions),
    claim: claimWord(claim, nowMillis),
    attempts: card.attempts ?? (claim.status === 'found' ? claim.row.attempts : undefined),
    isDone: planFor(card.name, claim).action === 'drop',
  };
}

function groupIdOf(letter: DeadLetter, questions: readonly StepQuestion[]): string {
  const pattern =
    stepPattern({ letter, questions }) ?? `${reasonOf(letter)}\n${errorPattern(errorOf(letter) ?? '')}`;
  return hash('sha256', pattern, 'hex').slice(0, 12);
}

/** The name by which a person knows a message. */
export function labelOf({ once, messageId }: DeadLetter): string {
  return once?.key ?? messageId;
}

const longestText = 300;

/** A slice would keep the text it was cut from in memory. */
function shortened(text: string): string {
  return `${Buffer.from(text.slice(0, longestText)).toString()}…`;
}

function shortenedTexts<Texts extends object>(texts: Texts): Texts {
  const isLong = (value: unknown) => typeof value === 'string' && value.length > longestText;
  if (!Object.values(texts).some(isLong)) return texts;
  const entries = Object.entries(texts).map(([name, value]) => [
    name,
    isLong(value) ? shortened(value) : value,
  ]);
  return Object.fromEntries(entries) as Texts;
}

function withoutContent(letter: DeadLetter): DeadLetter {
  const { once, attributes } = letter;
  return {
    ...letter,
    body: '',
    receiptHandle: '',
    attributes: Object.fromEntries(
      Object.entries(attributes).map(([name, { BinaryValue: _, ...value }]) => [name, shortenedTexts(value)]),
    ),
    once: once && {
      ...shortenedTexts(once),
      ...(once.error === undefined
        ? {}
        : { error: shortenedTexts({ ...once.error, message: withoutStepFlags(once.error.message) }) }),
    },
  };
}

/** The same for all errors of one kind: `order A-17 not found` and `order A-18 not found` differ in what is left out. */
export function errorPattern(error: string): string {
  return error
    .slice(0, longestText)
    .replace(/(["'`]).*?\1/g, '*')
    .replace(/[\w-]*\d[\w-]*/g, '*');
}

/** The groups of what was found, the largest first. */
export function groupsOf(cards: readonly Card[]): readonly Group[] {
  return [...Map.groupBy(cards, ({ group }) => group)]
    .map(([id, members]): Group => {
      const times = members.map(({ letter }) => letter.arrivedAtMillis);
      const [{ letter }] = members as [Card];
      const reason = reasonOf(letter);
      return {
        id,
        reason,
        error: errorOf(letter),
        count: members.length,
        done: members.filter(({ isDone }) => isDone).length,
        waiting: members.filter(({ questions }) => questions.length > 0).length,
        oldestMillis: least(times),
        newestMillis: most(times),
        ...adviceFor(reason),
        ...stepAdvice(members),
      };
    })
    .toSorted((one, other) => other.count - one.count || other.newestMillis - one.newestMillis);
}

const minute = 60_000;
const widths = [1, 5, 15, 60, 180, 720, 1_440].map((minutes) => minutes * minute);
const mostBins = 60;

/** When the messages came, from the first until now. */
export function histogramOf(cards: readonly Card[], nowMillis: number): Histogram {
  const times = cards.map(({ letter }) => letter.arrivedAtMillis);
  const oldest = Math.min(nowMillis, least(times));
  const widthMillis =
    widths.find((width) => (nowMillis - oldest) / width < mostBins - 1) ??
    Math.ceil((nowMillis - oldest) / (mostBins - 1));
  const fromMillis = Math.floor(oldest / widthMillis) * widthMillis;
  const bins = Math.floor((nowMillis - fromMillis) / widthMillis) + 1;
  return {
    oldestMillis: oldest,
    fromMillis,
    widthMillis,
    counts: countsIn(times, fromMillis, widthMillis, bins),
  };
}

function countsIn(times: readonly number[], from: number, width: number, bins: number): readonly number[] {
  const counts = Array.from({ length: bins }, () => 0);
  for (const time of times) {
    const bin = Math.min(bins - 1, Math.max(0, Math.floor((time - from) / width)));
    counts[bin] = (counts[bin] ?? 0) + 1;
  }
  return counts;
}

// Of ten thousand numbers, which are too many for the arguments of `Math.min` in some engines.
const least = (numbers: readonly number[]) =>
  numbers.reduce((one, other) => Math.min(one, other), Number.POSITIVE_INFINITY);
const most = (numbers: readonly number[]) => numbers.reduce((one, other) => Math.max(one, other), 0);
