// What a redrive says about a person's answers. A result is shown only together with the body.
import type { StepAnswer } from '../../lib/steps/step-answers.ts';

/** @param body - the message's body, if the person asked to see it */
export function answerNotes(
  answers: readonly StepAnswer[],
  dryRun: boolean,
  body: string | undefined,
): readonly string[] {
  const notes = answers.map((answer) => {
    if (answer.status === 'again') return `Step ${answer.name} ${dryRun ? 'would run' : 'runs'} again.`;
    const done = `Step ${answer.name} ${dryRun ? 'would be' : 'is'} recorded as done`;
    const result = resultText(answer);
    if (result === undefined) return `${done}, without a result.`;
    if (body !== undefined) return `${done}, with the result: ${result}`;
    return dryRun ? `${done}. Add --body to check its result beside the message's body.` : `${done}.`;
  });
  return body === undefined ? notes : [`Body: ${body}`, ...notes];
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
