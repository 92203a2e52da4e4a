import type { Command } from 'commander';
import type { StepAnswer } from '../../lib/steps/step-answers.ts';
import { checkStepName, doneAnswer } from '../dead-letters/steps.ts';
import { gathered } from './dlq-options.ts';

/** Options that answer for steps whose end is unknown. */
export interface StepOptions {
  readonly stepDone?: readonly string[];
  readonly stepAgain?: readonly string[];
}

export function withStepAnswers(command: Command): Command {
  return command
    .option(
      '--step-done <name=json>',
      'this step was done, with this result (name=undefined for none); repeatable',
      gathered,
    )
    .option('--step-again <name>', 'this step was not done: run it again; repeatable', gathered);
}

/** @throws Error for a result that is not JSON. Commander's own error would print the result. */
export function answersOf({ stepDone = [], stepAgain = [] }: StepOptions): readonly StepAnswer[] {
  const answers = [
    ...stepDone.map(parseDone),
    ...stepAgain.map((name) => ({ name, status: 'again' }) as const),
  ];
  for (const { name } of answers) checkStepName(name);
  return answers;
}

/** Both the name and the result may contain `=`. Only one split fits: in JSON it is inside a string, whose rest is no JSON. */
function parseDone(text: string): StepAnswer {
  for (const { index } of text.matchAll(/(?<=.)=/g)) {
    const answer = doneAnswer(text.slice(0, index), text.slice(index + 1));
    if (answer !== undefined) return answer;
  }
  throw new Error(
    `--step-done needs a step's name and its result as JSON; give for example courier='{"trackingId":"T1"}', courier='"T1"', or courier=undefined if the step returns nothing`,
  );
}
