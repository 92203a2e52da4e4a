import { useState } from 'preact/hooks';
import type { Preview, Start, Told } from '../told.ts';
import { ask } from './ask.ts';
import { Dialog, focus, type Shown, Trouble, useAnswer, useShow } from './dialog.tsx';
import { useStepAnswers } from './step-answers.tsx';
import { counted, number } from './words.ts';

type ActionShown = Extract<Shown, { type: 'action' }>;

const verbs = { redrive: 'Redrive', drop: 'Delete', correct: 'Correct' } as const;

/** Says what an action will do, and starts it. */
export function ActionDialog({
  shown,
  queue,
}: {
  readonly shown: ActionShown;
  readonly queue: Told['queue'];
}) {
  const { action, choice, reason } = shown;
  const { answer: preview, error } = useAnswer(() => ask('preview', { action, ...choice }));
  const title =
    preview === undefined
      ? `${verbs[action]}…`
      : action === 'correct'
        ? 'Correct the body and send the message back'
        : `${verbs[action]} ${counted(preview.count, 'message')}?`;
  return (
    <Dialog title={title}>
      <Trouble text={error} />
      {preview?.subject !== undefined && <h3>{preview.subject}</h3>}
      {preview === undefined && error === undefined && <p>Checking what will happen…</p>}
      {preview !== undefined && queue.fifo && preview.targets.length > 0 && (
        <p class="notice bad">
          This is a FIFO queue. A redriven message comes after the newer messages of its group, so check that
          it cannot undo their work.
        </p>
      )}
      {preview !== undefined && action === 'redrive' && <Redrive preview={preview} reason={reason} />}
      {preview !== undefined && action === 'drop' && <Drop preview={preview} queue={queue.name} />}
      {preview !== undefined && action === 'correct' && (
        <Correct preview={preview} id={choice.messages?.[0] ?? ''} />
      )}
    </Dialog>
  );
}

/** Starts what was previewed, and makes way for its progress. */
function useStart(preview: Preview) {
  const show = useShow();
  const [error, setError] = useState<string>();
  const start = async (event: Event, more: Omit<Start, 'preview'>) => {
    event.preventDefault();
    try {
      await ask('start', { preview: preview.id, ...more });
      show(undefined);
    } catch (thrown) {
      setError((thrown as Error).message);
    }
  };
  return { start, error };
}

function Redrive({ preview, reason }: { readonly preview: Preview; readonly reason: string }) {
  const { start, error } = useStart(preview);
  const { fields, answers, isAnswered } = useStepAnswers(preview.questions);
  const [rate, setRate] = useState('');
  const [newEffects, setNewEffects] = useState(false);
  const goes = preview.targets.reduce((sum, { count }) => sum + count, 0);
  return (
    <form
      onSubmit={(event) =>
        start(event, { newEffects, answers, ...(rate === '' ? {} : { ratePerSecond: Number(rate) }) })
      }
    >
      <ul>
        {preview.targets.map(({ why, count }) => (
          <li key={why}>
            {counted(count, 'message goes', 'messages go')} back to <strong>{why}</strong> and{' '}
            {count === 1 ? 'runs' : 'run'} again.
          </li>
        ))}
        {preview.done > 0 && (
          <li>{counted(preview.done, 'message is', 'messages are')} deleted: the work is already done.</li>
        )}
        {preview.refused.map(({ why, count }) => (
          <li key={why}>
            {counted(count, 'message stays', 'messages stay')} here: {why}
          </li>
        ))}
        {preview.notes.map((note) => (
          <li key={note}>{note}</li>
        ))}
      </ul>
      {fields}
      {goes > 10 && (
        <label>
          At most{' '}
          <input
            type="number"
            min="1"
            max="1000"
            size={6}
            value={rate}
            placeholder="any"
            onInput={({ currentTarget }) => setRate(currentTarget.value)}
          />{' '}
          messages a second
        </label>
      )}
      {reason === 'effect-key-expired' && (
        <label>
          <input
            type="checkbox"
            checked={newEffects}
            onChange={({ currentTarget }) => setNewEffects(currentTarget.checked)}
          />{' '}
          Use new effect keys. Your provider then repeats the work, so check first that it was not done.
        </label>
      )}
      <p class="facts">
        Keep this page open until it has finished. If you close it, the rest stays in the queue.
      </p>
      <Trouble text={error} />
      <p class="buttons">
        <button type="submit" disabled={goes + preview.done === 0 || !isAnswered}>
          Redrive
        </button>
      </p>
    </form>
  );
}

function Drop({ preview, queue }: { readonly preview: Preview; readonly queue: string }) {
  const { start, error } = useStart(preview);
  const [confirmation, setConfirmation] = useState('');
  const lost = preview.count - preview.done;
  return (
    <form onSubmit={(event) => start(event, { confirmation })}>
      <p>
        {lost === 0
          ? 'Their work is already done, so nothing is lost.'
          : `${preview.done > 0 ? `For ${number(preview.done)} the work is already done. For the other ${number(lost)}` : lost === 1 ? 'The message is gone for good, and' : 'They are gone for good, and'} the work will not be done. This cannot be undone.`}
      </p>
      <label>
        Type <strong>{queue}</strong> to confirm
        <input
          ref={focus}
          type="text"
          autocomplete="off"
          spellcheck={false}
          value={confirmation}
          onInput={({ currentTarget }) => setConfirmation(currentTarget.value)}
        />
      </label>
      <Trouble text={error} />
      <p class="buttons">
        <button type="submit" class="danger" disabled={confirmation !== queue}>
          Delete {counted(preview.count, 'message')}
        </button>
      </p>
    </form>
  );
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

function Correct({ preview, id }: { readonly preview: Preview; readonly id: string }) {
  const { start, error } = useStart(preview);
  const { answer, error: unread } = useAnswer(() => ask('body', { id }));
  const { fields, answers, isAnswered } = useStepAnswers(preview.questions);
  const [edited, setEdited] = useState<string>();
  const [refused] = preview.refused;
  if (refused !== undefined) return <p>This message cannot be corrected: {refused.why}.</p>;
  if (answer === undefined)
    return unread === undefined ? <p>Reading the body…</p> : <Trouble text={unread} />;
  const body = edited ?? answer.body;
  return (
    <form onSubmit={(event) => start(event, { body, answers })}>
      <label>
        Body
        <textarea
          ref={focus}
          rows={Math.min(16, Math.max(5, body.split('\n').length + 1))}
          spellcheck={false}
          value={body}
          onInput={({ currentTarget }) => setEdited(currentTarget.value)}
        />
      </label>
      {!isJson(body) && <p class="notice">This is not valid JSON.</p>}
      <p>
        The message goes back to <strong>{preview.targets[0]?.why}</strong> under its own claim and key, and
        runs as a first attempt. The old one is deleted here.
      </p>
      {preview.notes.map((note) => (
        <p key={note} class="notice">
          {note}
        </p>
      ))}
      {fields}
      <Trouble text={error} />
      <p class="buttons">
        <button type="submit" disabled={edited === undefined || edited === answer.body || !isAnswered}>
          Send the corrected message
        </button>
      </p>
    </form>
  );
}
