import { useEffect, useState } from 'preact/hooks';
import type { Group, Line } from '../told.ts';
import { ask } from './ask.ts';
import { Trouble } from './dialog.tsx';
import { number } from './words.ts';

/** The newest messages of a group, kept up to date, and what stands below them: the button for more, or an error. */
export function useLines({ id, count, newestMillis, waiting }: Group, atOnce: number) {
  const [lines, setLines] = useState<readonly Line[]>();
  const [most, setMost] = useState(atOnce);
  const [error, setError] = useState<string>();
  useEffect(() => {
    ask('lines', { group: id, count: most }).then(
      (answer) => setLines(answer.lines),
      (thrown: Error) => setError(thrown.message),
    );
  }, [id, count, newestMillis, waiting, most]);
  const footer = (
    <>
      <Trouble text={error} />
      {most < count && (
        <p class="buttons">
          <button type="button" class="quiet" onClick={() => setMost(most + atOnce)}>
            Show more
          </button>
          <span class="facts">
            {number(most)} of {number(count)} are shown
          </span>
        </p>
      )}
    </>
  );
  return { lines, footer };
}
