import { readSteps } from '../../../lib/core/steps.ts';
import { toError } from '../../../lib/foreign-errors/thrown.ts';
import { counted } from '../../terminal/output.ts';
import { planFor, refuseCorrection } from '../claims.ts';
import { mayHaveRun, reasonOf } from '../dead-letter.ts';
import { createSources } from '../queue.ts';
import type { RedriveOptions } from '../redrive.ts';
import { questionsOf } from './step-questions.ts';
import type { Card } from './survey.ts';
import type { Action, Choice, Preview, Reason, StepQuestion } from './told.ts';

/** The messages that are meant, as they were shown. */
export function chosenOf(cards: readonly Card[], { messages, group, one }: Choice): readonly Card[] {
  const ids = messages && new Set(messages);
  const chosen = cards.filter((card) =>
    ids === undefined ? card.group === group : ids.has(card.letter.messageId),
  );
  if (!one) return chosen;
  // One whose work is done would only be deleted, and tell nothing about the others.
  const tried = chosen.find(({ isDone }) => !isDone) ?? chosen[0];
  return tried === undefined ? [] : [tried];
}

/** What an action would do now, by the claims as they are. It changes nothing. */
export async function previewOf(
  { sqs, queue, readClaim }: Pick<RedriveOptions, 'sqs' | 'queue' | 'readClaim'>,
  chosen: readonly Card[],
  action: Action,
): Promise<Omit<Preview, 'id'>> {
  const sourceOf = createSources(sqs, queue, undefined);
  const targets: string[] = [];
  const refused: string[] = [];
  const questions: StepQuestion[] = [];
  const keptSteps: string[] = [];
  let uncertain = 0;
  let unchecked = 0;
  let done = 0;
  await Promise.all(
    chosen.map(async ({ letter, name }) => {
      const claim = await readClaim(name);
      const isDone = planFor(name, claim).action === 'drop';
      if (isDone) done += 1;
      if (action === 'drop' || (action === 'redrive' && isDone)) return;
      try {
        if (action === 'correct') refuseCorrection(letter, claim);
        if (claim.status === 'found') {
          const open = questionsOf(claim.row, Date.now());
          if (open.length > 0 && chosen.length > 1)
            throw new Error('a step needs your answer. Open each message and redrive it by itself.');
          questions.push(...open);
          if (action === 'correct')
            keptSteps.push(
              ...readSteps(claim.row)
                .filter(({ status }) => status === 'done')
                .map(({ name }) => name),
            );
        }
        if (claim.status === 'unknown' && reasonOf(letter) === 'step-unknown') unchecked += 1;
        if (mayHaveRun(letter)) uncertain += 1;
        targets.push((await sourceOf(letter)).split('/').at(-1) ?? '');
      } catch (error) {
        refused.push(toError(error).message);
      }
    }),
  );
  return {
    ...{ action, count: chosen.length, done, targets: reasonsOf(targets), refused: reasonsOf(refused) },
    notes:
      action === 'drop' ? [] : notesFor(chosen, { refused, keptSteps, uncertain, unchecked }, queue.name),
    questions,
    subject: subjectOf(chosen),
  };
}

/** With "Try one first" the page chose the message, and the person has to know which one to ask a provider about. */
function subjectOf([only, another]: readonly Card[]): string | undefined {
  if (only === undefined || another !== undefined) return undefined;
  const { messageId, once } = only.letter;
  return once?.key === undefined || once.scope === undefined
    ? `Message ${messageId}`
    : `Key ${once.key} in ${once.scope}`;
}

interface Findings {
  readonly refused: readonly string[];
  /** The finished steps of a message that is corrected. */
  readonly keptSteps: readonly string[];
  /** How many messages may have done their work already. */
  readonly uncertain: number;
  /** How many messages were parked for a step, and have a claim that cannot be read. */
  readonly unchecked: number;
}

function notesFor(
  chosen: readonly Card[],
  { refused, keptSteps, uncertain, unchecked }: Findings,
  queue: string,
): readonly string[] {
  const reused = chosen.filter(({ letter }) => reasonOf(letter) === 'key-reused').length;
  const strangers = chosen.filter(({ keepsIdentity }) => !keepsIdentity).length;
  const notes = {
    [`The message keeps its finished steps: ${keptSteps.join(', ')}. They ran with the old body and do not run again.`]:
      keptSteps.length > 0,
    [`The work of ${counted(uncertain, 'message')} may already be done. Check that first: a redrive runs it again.`]:
      uncertain > 0,
    [`${counted(unchecked, 'message')} will come back until you answer for a step. To answer here, start the command with --table.`]:
      unchecked > 0,
    [`${reused} will be refused again as long as their key stays the same.`]: reused > 0,
    [`${strangers} have no room for our attribute. If your key is the message id, they run even if their work is done.`]:
      strangers > 0,
    [`To say where messages go, use the terminal: npx sqs-once dlq redrive ${queue} --message ID --to QUEUE`]:
      refused.some((why) => why.includes('--to')),
  };
  return Object.keys(notes).filter((note) => notes[note]);
}

/** How often each text occurs. */
export function reasonsOf(texts: readonly string[]): readonly Reason[] {
  return [...Map.groupBy(texts, (text) => text)].map(([why, { length: count }]) => ({ why, count }));
}
