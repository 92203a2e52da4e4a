import { toError } from '../../lib/foreign-errors/thrown.ts';
import { counted } from '../terminal/output.ts';
import { eachOf } from './batches.ts';
import { type DeadLetterView, viewOf } from './dead-letter-view.ts';
import { type LookOptions, look } from './look.ts';
import { unreadNotes } from './next-steps.ts';
import type { Unread } from './unread.ts';

export interface DropOptions extends LookOptions {
  readonly signal: AbortSignal;
  /** Asked once, if anything was found. The messages stay hidden meanwhile. */
  readonly confirm?: (found: readonly DeadLetterView[]) => Promise<boolean>;
  readonly onDropped?: () => void;
}

export interface DropEnd {
  readonly found: readonly DeadLetterView[];
  /** Message ids. */
  readonly dropped: ReadonlySet<string>;
  /** Why a message could not be deleted, by its id. */
  readonly failures: ReadonlyMap<string, string>;
  readonly unread: Unread;
  /** As many were found as the limit allows. */
  readonly isFull: boolean;
  /** Messages that were meant and not tried, because they could not be read or the command was stopped. */
  readonly left: number;
  readonly isStopped: boolean;
  /** Why the messages that stay could not be made visible again. */
  readonly error: string | undefined;
}

/** Deletes the selected messages, until the signal is aborted. */
export async function drop(options: DropOptions): Promise<DropEnd> {
  const { signal, limit, confirm = async () => true, onDropped } = options;
  const { found, pass } = await look(options, ({ letter, name, claim }) =>
    viewOf(letter, name, claim, Date.now()),
  );
  const dropped = new Set<string>();
  const failures = new Map<string, string>();
  try {
    // Before the deletions, which unblock FIFO groups.
    const unread = await pass.unread();
    const isMeant = !signal.aborted && found.length > 0 && (await confirm(found));
    await eachOf(isMeant ? found : [], async ({ messageId }) => {
      if (signal.aborted) return;
      try {
        await pass.remove({ messageId });
        dropped.add(messageId);
        onDropped?.();
      } catch (error) {
        failures.set(messageId, toError(error).message);
      }
    });
    const isFull = found.length >= limit;
    const untried = signal.aborted ? found.length - dropped.size - failures.size : 0;
    const left = untried + (isFull ? 0 : unread.unseen);
    const error = await pass.end().then(
      () => undefined,
      (thrown) => toError(thrown).message,
    );
    return { found, dropped, failures, unread, isFull, left, isStopped: signal.aborted, error };
  } catch (error) {
    await pass.end();
    throw error;
  }
}

export function dropNotes(
  { name, fifo }: LookOptions['queue'],
  end: DropEnd,
  queueArgs: string,
): readonly string[] {
  const { found, dropped, unread, left, isStopped, isFull } = end;
  const summary =
    found.length + left === 0
      ? `Nothing to delete in ${name}.`
      : `Deleted ${counted(dropped.size, 'message')} from ${name}.`;
  if (isStopped && left > 0) {
    return [
      summary,
      `Stopped: ${unread.unseen > 0 ? 'about ' : ''}${counted(left, 'message')} left in the queue.`,
    ];
  }
  if (isFull) {
    const more = '--limit allows no more, and there may be more. Raise it, or run the command again.';
    return dropped.size > 0 ? [summary, more] : [summary];
  }
  if (fifo && left > 0 && dropped.size > 0) {
    return [
      summary,
      `About ${left} more could not be read: they were further back in their FIFO groups. Run the command again for the next ones.`,
    ];
  }
  return [summary, ...unreadNotes(queueArgs, unread)];
}
