import { isReconcilable } from '../../../lib/core/steps.ts';
import type { ClaimRow } from '../../../lib/core/words.ts';
import type { StepAnswer } from '../../../lib/steps/step-answers.ts';
import { doneAnswer, openSteps } from '../steps.ts';
import type { StepQuestion, TypedAnswer } from './told.ts';

/** What the page asks before this claim's message continues. */
export function questionsOf(row: ClaimRow, nowMillis: number): readonly StepQuestion[] {
  return openSteps(row, nowMillis).map((step) => ({
    name: step.name,
    isDone: step.status === 'done',
    isOptional: isReconcilable(step),
  }));
}

/** @throws Error for a result that is not JSON */
export function parseAnswers(typed: readonly TypedAnswer[] = []): readonly StepAnswer[] {
  return typed.map(({ name, status, result = 'undefined' }) => {
    const answer = status === 'again' ? { name, status } : doneAnswer(name, result);
    if (answer !== undefined) return answer;
    throw new Error(
      `the result of step ${name} is not JSON; put text in double quotes, or type undefined for no result`,
    );
  });
}
