import { type Dispatch, type StateUpdater, useEffect, useState } from 'preact/hooks';
import type { Action, Choice, Group, Told } from '../told.ts';
import { useShow } from './dialog.tsx';
import { ExportButton } from './export.tsx';
import { StepTable } from './step-table.tsx';
import { useLines } from './use-lines.tsx';
import { ago, counted, moment, number } from './words.ts';

interface GroupProps {
  readonly group: Group;
  readonly queue: Told['queue'];
}

/** Messages with one cause: what it means, what to do, and the means to do it. */
export function GroupCard({ group, queue }: GroupProps) {
  const { id, count, done, reason, error, title, text, oldestMillis, newestMillis } = group;
  return (
    <section class="group" aria-labelledby={`title-${id}`}>
      <p class="count">{number(count)}</p>
      <div>
        <h2 id={`title-${id}`}>
          {title} <code class="tag">{reason}</code>
        </h2>
        {error !== undefined && <p class="error">{error}</p>}
        <p>{text}</p>
        <p class="facts">
          {count === 1 ? (
            <span>Came {ago(newestMillis)}</span>
          ) : (
            <>
              <span>Newest {ago(newestMillis)}</span>
              <span>Oldest {ago(oldestMillis)}</span>
            </>
          )}
          {done > 0 && (
            <span class="good">
              {done === count ? 'The work is already done' : `${number(done)} already done`}
            </span>
          )}
        </p>
        <Messages group={group} queue={queue} />
      </div>
    </section>
  );
}

/** A group's messages and its buttons. */
function Messages({ group, queue }: GroupProps) {
  const show = useShow();
  const { id, count, reason, waiting } = group;
  const { readOnly } = queue;
  const [isOpen, setOpen] = useState(false);
  const [chosen, setChosen] = useState<ReadonlySet<string>>(new Set());
  // A single message is asked about when it is redriven.
  const hasTable = waiting > 0 && count > 1 && !readOnly;
  const act = (action: Action, choice: Choice) => () => show({ type: 'action', action, choice, reason });
  const isSome = chosen.size > 0 && !hasTable;
  const choice: Choice = isSome ? { messages: [...chosen] } : { group: id };
  const which = isSome ? ` ${number(chosen.size)} selected` : count === 1 ? '' : ` all ${number(count)}`;
  const deleteAndExport = (
    <>
      {!readOnly && (
        <button type="button" class="quiet danger" onClick={act('drop', choice)}>
          Delete{which}…
        </button>
      )}
      <ExportButton choice={choice} queue={queue.name} />
    </>
  );
  if (hasTable) return <StepTable group={group}>{deleteAndExport}</StepTable>;
  return (
    <>
      <p class="buttons">
        {!readOnly && (
          <button type="button" onClick={act('redrive', choice)}>
            Redrive{which}…
          </button>
        )}
        {!readOnly && !isSome && count > 1 && (
          <button type="button" class="quiet" onClick={act('redrive', { group: id, one: true })}>
            Try one first…
          </button>
        )}
        {deleteAndExport}
      </p>
      <details onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
        <summary>{count === 1 ? 'Show the message' : `Show the ${number(count)} messages`}</summary>
        {isOpen && <Lines group={group} chosen={readOnly ? undefined : chosen} choose={setChosen} />}
      </details>
    </>
  );
}

interface LinesProps {
  readonly group: Group;
  /** Undefined where nothing can be chosen. */
  readonly chosen: ReadonlySet<string> | undefined;
  readonly choose: Dispatch<StateUpdater<ReadonlySet<string>>>;
}

const linesAtOnce = 50;

function Lines({ group, chosen, choose }: LinesProps) {
  const show = useShow();
  const { lines, footer } = useLines(group, linesAtOnce);
  // Messages may come all the time. What was chosen stays chosen, unless it is gone.
  useEffect(() => {
    if (lines !== undefined)
      choose((before) => new Set(lines.map(({ id }) => id).filter((id) => before.has(id))));
  }, [lines]);
  const toggle = (message: string) => {
    const next = new Set(chosen);
    if (!next.delete(message)) next.add(message);
    choose(next);
  };
  return (
    <>
      <ul class="lines">
        {lines?.map((line) => (
          <li key={line.id}>
            {chosen !== undefined && (
              <input
                type="checkbox"
                aria-label={`Select ${line.key ?? `message ${line.id}`}`}
                checked={chosen.has(line.id)}
                onChange={() => toggle(line.id)}
              />
            )}
            <button type="button" class="line" onClick={() => show({ type: 'message', id: line.id })}>
              <span>
                {line.key !== undefined && <strong>{line.key}</strong>} {line.error ?? line.id}
              </span>
              <small>
                {moment(line.arrivedMillis)}
                {line.attempts !== undefined && `, ${counted(line.attempts, 'attempt')}`}
                {line.claim.startsWith('completed') && <span class="good">, work done</span>}
              </small>
            </button>
          </li>
        ))}
      </ul>
      {footer}
    </>
  );
}
