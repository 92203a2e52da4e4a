import { toError } from '../../lib/foreign-errors/thrown.ts';
import { exportLine } from './export-line.ts';
import { type LookOptions, look } from './look.ts';
import { nothingUnread, type Unread } from './unread.ts';

export interface ExportEnd {
  /** How many lines were written. */
  readonly count: number;
  /** How many of them name a claim that was not read, so that their unknown steps are missing. */
  readonly unreadClaims: number;
  /** The ids of messages that lack an attribute which the SDK cannot read. */
  readonly incomplete: readonly string[];
  readonly unread: Unread;
  /** What cut the export short: AWS, or `write`. */
  readonly error?: Error;
}

/**
 * Writes the selected messages as JSON Lines, and leaves them in the queue. No body is kept after its line is written.
 *
 * @param write - gets each line with its line break. Reading waits for the promises that it returns.
 */
export async function exportDeadLetters(
  options: LookOptions,
  write: (line: string) => unknown,
): Promise<ExportEnd> {
  const end = { count: 0, unreadClaims: 0, incomplete: [] as string[], unread: nothingUnread };
  try {
    const { pass } = await look(options, async ({ letter, name, claim }) => {
      await write(exportLine({ letter, claim }, Date.now()));
      end.count += 1;
      if (name.status !== 'unknown' && claim.status === 'unknown') end.unreadClaims += 1;
      if (!letter.isComplete) end.incomplete.push(letter.messageId);
    });
    await pass.end();
    return { ...end, unread: await pass.unread() };
  } catch (error) {
    return { ...end, error: toError(error) };
  }
}
