import { counted } from '../../terminal/output.ts';
import { exportDeadLetters } from '../export.ts';
import type { LookOptions } from '../look.ts';
import type { WriteLine } from './server.ts';
import type { Card } from './survey.ts';
import type { Exported } from './told.ts';

/** Writes these messages as `dlq export` does, and says what the file lacks. */
export async function exportCards(
  options: Omit<LookOptions, 'selection' | 'limit'>,
  cards: readonly Card[],
  write: WriteLine,
): Promise<Exported> {
  const here = new Set(cards.map(({ letter }) => letter.messageId));
  const { count, unreadClaims, incomplete, error } = await exportDeadLetters(
    { ...options, selection: { here }, limit: here.size },
    write,
  );
  const gaps = {
    [`${counted(here.size - count, 'message')} could not be read: ${error?.message ?? 'try again in a minute'}.`]:
      count < here.size,
    [`${counted(unreadClaims, 'claim')} could not be read, so unknown steps are missing.`]: unreadClaims > 0,
    [`An attribute of ${counted(incomplete.length, 'message')} could not be read.`]: incomplete.length > 0,
  };
  return { count, gaps: Object.keys(gaps).filter((gap) => gaps[gap]) };
}
