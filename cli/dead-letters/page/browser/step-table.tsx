import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import type { Group, Line, StepQuestion, TypedAnswer } from '../told.ts';
import { Trouble, useShow } from './dialog.tsx';
import { useLines } from './use-lines.tsx';
import { number } from './words.ts';

const linesAtOnce = 200;

type Status = TypedAnswer['status'];

/** Copies of one parking share their answer, and a message that is parked again has none. */
const slotOf = ({ parking }: Line, { name }: StepQuestion) => JSON.stringify([parking, name]);

/** The answers so far. Nothing is chosen in advance. */
function useAnswers(lines: readonly Line[]) {
  const [given, setGiven] = useState<Readonly<Record<string, TypedAnswer | undefined>>>({});
  const get = (line: Line, question: StepQuestion) => given[slotOf(line, question)];
  const asked = lines.flatMap((line) => line.questions.map((question) => [line, question] as const));
  const statuses = new Set(asked.map(([line, question]) => get(line, question)?.status));
  return {
    get,
    set: (line: Line, question: StepQuestion, answer: TypedAnswer | undefined) =>
      setGiven((before) => ({ ...before, [slotOf(line, question)]: answer })),
    isRest: (status: Status) => statuses.has(status) && !statuses.has(undefined),
    /** Gives or takes back one answer for many. It never changes another answer, nor one with a typed result. */
    setRest(status: Status, isOn: boolean) {
      const next = { ...given };
      for (const [line, question] of asked) {
        const { name, isDone } = question;
        const answer = get(line, question);
        if (answer?.result || (answer && answer.status !== status) || (isDone && status === 'again'))
          continue;
        next[slotOf(line, question)] = isOn ? { name, status } : undefined;
      }
      setGiven(next);
    },
  };
}

interface StepTableProps {
  readonly group: Group;
  /** Further buttons. */
  readonly children: ComponentChildren;
}

/** The messages that wait for one step, with an answer for each. Those without an answer stay in the queue. */
export function StepTable({ group, children }: StepTableProps) {
  const show = useShow();
  const { lines = [], footer } = useLines(group, linesAtOnce);
  const answers = useAnswers(lines);
  const [wasPressedEarly, setPressedEarly] = useState(false);
  const ready = lines.filter((line) =>
    line.questions.every((one) => one.isOptional || answers.get(line, one)),
  );
  const names = new Set(lines.flatMap(({ questions }) => questions.map(({ name }) => name)));
  const differs = { step: names.size > 1, scope: lines.some(({ scope }) => scope !== lines[0]?.scope) };

  function redrive(): void {
    setPressedEarly(ready.length === 0);
    if (ready.length === 0) return;
    const answersOf = (line: Line) => line.questions.flatMap((one) => answers.get(line, one) ?? []);
    const choice = {
      messages: ready.map(({ id }) => id),
      answers: Object.fromEntries(ready.map((line) => [line.id, answersOf(line)])),
    };
    show({ type: 'action', action: 'redrive', choice, reason: group.reason });
  }

  const heading = (status: Status, text: string) => (
    <th scope="col">
      <label title="For all rows that have no answer yet">
        <input
          type="checkbox"
          aria-label={`${text}: all without an answer`}
          checked={answers.isRest(status)}
          onChange={({ currentTarget }) => answers.setRest(status, currentTarget.checked)}
        />
        {text}
      </label>
    </th>
  );
  return (
    <>
      <div class="steps">
        <table aria-labelledby={`title-${group.id}`}>
          <thead>
            <tr>
              <th scope="col">Key</th>
              {heading('done', 'Done, with result')}
              {heading('again', 'Not done')}
            </tr>
          </thead>
          <tbody>
            {lines.toSorted(byKey).map((line) => (
              <Rows key={line.id} line={line} answers={answers} differs={differs} />
            ))}
          </tbody>
        </table>
      </div>
      {footer}
      {wasPressedEarly && ready.length === 0 && <Trouble text="First mark a message as done or not done." />}
      <p class="buttons">
        <button type="button" onClick={redrive}>
          {ready.length === 0
            ? 'Redrive the answered…'
            : `Redrive ${number(ready.length)} of ${number(group.count)}…`}
        </button>
        {children}
      </p>
    </>
  );
}

const collator = new Intl.Collator('en', { numeric: true });
const byKey = (one: Line, other: Line) => collator.compare(one.label, other.label);

interface RowsProps {
  readonly line: Line;
  readonly answers: ReturnType<typeof useAnswers>;
  /** What a row has to name, because the rows differ in it. */
  readonly differs: { readonly step: boolean; readonly scope: boolean };
}

/** One message: a row for each step that it waits for. */
function Rows({ line, answers, differs }: RowsProps) {
  const show = useShow();
  const { id, label, scope, claim, questions } = line;
  const keyCell = (question?: StepQuestion) => (
    <th scope="row">
      <button type="button" class="key" onClick={() => show({ type: 'message', id })}>
        {label}
      </button>
      {differs.scope && <small>{scope}</small>}
      {differs.step && <small>{question?.name}</small>}
      {question?.isOptional && <small>needs no answer</small>}
    </th>
  );
  if (questions.length === 0) {
    return (
      <tr>
        {keyCell()}
        <td colSpan={2}>
          {claim === 'unknown' ? 'Its claim was not read' : `Nothing to answer. Its claim: ${claim}`}
        </td>
      </tr>
    );
  }
  return questions.map((question) => (
    <tr key={question.name}>
      {keyCell(question)}
      <AnswerCells
        subject={differs.step ? `${label}, ${question.name}` : label}
        question={question}
        answer={answers.get(line, question)}
        onAnswer={(answer) => answers.set(line, question, answer)}
      />
    </tr>
  ));
}

interface AnswerCellsProps {
  readonly subject: string;
  readonly question: StepQuestion;
  readonly answer: TypedAnswer | undefined;
  readonly onAnswer: (answer: TypedAnswer | undefined) => void;
}

function AnswerCells({ subject, question: { name, isDone }, answer, onAnswer }: AnswerCellsProps) {
  // Not radio buttons: an answer that was given by mistake has to be taken back.
  const box = (status: Status, text: string) => (
    <input
      type="checkbox"
      aria-label={`${subject}: ${text}`}
      checked={answer?.status === status}
      onChange={({ currentTarget }) => onAnswer(currentTarget.checked ? { name, status } : undefined)}
    />
  );
  return (
    <>
      <td>
        <div>
          {box('done', 'done')}
          <input
            type="text"
            aria-label={`${subject}: result as JSON`}
            placeholder={answer?.status === 'done' ? 'no result' : 'JSON'}
            autocomplete="off"
            spellcheck={false}
            value={answer?.result ?? ''}
            onInput={({ currentTarget: { value: result } }) =>
              onAnswer(result === '' ? undefined : { name, status: 'done', result })
            }
          />
        </div>
      </td>
      <td>{!isDone && box('again', 'not done')}</td>
    </>
  );
}
