import { useId, useState } from 'preact/hooks';
import type { StepQuestion, TypedAnswer } from '../told.ts';

/** The fields that ask what became of each step, and the answers so far. Nothing is chosen in advance. */
export function useStepAnswers(questions: readonly StepQuestion[]) {
  const [given, setGiven] = useState<ReadonlyMap<string, TypedAnswer>>(new Map());
  const fields = questions.map((question) => (
    <Question
      key={question.name}
      question={question}
      answer={given.get(question.name)}
      onAnswer={(answer) => setGiven((before) => new Map(before).set(question.name, answer))}
    />
  ));
  const isAnswered = questions.every(({ name, isOptional }) => isOptional || given.has(name));
  return { fields, answers: [...given.values()], isAnswered };
}

interface QuestionProps {
  readonly question: StepQuestion;
  readonly answer: TypedAnswer | undefined;
  readonly onAnswer: (answer: TypedAnswer) => void;
}

function Question({ question: { name, isDone, isOptional }, answer, onAnswer }: QuestionProps) {
  const id = useId();
  const choice = (status: TypedAnswer['status'], text: string) => (
    <label>
      <input
        type="radio"
        name={id}
        value={status}
        checked={answer?.status === status}
        onChange={() => onAnswer({ ...answer, name, status })}
      />{' '}
      {text}
    </label>
  );
  return (
    <fieldset>
      <legend>
        Step <strong>{name}</strong>
      </legend>
      {isDone ? (
        <p>This step is done, but its result could not be stored.</p>
      ) : (
        <>
          <p>
            This step started, and its end is unknown.{' '}
            {isOptional
              ? 'If you give no answer, your handler asks the provider again.'
              : 'Ask the provider what happened.'}
          </p>
          {choice('again', 'It was not done. Run it again.')}
          {choice('done', 'It was done. Do not run it again.')}
        </>
      )}
      {(isDone || answer?.status === 'done') && (
        <label>
          Its result as JSON, or <code>undefined</code> if it returns nothing
          <textarea
            rows={2}
            required
            spellcheck={false}
            value={answer?.result ?? ''}
            onInput={({ currentTarget }) => onAnswer({ name, status: 'done', result: currentTarget.value })}
          />
        </label>
      )}
    </fieldset>
  );
}
