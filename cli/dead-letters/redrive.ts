import { runLanes } from '../../lib/invocation/lanes.ts';
import {
  type DeadLetter,
  firstMessageIdOf,
  idsOf,
  isLeftOut,
  isSelected,
  selectsAll,
} from './dead-letter.ts';
import { startPass } from './pass.ts';
import { createAct, type Redriven, type RedriveOptions } from './redrive-one.ts';
import { nothingUnread, type Unread } from './unread.ts';

export type { Redriven, RedriveOptions };

/** What a run leaves behind. */
export interface RedriveEnd extends Unread {
  /** How many messages were left out because their key was used before with another payload. */
  readonly keyReused: number;
  /** Messages that this run brought back and that failed again before it ended. */
  readonly cameBack: readonly DeadLetter[];
}

/** Where every message is taken, few are held. A short hold lets the next run continue soon after a kill. */
const takingAll = { holdSeconds: 10, receivers: 1 };
/** A search passes over thousands, and holds them until it ends. */
const searching = { holdSeconds: 30, receivers: 16 };

/** Messages in the air at a time. Together with the receives of a search they fit the SDK's 50 connections. */
const concurrency = 30;

/**
 * Brings back what lies in a dead-letter queue when it begins, each message once: it is sent to its source with its mark, then deleted. Killed between the two it
 * is sent again by the next run, under the same mark, which the consumer honours once.
 *
 *   look at the claim ─┬─ done ─▶ delete
 *                      └─ else ─▶ store its answers ─▶ send ─▶ delete
 *
 * @throws Error when the queue cannot be read any more. `onOutcome` has heard all that was done until then.
 */
export async function redrive(options: RedriveOptions): Promise<RedriveEnd> {
  const { sqs, queue, selection, dryRun, signal } = options;
  const { limit = Number.POSITIVE_INFINITY } = options;
  const { holdSeconds, receivers } = dryRun || !selectsAll(selection) ? searching : takingAll;
  const pass = await startPass(sqs, queue, {
    holdSeconds,
    receivers,
    isLook: dryRun,
    patienceMillis: dryRun ? 0 : (holdSeconds + 5) * 1_000,
    ...(signal !== undefined ? { signal } : {}),
  });
  const behind = (letter: DeadLetter) => options.onOutcome(behindFailed(letter));
  const groupOf = ({ groupId }: DeadLetter) => (queue.fifo ? groupId : undefined);
  const act = inGroups(groupOf, createAct(options, pass), behind);
  const broughtBack = new Set<string>();
  const notFound = new Set(selection.here ?? selection.messages);
  let keyReused = 0;
  try {
    for (let taken = 0; taken < limit; ) {
      const letters = await pass.next(receivers);
      if (letters.length === 0) break;
      const meant = letters.filter((letter) => isSelected(letter, selection));
      const selected = meant.filter((letter) => !isLeftOut(letter, selection)).slice(0, limit - taken);
      keyReused += meant.filter((letter) => isLeftOut(letter, selection)).length;
      for (const letter of selected) {
        broughtBack.add(firstMessageIdOf(letter));
        for (const id of idsOf(letter)) notFound.delete(id);
      }
      taken += selected.length;
      await runLanes(
        selected,
        groupOf,
        dryRun ? letters.length : concurrency,
        // What is left when a person stops the run has not failed.
        async (letter) => (!signal?.aborted && (await act(letter)) === 'failed' ? 'unsettled' : 'settled'),
        behind,
      );
    }
  } catch (error) {
    await pass.end().catch(() => {
      // The first error says what is wrong; the messages come back by themselves.
    });
    throw error;
  }
  const cameBack = pass.cameSince.filter((letter) => broughtBack.has(firstMessageIdOf(letter)));
  await pass.end();
  const hasAllNamed = (selection.here ?? selection.messages) !== undefined && notFound.size === 0;
  return { ...(hasAllNamed ? nothingUnread : await pass.unread()), keyReused, cameBack };
}

/** In a FIFO group nothing overtakes a message that failed. */
function behindFailed(letter: DeadLetter): Redriven {
  const error = new Error('an earlier message of its FIFO group failed');
  return { letter, claim: { status: 'unknown' }, plan: { action: 'send' }, status: 'failed', error };
}

/**
 * A group that failed has failed for the whole run, not for one receive:
 *
 *   a1 fails, held ── its hold ends ── a1 (known) and a2 are received ── a2 stays: a1 still lies before it
 */
function inGroups(
  groupOf: (letter: DeadLetter) => string | undefined,
  act: (letter: DeadLetter) => Promise<Redriven['status']>,
  behind: (letter: DeadLetter) => void,
): (letter: DeadLetter) => Promise<Redriven['status']> {
  const failed = new Set<string>();
  return async (letter) => {
    const group = groupOf(letter);
    if (group !== undefined && failed.has(group)) {
      behind(letter);
      return 'failed';
    }
    const status = await act(letter);
    if (group !== undefined && status === 'failed') failed.add(group);
    return status;
  };
}
