// What --step-done and --step-again mean for one message, and for many.
import { shown } from '../../../lib/core/errors.ts';
import { readSteps } from '../../../lib/core/steps.ts';
import type { ClaimRow } from '../../../lib/core/words.ts';
import type { StepAnswer } from '../../../lib/steps/step-answers.ts';
import { counted, visible } from '../../terminal/output.ts';
import { canAsk, isConfirmed } from '../../terminal/prompts.ts';
import { type DeadLetter, mayHaveRun, reasonOf, type Selection } from '../dead-letter.ts';
import { uncertainWarning } from '../questions.ts';
import { type RedriveOptions, redrive } from '../redrive.ts';
import { checkAnswers, refuseRepeat } from '../steps.ts';
import type { AnswersFor } from './answering.ts';
import { answerNotes } from './report.ts';

interface AskOptions {
  readonly yes?: true;
  readonly dryRun?: true;
  readonly json?: true;
}

/** For one message, a person may answer for any step. */
export function answersForOne(
  answers: readonly StepAnswer[],
  selection: Selection,
  options: AskOptions,
): AnswersFor {
  return (letter, claim) => {
    if (claim.status !== 'found') return answers;
    if (!namesParking(selection, letter)) refuseRepeat(letter, claim.row, answers);
    // Nobody is asked about answers that would be refused anyway.
    if (canAsk(options)) checkAnswers(letter, claim, evenIfDone(answers));
    return confirmUndoing(claim.row, answers, options);
  };
}

/**
 * Asks before a step runs again that is recorded as done, and returns the answers as confirmed.
 *
 * @throws Error if the person says no, or cannot be asked
 */
export async function confirmUndoing(
  row: ClaimRow,
  answers: readonly StepAnswer[],
  options: AskOptions,
): Promise<readonly StepAnswer[]> {
  if (options.yes || options.dryRun) return evenIfDone(answers);
  const again = answers.filter(({ status }) => status === 'again').map(({ name }) => name);
  for (const { name, status } of readSteps(row)) {
    if (status !== 'done' || !again.includes(name)) continue;
    if (!canAsk(options)) {
      throw new Error(
        `step ${shown(name)} is recorded as done, so it never runs again; if that record is wrong, give --yes. Nothing was changed`,
      );
    }
    const question = `Step ${shown(name)} is recorded as done. If that is true, its work happens twice. Run it again?`;
    if (!(await isConfirmed(question)))
      throw new Error(`step ${shown(name)} stays done. Nothing was changed`);
  }
  return evenIfDone(answers);
}

function evenIfDone(answers: readonly StepAnswer[]): readonly StepAnswer[] {
  return answers.map((answer) => (answer.status === 'again' ? { ...answer, evenIfDone: true } : answer));
}

/**
 * The same answers for all that are selected. A filter may also catch messages that never reached the step, and "done"
 * would lose their work. So a step that the claim lacks is answered only where the selection says which failure is meant.
 */
export function answersForAll(answers: readonly StepAnswer[], selection: Selection): AnswersFor {
  const namesFailure = (selection.reasons ?? selection.messages) !== undefined;
  return (letter, claim) => {
    if (claim.status !== 'found') return answers;
    if (!namesParking(selection, letter)) refuseRepeat(letter, claim.row, answers);
    const recorded = readSteps(claim.row).map(({ name }) => name);
    for (const { name, status } of answers) {
      // "Again" removes the step, so an interrupted run leaves claims without it.
      const mayBeAbsent = reasonOf(letter) === 'step-unknown' ? status === 'again' : namesFailure;
      if (!mayBeAbsent && !recorded.includes(name))
        throw new Error(
          `it does not wait for step ${shown(name)}; to answer anyway, select it alone with --message`,
        );
    }
    return answers;
  };
}

/** These two ids are new with each parking. */
function namesParking({ messages = [] }: Selection, { messageId, once }: DeadLetter): boolean {
  return messages.some((id) => id === messageId || id === once?.parkId);
}

/** The messages that a person was asked about. */
export interface Counted {
  readonly ids: ReadonlySet<string>;
  /** About how many could not be read for the question. They get no answer. */
  readonly unseen: number;
}

/** Counts by a dry run how many messages would take the answers, and asks. Returns undefined if the person says no. */
export async function confirmForAll(
  request: Omit<RedriveOptions, 'onOutcome'>,
  answers: readonly StepAnswer[],
): Promise<Counted | undefined> {
  const ids = new Set<string>();
  const scopes = new Set<string>();
  const uncertain: { readonly reason: string }[] = [];
  let count = 0;
  const { unseen } = await redrive({
    ...request,
    dryRun: true,
    onOutcome({ letter, answers: taken = [] }) {
      ids.add(letter.messageId);
      if (taken.length === 0) return;
      count += 1;
      scopes.add(letter.once?.scope ?? request.scope ?? '');
      if (mayHaveRun(letter)) uncertain.push({ reason: reasonOf(letter) });
    },
  });
  if (request.signal?.aborted) return undefined;
  if (ids.size === 0) return { ids, unseen };
  const notes = [
    ...answerNotes(answers, true),
    ...(uncertain.length > 0 ? [uncertainWarning(uncertain)] : []),
    ...(scopes.size > 1 ? [`The messages belong to ${[...scopes].join(' and ')}. --scope selects one.`] : []),
    ...(ids.size > count
      ? [`The answer does not fit ${ids.size - count} of the selected messages. --dry-run says why.`]
      : []),
  ];
  console.error(notes.map(visible).join('\n'));
  return (await isConfirmed(`Redrive ${counted(count, 'message')} with this answer?`))
    ? { ids, unseen }
    : undefined;
}
