import { readSteps } from '../../../lib/core/steps.ts';
import { toError } from '../../../lib/foreign-errors/thrown.ts';
import type { StepAnswer } from '../../../lib/steps/step-answers.ts';
import { counted } from '../../terminal/output.ts';
import { planFor, refuseCorrection } from '../claims.ts';
import { mayHaveRun, reasonOf } from '../dead-letter.ts';
import { createSources } from '../queue.ts';
import type { RedriveOptions } from '../redrive.ts';
import { checkAnswers } from '../steps.ts';
import { parseAnswers, questionsOf } from './step-questions.ts';
import { type Card, labelOf } from './survey.ts';
import type { Action, Choice, Preview, Reason, StepQuestion } from './told.ts';
import { withoutFlags } from './without-flags.ts';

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

/** The answers from the table of a step, by message id. */
export type AnswersById = ReadonlyMap<string, readonly StepAnswer[]>;

/** @throws Error that names the message whose result cannot be read */
export function answersOf(chosen: readonly Card[], { answers }: Choice): AnswersById | undefined {
  if (answers === undefined) return undefined;
  return new Map(
    chosen.map(({ letter }) => {
      try {
        return [letter.messageId, parseAnswers(answers[letter.messageId])];
      } catch (cause) {
        throw new Error(`${labelOf(letter)}: ${toError(cause).message}`, { cause });
      }
    }),
  );
}

/** What an action would do now, by the claims as they are. It changes nothing. */
export async function previewOf(
  { sqs, queue, readClaim }: Pick<RedriveOptions, 'sqs' | 'queue' | 'readClaim'>,
  chosen: readonly Card[],
  action: Action,
  answersById?: AnswersById,
): Promise<Omit<Preview, 'id'>> {
  const sourceOf = createSources(sqs, queue, undefined);
  const targets: string[] = [];
  const refused: string[] = [];
  const questions: StepQuestion[] = [];
  const keptSteps: string[] = [];
  const answered: StepAnswer[] = [];
  let reconciled = 0;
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
        const answers = answersById?.get(letter.messageId) ?? [];
        const open = claim.status === 'found' ? questionsOf(claim.row, Date.now()) : [];
        const asksHere = chosen.length === 1 && answersById === undefined;
        if (asksHere) questions.push(...open);
        else checkAnswers(letter, claim, answers);
        targets.push((await sourceOf(letter)).split('/').at(-1) ?? '');
        answered.push(...answers);
        if (!asksHere)
          reconciled += open.filter((step) => !answers.some(({ name }) => name === step.name)).length;
        if (action === 'correct' && claim.status === 'found') {
          keptSteps.push(
            ...readSteps(claim.row).flatMap(({ name, status }) => (status === 'done' ? [name] : [])),
          );
        }
        if (claim.status === 'unknown' && reasonOf(letter) === 'step-unknown') unchecked += 1;
        if (mayHaveRun(letter)) uncertain += 1;
      } catch (error) {
        refused.push(toError(error).message);
      }
    }),
  );
  return {
    ...{
      action,
      count: chosen.length,
      done,
      targets: reasonsOf(targets),
      refused: reasonsOf(refused.map(withoutFlags)),
    },
    notes:
      action === 'drop'
        ? []
        : notesFor(chosen, { refused, keptSteps, uncertain, unchecked, answered, reconciled }),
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
  readonly answered: readonly StepAnswer[];
  /** How many steps have no answer, and need none. */
  readonly reconciled: number;
}

function notesFor(
  chosen: readonly Card[],
  { refused, keptSteps, uncertain, unchecked, answered, reconciled }: Findings,
): readonly string[] {
  const reused = chosen.filter(({ letter }) => reasonOf(letter) === 'key-reused').length;
  const strangers = chosen.filter(({ keepsIdentity }) => !keepsIdentity).length;
  const done = answered.filter((answer) => answer.status === 'done');
  const again = answered.length - done.length;
  const empty = done.filter(({ result }) => result === undefined).length;
  const notes = {
    [`${counted(done.length, 'step')} marked as done will not run again.`]: done.length > 0,
    [`You gave no result for ${empty} of them, so your handler gets undefined there.`]: empty > 0,
    [`${counted(again, 'step')} marked as not done will run again.`]: again > 0,
    [`For ${counted(reconciled, 'step')} without an answer, your handler asks the provider again.`]:
      reconciled > 0,
    [`The message keeps its finished steps: ${keptSteps.join(', ')}. They ran with the old body and do not run again.`]:
      keptSteps.length > 0,
    [`The work of ${counted(uncertain, 'message')} may already be done. Check that first: a redrive runs it again.`]:
      uncertain > 0,
    [`${counted(unchecked, 'message')} will come back until you answer for a step. To answer here, set SQS_ONCE_TABLE and start the command again.`]:
      unchecked > 0,
    [`${reused} will be refused again as long as their key stays the same.`]: reused > 0,
    [`${strangers} have no room for our attribute. If your key is the message id, they run even if their work is done.`]:
      strangers > 0,
    'To say where messages go, use the command sqs-once dlq redrive.': refused.some((why) =>
      why.includes('--to'),
    ),
  };
  return Object.keys(notes).filter((note) => notes[note]);
}

/** How often each text occurs. */
export function reasonsOf(texts: readonly string[]): readonly Reason[] {
  return [...Map.groupBy(texts, (text) => text)].map(([why, { length: count }]) => ({ why, count }));
}
