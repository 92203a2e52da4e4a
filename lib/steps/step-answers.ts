import { shown } from '../core/errors.ts';
import { nextStepAttributes, readSteps, type StepRecord } from '../core/steps.ts';
import type { ClaimRow } from '../core/words.ts';
import type { CallLimit, ClaimStore } from '../store/port.ts';
import { encodeResult } from './step-result.ts';

/** What a person found out about a step: its work was done and has this result, or it has to run again. */
export type StepAnswer =
  | { readonly name: string; readonly status: 'done'; readonly result: unknown }
  /** `evenIfDone`: the person has confirmed that a record of the step as done is wrong. */
  | { readonly name: string; readonly status: 'again'; readonly evenIfDone?: true };

/** Whether the message cannot go on without an answer: the step's end is unknown, or its result was not stored. */
export function needsAnswer({ status, notKept }: StepRecord): boolean {
  return status !== 'done' || notKept !== undefined;
}

/**
 * The steps of a row after the answers. An answer that the row has already changes nothing, so a command that was
 * interrupted can be repeated. A step that the row lacks can be answered too, because a plain step records no start.
 *
 * @throws Error for an answer that does not fit the row
 */
export function applyAnswers(
  row: ClaimRow,
  answers: readonly StepAnswer[],
  nowMillis: number,
): readonly StepRecord[] {
  let steps = readSteps(row);
  const unanswered = steps
    .filter((step) => needsAnswer(step) && !answers.some(({ name }) => name === step.name))
    .map(({ name }) => shown(name));
  for (const answer of answers) {
    const { name } = answer;
    const refusal = (why: string): Error => new Error(`step ${shown(name)} ${why}. Nothing was changed`);
    if (answers.some((other) => other !== answer && other.name === name))
      throw refusal('has two answers; give one');
    const step = steps.find((one) => one.name === name);
    const others = steps.filter((one) => one !== step);
    // Most likely the name is mistyped.
    if (step === undefined && unanswered.length > 0)
      throw refusal(`is not in the claim; steps that need an answer: ${unanswered.join(', ')}`);
    if (answer.status === 'again') {
      if (step?.status === 'done' && !answer.evenIfDone)
        throw refusal('is done, and never runs again unless you confirm that for this message alone');
      steps = others;
      continue;
    }
    const encoded = encodeResult(answer.result, others);
    if ('notKept' in encoded) throw refusal(`cannot have this result: ${encoded.notKept}`);
    if (step !== undefined && !needsAnswer(step)) {
      if (encoded.result === step.result) continue;
      if (!step.isAnswer) throw refusal('is already done, with another result');
    }
    const done: StepRecord = { name, status: 'done', ...encoded, at: nowMillis, isAnswer: true };
    steps = step === undefined ? [...steps, done] : steps.with(steps.indexOf(step), done);
  }
  return steps;
}

/**
 * Writes a person's answers to exactly the row that was seen, and returns the row as it is then. Its status stays. Its
 * fence rises, so a worker that still runs cannot overwrite the answers.
 *
 * @throws Error for an answer that does not fit the row, and when the row has changed since it was seen
 */
export async function answerSteps(
  store: ClaimStore,
  row: ClaimRow,
  answers: readonly StepAnswer[],
  limit: CallLimit,
): Promise<ClaimRow> {
  const records = applyAnswers(row, answers, store.ambient.wallMillis());
  const steps = nextStepAttributes(row, records, row.stepsFingerprint ?? row.fingerprint);
  if (steps.steps === (row.steps ?? '[]')) return row;
  if (store.replaceSteps === undefined) throw new Error('this store has no method replaceSteps');
  const owner = store.ambient.randomId();
  const landing = await store.replaceSteps(row, owner, steps, limit);
  if (landing.status === 'refused')
    throw new Error('the claim changed meanwhile; look at it again. Nothing was changed');
  return { ...row, ...steps, fence: row.fence + 1, owner };
}
