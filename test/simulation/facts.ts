import type { ClaimRow } from '../../lib/core/words.ts';
import type { SqsRecord } from '../../lib/message/record.ts';
import type { OnceEvent } from '../../lib/observe/events.ts';
import type { Attributes } from '../../lib/store/port.ts';
import type { Names } from './names.ts';
import type { Process } from './world/process.ts';

/** How a piece of work is by nature: what its handler does every time, when nothing else goes wrong. */
export type Nature = 'good' | 'poison' | 'killer' | 'failing' | 'doubtful';

/** One message in the hands of one invocation. A process may have several of the same message. */
export interface Delivery {
  readonly process: Process;
  readonly messageId: string;
  readonly record: SqsRecord;
  readonly givenAtMillis: number;
  /** The highest receive count in its event. */
  readonly mostReceives: number;
  /** When its invocation is out of time, if ever. */
  readonly endsAtMillis: number | undefined;
  /** What the engine told of it last, and when. */
  told: { readonly event: OnceEvent; readonly atMillis: number } | undefined;
  /** Whether the answer was decided on while its handler still ran. */
  isLeftBehind: boolean;
}

/** One call of a handler. */
export interface Run {
  readonly id: string;
  readonly work: Work;
  readonly delivery: Delivery;
  readonly process: Process;
  readonly messageId: string;
  /** The number the handler was told. */
  readonly number: number;
  /** The claim it runs under; none under `with-commit`, except at the limit. */
  readonly claim: ClaimSeen | undefined;
  /** How often its work had been reopened when it started. */
  readonly era: number;
  /** When the engine said that user code starts: the body is read first. */
  readonly beganAtMillis: number;
  /** Whether it was to stop before it began: a whole-event handler comes to its later records when it likes. */
  readonly toldToStop: boolean;
  end: 'running' | 'returned' | 'threw' | 'crashed';
  error: unknown;
  /** Whether it has writes or follow-ups to commit. */
  collected: boolean;
  /** Whether its steps may keep it from counting: one was refused, or its time ran out after it got one done. */
  isExcused?: () => boolean;
  /** The first error of a step that it caught. If it then returns, it counts as having thrown this. */
  caught?: unknown;
}

/** A body that is being read. */
export interface Reading {
  readonly delivery: Delivery;
  /** The claim it is read under, if there is one by then. */
  readonly claim: ClaimSeen | undefined;
  /** Whether the engine went on without it, since the time was up. */
  isLeftBehind: boolean;
}

/** One claim as the table saw it. */
export interface ClaimSeen {
  readonly owner: string;
  readonly fence: number;
  readonly process: string;
  readonly era: number;
  readonly counted: boolean;
  /** Whether it was taken after an attempt that its worker may have died of. */
  readonly isSuspect: boolean;
  /** Whether a person brought its message back. */
  readonly isBroughtBack: boolean;
  leaseEndsAt: number;
}

/** What is true of one key in one scope, whoever knows it. */
export interface Work {
  readonly rowKey: string;
  readonly keyHash: string;
  readonly scope: string;
  readonly nature: Nature;
  /** The row as it stands in the table. */
  row: ClaimRow | undefined;
  readonly runs: Run[];
  readonly claims: ClaimSeen[];
  /** The row with its outcome, once one is recorded for good. */
  outcome: ClaimRow | undefined;
  /** Keys of the follow-ups recorded with it. */
  followUps: readonly string[];
  /** How often it was brought back, so that attempts count anew. */
  era: number;
  /** What was true of the era before. It goes on when the claim that ended it is given back unrun. */
  eraBefore: Pick<Work, 'era' | 'failedRuns' | 'givenBack' | 'isHeldBack'> | undefined;
  /** Runs of this era that failed or never came to an end. */
  failedRuns: number;
  /** Claims of this era whose attempt was given back, since it did not start or asked for later. */
  givenBack: number;
  /** Whether its attempts were declared used up for a person to decide. */
  isHeldBack: boolean;
  /** Outcomes of rows that are gone. */
  readonly pastOutcomes: ClaimRow[];
  /** Whether a person brought it back from a parking since its last row went. */
  isWanted: boolean;
  /** Effect key by the name of the effect and its generation. */
  readonly effectKeys: Map<string, string>;
  /** Processes that acknowledged it without a record, since the table could not be told. */
  readonly unrecordedBy: Set<string>;
  /** From when the courier's lookup shows its last booking. */
  bookingListedAtMillis?: number;
}

/** One row before and after a write. */
export interface RowChange {
  readonly work: Work;
  /** The process that wrote, or a person. */
  readonly writer: string;
  /** When it wrote, by its own clock. */
  readonly atMillis: number;
  readonly before: ClaimRow | undefined;
  readonly after: ClaimRow;
  /** The row as it lies in the table now. */
  readonly item: Attributes;
}

/** One message, from when it was sent. */
export interface LetterFacts {
  readonly id: string;
  readonly queue: string;
  readonly groupId: string | undefined;
  readonly names: Names;
  readonly payload: string | undefined;
  /** When its queue took it. */
  readonly takenAtMillis: number;
  readonly isBroughtBack: boolean;
  /** Whether its sender made up our attribute. */
  readonly isForged: boolean;
  /** When it was first sent, as far as it says itself. */
  readonly oldestMillis: number;
  readonly attributes: SqsRecord['messageAttributes'];
}

/** Whether a row's time is up for one who looks at it then. */
export function isExpired(row: ClaimRow, nowMillis: number): boolean {
  return row.expiresAt * 1_000 <= nowMillis;
}

type Change = Pick<RowChange, 'before' | 'after' | 'atMillis'>;

/** Whether a row changed hands for a run, and not only to park or by a person's word. */
function isForRun({ before, after }: Change): boolean {
  return after.claimedAt !== before?.claimedAt;
}

/** When a row changed hands. Who claims it for a run writes the time that it decided by. */
export function changedHandsAt(change: Change): number {
  return (isForRun(change) ? change.after.claimedAt : undefined) ?? change.atMillis;
}

/** Whether a write begins a row anew, where none is or its time is up. */
export function beginsAnew(change: Change): boolean {
  const { before, after } = change;
  return before === undefined || (after.fence !== before.fence && isExpired(before, changedHandsAt(change)));
}

/** Whether a claim starts the attempts afresh: over a parked row, under a new mark, or let go by a person. */
export function isReopening(change: Change): boolean {
  const { before, after } = change;
  if (before === undefined || isExpired(before, changedHandsAt(change))) return false;
  if (after.status === 'released') return after.reason === undefined;
  return isForRun(change) && (before.status === 'parked' || after.redrive !== before.redrive);
}

/** The process a random id was made in. */
export function processOf(owner: string): string {
  return owner.slice(0, owner.lastIndexOf('_'));
}
