import type { SQSClient } from '@aws-sdk/client-sqs';
import { type DeadLetter, readDeadLetter, systemAttributes } from './dead-letter.ts';
import { startHolds } from './holds.ts';
import { countsOf, type DeadLetterQueue, endOfThisSecond } from './queue.ts';
import { receiving, receivingMany } from './receive.ts';
import { mostHeld, totalOf, type Unread, unreadOf } from './unread.ts';

/**
 * One pass over the messages that lie in a dead-letter queue when it begins. SQS gives no snapshot, but it says
 * when each message was sent. A redriven message that fails again was sent after the pass began, so it is not
 * taken a second time. SQS does not say when it moved a message here itself: such a message is taken if it was
 * first sent before the pass began.
 *
 * Received messages are held, invisible to others, so that they do not come up twice. What was not removed is
 * given back at the end. When the process is killed, its messages become visible by themselves.
 */
export interface Pass {
  /**
   * Messages not seen in this pass before; none when the queue has no more from before it began.
   *
   * @param mostReceives - how many receives to take at once, if they have been answered. One by default.
   */
  next(mostReceives?: number): Promise<readonly DeadLetter[]>;
  /** What was received too, but has come since the pass began. */
  readonly cameSince: readonly DeadLetter[];
  /** Takes a message off the queue for good. */
  remove(letter: Pick<DeadLetter, 'messageId'>): Promise<void>;
  /** What was not read. Ask when you have finished reading: the first answer stays. */
  unread(): Promise<Unread>;
  /** Gives back what is held, visible at once. Answers how many messages the queue may have that were not seen. */
  end(): Promise<number>;
}

export interface PassOptions {
  /** The first visibility timeout of a received message. It is renewed while the pass lasts. */
  readonly holdSeconds: number;
  /**
   * Receives under way at a time, at most; a queue of a few messages needs one. What they bring is held until its turn.
   * @default 1
   */
  readonly receivers?: number;
  /** Nothing that is received is sent again, so it need not pass the SDK's checks of each body. */
  readonly isLook?: boolean;
  /**
   * How long to wait for messages that others hold, such as an earlier run that was killed.
   * @default 0
   */
  readonly patienceMillis?: number;
  /** Ends the pass: nothing more is received. */
  readonly signal?: AbortSignal;
}

/** A long poll asks all of SQS's servers; a short one may miss messages. */
const waitSeconds = 1;
/** One more receiver starts for so many messages seen. SQS's count may still say that the queue is empty. */
const shareOfReceiver = 30;
/** Receives in a row without a message, or without a new one, after which a pass is over. */
const mostEmptyReceives = 2;
const mostStaleReceives = 50;

/** Of bodies that wait for their turn. One receive can bring ten megabytes. */
const mostCharacters = 8_000_000;

/** How many receives like this one may be in memory at a time. */
export function receivesThatFit(letters: readonly DeadLetter[]): number {
  const characters = letters.reduce((sum, { body }) => sum + body.length, 0);
  return Math.max(1, Math.floor(mostCharacters / characters));
}

export async function startPass(sqs: SQSClient, queue: DeadLetterQueue, options: PassOptions): Promise<Pass> {
  const { holdSeconds, patienceMillis = 0, signal } = options;
  let { receivers = 1 } = options;
  const [beganAtMillis, countsBefore] = await Promise.all([
    endOfThisSecond(sqs, queue.url),
    countsOf(sqs, queue.url),
  ]);
  const holds = startHolds(sqs, queue.url, holdSeconds);
  const { held } = holds;
  const removed = new Set<string>();
  const cameSince: DeadLetter[] = [];
  const underWay = new Set<Promise<void>>();
  /** Received, and not yet taken by `next`. */
  const waiting: (readonly DeadLetter[])[] = [];
  let seen = 0;
  let emptyInARow = 0;
  let staleInARow = 0;
  let finalUnread: Promise<Unread> | undefined;

  const isLargeLook = options.isLook && countsBefore.visible > 100;
  const receiveTen = (isLargeLook ? receivingMany : receiving)(sqs, {
    QueueUrl: queue.url,
    MaxNumberOfMessages: 10,
    VisibilityTimeout: holdSeconds,
    WaitTimeSeconds: waitSeconds,
    MessageSystemAttributeNames: [...systemAttributes],
    // An old SDK drops the newer parameter.
    AttributeNames: ['All'],
    MessageAttributeNames: ['All'],
  });

  async function receive(): Promise<void> {
    const removedBefore = removed.size;
    const letters = (await receiveTen()).map((message) => readDeadLetter(message, Date.now()));
    receivers = Math.min(receivers, receivesThatFit(letters));
    const fresh: DeadLetter[] = [];
    for (const letter of letters) {
      const isKnown = held.has(letter.messageId) || removed.has(letter.messageId);
      if (!isKnown) (letter.arrivedAtMillis < beganAtMillis ? fresh : cameSince).push(letter);
      holds.add(letter);
    }
    if (fresh.length > 0) {
      waiting.push(fresh);
      seen += fresh.length;
      emptyInARow = 0;
      staleInARow = 0;
    } else if (letters.length > 0) staleInARow += 1;
    else if (removed.size === removedBefore) emptyInARow += 1;
  }

  function startReceives(): void {
    const wanted = emptyInARow > 0 ? 1 : Math.min(receivers, 1 + Math.floor(seen / shareOfReceiver));
    while (underWay.size + waiting.length < wanted) {
      const one = receive();
      underWay.add(one);
      const done = () => underWay.delete(one);
      one.then(done, done);
    }
  }

  async function evidence() {
    const countsNow = await countsOf(sqs, queue.url);
    return { fifo: queue.fifo, countsBefore, countsNow, seen, held, isDrained: emptyInARow > 0 };
  }

  async function mayHaveMore(waitedSince: number): Promise<boolean> {
    // Each redriven message may come back, and SQS may hand those out first.
    if (held.size >= mostHeld || staleInARow >= mostStaleReceives + removed.size / 10) return false;
    if (emptyInARow === 0) return true;
    if (emptyInARow < mostEmptyReceives && seen !== totalOf(countsBefore)) return true;
    if (performance.now() - waitedSince >= patienceMillis) return false;
    const now = await evidence();
    return now.countsNow.inFlight > held.size && unreadOf(now).unseen > 0;
  }

  function unread(): Promise<Unread> {
    finalUnread ??= Promise.allSettled(underWay).then(async () => {
      const result = unreadOf(await evidence());
      return { ...result, unseen: result.unseen + waiting.flat().length };
    });
    return finalUnread;
  }

  return {
    cameSince,
    async next(mostReceives = 1) {
      const waitedSince = performance.now();
      while (!signal?.aborted) {
        if (await mayHaveMore(waitedSince)) startReceives();
        if (waiting.length === 0) {
          if (underWay.size === 0) break;
          await Promise.race(underWay);
        }
        if (waiting.length > 0) return waiting.splice(0, mostReceives).flat();
      }
      return [];
    },
    async remove({ messageId }) {
      await holds.remove(messageId);
      removed.add(messageId);
      // A deletion may unblock a FIFO group, so earlier empty receives prove nothing.
      emptyInARow = 0;
    },
    unread,
    async end() {
      try {
        return (await unread()).unseen;
      } finally {
        await holds.giveBack();
      }
    },
  };
}
