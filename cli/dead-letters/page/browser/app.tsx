import { useEffect, useRef, useState } from 'preact/hooks';
import type { Told } from '../told.ts';
import { ActionDialog } from './action.tsx';
import { order } from './ask.ts';
import { Chart } from './chart.tsx';
import { Claims } from './claims.tsx';
import { ShowContext, type Shown } from './dialog.tsx';
import { GroupCard } from './group.tsx';
import { MessageDialog } from './message.tsx';
import { ago, counted, number } from './words.ts';
import { WorkPanel } from './work.tsx';

export function App() {
  const { told, isConnected } = useTold();
  const { shown, show } = useShown();
  if (told === undefined) return <p class="wait">Connecting…</p>;
  const { queue, groups, groupCount, histogram, work } = told;
  return (
    <ShowContext.Provider value={show}>
      <main>
        {!isConnected && (
          <p class="notice bad" role="alert">
            sqs-once has stopped. What you see is the last state. Start the command again in the terminal.
          </p>
        )}
        <header>
          <p class="kind">
            Dead-letter queue{queue.fifo ? ', FIFO' : ''}
            {queue.account !== undefined && <span class="tag">Account {queue.account}</span>}
            {queue.region !== undefined && <span class="tag">Region {queue.region}</span>}
            {queue.readOnly && <span class="tag">read-only</span>}
          </p>
          <h1>{queue.name}</h1>
          <Summary told={told} />
        </header>
        {work !== undefined && <WorkPanel work={work} />}
        {groups.length > 0 && <Chart histogram={histogram} />}
        {queue.table === undefined && groups.length > 0 && (
          <p class="notice">
            Without a claim table nobody can tell which work was done meanwhile. Set SQS_ONCE_TABLE and start
            the command again.
          </p>
        )}
        {groups.map((group) => (
          <GroupCard key={group.id} group={group} queue={queue} />
        ))}
        {groupCount > groups.length && (
          <p class="notice">{number(groupCount - groups.length)} smaller groups are not shown yet.</p>
        )}
        <Claims queue={queue} />
      </main>
      {shown?.type === 'message' && <MessageDialog key={shown.id} id={shown.id} queue={queue} />}
      {shown?.type === 'action' && <ActionDialog shown={shown} queue={queue} />}
    </ShowContext.Provider>
  );
}

/** What the server tells, and whether it still does. */
function useTold(): { readonly told: Told | undefined; readonly isConnected: boolean } {
  const [told, setTold] = useState<Told>();
  const [isConnected, setConnected] = useState(true);
  useEffect(() => {
    const events = new EventSource('/events');
    events.onmessage = ({ data }) => {
      setTold(JSON.parse(data));
      setConnected(true);
    };
    events.onerror = () => setConnected(false);
    return () => events.close();
  }, []);
  return { told, isConnected };
}

/** What lies over the page. Afterwards the focus is where it was, if that is still there. */
function useShown() {
  const [shown, setShown] = useState<Shown>();
  const opener = useRef<Element | null>(null);
  const show = (next: Shown | undefined) => {
    if (next !== undefined && shown === undefined) opener.current = document.activeElement;
    setShown(next);
  };
  useEffect(() => {
    if (shown === undefined && opener.current instanceof HTMLElement) opener.current.focus();
  }, [shown]);
  return { shown, show };
}

function Summary({ told: { queue, look, count, groupCount, histogram } }: { readonly told: Told }) {
  const isFirst = look.status === 'looking' && look.isFirst;
  const isReading = isFirst && count < look.total;
  const emptyText =
    look.unseen > 0 ? 'No message could be read.' : 'No dead letters. There is nothing to do.';
  const text = isReading
    ? `Reading ${counted(look.total, 'message')}…`
    : count > 0
      ? `${counted(count, 'message')} in ${counted(groupCount, 'group')}. The first came ${ago(histogram.oldestMillis)}.`
      : look.status === 'done' && emptyText;
  return (
    <div class="summary">
      <p role="status">{text}</p>
      {isReading ? (
        <progress max={look.total} value={count} aria-label="Messages read" />
      ) : (
        <button
          type="button"
          class="quiet"
          onClick={() => order('look')}
          disabled={look.status === 'looking'}
        >
          Refresh
        </button>
      )}
      {isFirst && !isReading && queue.table !== undefined && (
        <span class="facts">Checking which work is already done…</span>
      )}
      {look.status === 'failed' && (
        <p class="notice bad" role="alert">
          The queue cannot be read: {look.error}
        </p>
      )}
      {look.unseen > 0 && (
        <p class="notice">
          About {number(look.unseen)} more are not shown.{' '}
          {queue.fifo
            ? 'Of each FIFO group, SQS only shows the first messages. Redrive or delete them to see the next ones.'
            : 'The page reads 20,000 messages at most, and another command may hold some for a moment.'}
        </p>
      )}
    </div>
  );
}
