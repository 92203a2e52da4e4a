// What a redrive says about a person's answers. A result is shown only together with the body.
import { readSteps } from '../../../lib/core/steps.ts';
import type { StepAnswer } from '../../../lib/steps/step-answers.ts';
import { counted } from '../../terminal/output.ts';
import type { Redriven } from '../redrive.ts';

/** A sentence for each answer. */
export function answerNotes(
  answers: readonly StepAnswer[],
  dryRun: boolean,
  showsResults = false,
): readonly string[] {
  return answers.map((answer) => {
    if (answer.status === 'again') return `Step ${answer.name} ${dryRun ? 'would run' : 'runs'} again.`;
    const done = `Step ${answer.name} ${dryRun ? 'would be' : 'is'} recorded as done`;
    const result = resultText(answer);
    if (result === undefined) return `${done}, without a result.`;
    return showsResults ? `${done}, with the result: ${result}` : `${done}.`;
  });
}

/** The notes on the only message that was answered. */
export function notesForOne(outcome: Redriven, dryRun: boolean, showsBody: boolean): readonly string[] {
  const { letter, answers = [] } = outcome;
  const notes = [...answerNotes(answers, dryRun, showsBody), ...cautionsOf(outcome)];
  if (showsBody) return [`Body: ${letter.body}`, ...notes];
  const hasResult = answers.some((answer) => resultText(answer) !== undefined);
  return dryRun && hasResult
    ? [...notes, "Add --body to check its result beside the message's body."]
    : notes;
}

/** Names the answers for which the claim did not ask. */
export function cautionsOf({ claim, answers = [] }: Redriven): readonly string[] {
  const steps = claim.status === 'found' ? readSteps(claim.row) : [];
  return answers.flatMap(({ name, status }) => {
    const step = steps.find((one) => one.name === name);
    if (status === 'again') return step?.status === 'done' ? [`Step ${name} was recorded as done.`] : [];
    return step === undefined
      ? [`Step ${name} was not in the claim. It is skipped only if your code has exactly this name.`]
      : [];
  });
}

/** Steps that are named by ids make a different note for each message. */
const mostNotes = 10;

/** How many messages each note is about, the most frequent first. */
export function notesForMany(notes: readonly string[]): readonly string[] {
  const lines = [...Map.groupBy(notes, (note) => note)]
    .toSorted(([, one], [, other]) => other.length - one.length)
    .map(([note, { length }]) => `${length} × ${note}`);
  if (lines.length <= mostNotes) return lines;
  return [...lines.slice(0, mostNotes), `And ${counted(lines.length - mostNotes, 'more line')} like these.`];
}

/** The same for scripts. */
export function answersJson(answers: readonly StepAnswer[], body: string | undefined): object {
  return {
    body,
    answers: answers.map((answer) => ({
      name: answer.name,
      status: answer.status,
      result: body === undefined ? undefined : resultText(answer),
    })),
  };
}

function resultText(answer: StepAnswer): string | undefined {
  return answer.status === 'done' ? JSON.stringify(answer.result) : undefined;
}
