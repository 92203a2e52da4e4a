// Messages that wait for the same step are one group, whatever cut the step off: one provider can answer for all of them.
import { type DeadLetter, reasonOf } from '../dead-letter.ts';
import { adviceFor } from './advice.ts';
import type { Group, StepQuestion } from './told.ts';

/** What a message's group depends on. */
interface Waiting {
  readonly letter: DeadLetter;
  readonly questions: readonly StepQuestion[];
}

/** By its claim, or else by its error: the claim may not be read yet, or have its answer already. */
function stepNamesOf({ letter, questions }: Waiting): readonly string[] {
  if (questions.length > 0) return questions.map(({ name }) => name);
  if (reasonOf(letter) !== 'step-unknown') return [];
  const [, steps = ''] = /the end of (.*?) is unknown/.exec(letter.once?.error?.message ?? '') ?? [];
  return [...steps.matchAll(/step "((?:[^"\\]|\\.)*)"/g)].map(([, name = '']) =>
    name.replace(/\\(.)/g, '$1'),
  );
}

/** Steps in a loop are named after their items, such as `refund-17` and `refund-18`. */
function withoutIds(name: string): string {
  return name.replace(/[\da-f]{8}-[\da-f-]{27}|(?<=[^a-z\d])[a-z\d]*\d[a-z\d]*|\d+/gi, '*');
}

function lacksOnlyResults({ questions }: Waiting): boolean {
  return questions.length > 0 && questions.every(({ isDone }) => isDone);
}

const distinct = (names: readonly string[]) => [...new Set(names)].toSorted();

/** The same for all messages of one step's group, and undefined for a message that waits for no step. */
export function stepPattern(message: Waiting): string | undefined {
  const names = stepNamesOf(message);
  if (names.length === 0 && reasonOf(message.letter) !== 'step-unknown') return undefined;
  return JSON.stringify([lacksOnlyResults(message), distinct(names.map(withoutIds))]);
}

/** What a step's group says instead of the advice for its reason. Nothing for other groups. */
export function stepAdvice(members: readonly Waiting[]): Partial<Pick<Group, 'title' | 'text' | 'error'>> {
  const exact = distinct(members.flatMap(stepNamesOf));
  if (exact.length === 0) return {};
  const patterns = distinct(exact.map(withoutIds));
  const names = patterns.length < exact.length ? patterns : exact;
  const steps = `${names.length === 1 ? 'Step' : 'Steps'} ${new Intl.ListFormat('en').format(names)}`;
  if (members.every(lacksOnlyResults)) {
    return {
      title: `${steps}: done, but the result is missing`,
      text: 'The result could not be stored. Give what the later steps need of it, and redrive.',
    };
  }
  // Each message has a cause of its own, which its details show.
  const unknown = {
    ...adviceFor('step-unknown'),
    title: `${steps} may or may not be done`,
    error: undefined,
  };
  const questions = members.flatMap((member) => member.questions);
  if (questions.length === 0 || questions.some(({ isOptional }) => !isOptional)) return unknown;
  return { ...unknown, text: 'No answer is needed: after a redrive, your handler asks the provider again.' };
}
