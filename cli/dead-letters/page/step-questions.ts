import type { ClaimRow } from '../../../lib/core/words.ts';
import type { StepAnswer } from '../../../lib/steps/step-answers.ts';
import { doneAnswer, openSteps } from '../steps.ts';
import type { StepQuestion, TypedAnswer } from './told.ts';

/** What the page has to ask before this claim's message can continue. */
export function questionsOf(row: ClaimRow, nowMillis: number): readonly StepQuestion[] {
  return openSteps(row, nowMillis).map(({ name, status }) => ({ name, isDone: status === 'done' }));
}

/** @throws Error for a result that is not JSON */
export function parseAnswers(typed: readonly TypedAnswer[] = []): readonly StepAnswer[] {
  return typed.map(({ name, status, result = '' }) => {
    const answer = status === 'again' ? { name, status } : doneAnswer(name, result);
    if (answer !== undefined) return answer;
    throw new Error(
      `the result of step ${name} is not JSON; put text in double quotes, or type undefined for no result`,
    );
  });
}
