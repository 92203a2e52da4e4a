import type { SQSClient } from '@aws-sdk/client-sqs';
import { type ClaimName, type ClaimNow, claimNameOf, type ReadClaim, readOrUnknown } from './claims.ts';
import { type DeadLetter, isSelected, type Selection } from './dead-letter.ts';
import { type Pass, receivesThatFit, startPass } from './pass.ts';
import type { DeadLetterQueue } from './queue.ts';

export interface LookOptions {
  readonly sqs: SQSClient;
  readonly queue: DeadLetterQueue;
  /** Without it nothing is known of claims. */
  readonly readClaim?: ReadClaim | undefined;
  readonly selection: Selection;
  readonly scope?: string | undefined;
  /** At most so many messages. */
  readonly limit: number;
  readonly signal?: AbortSignal;
}

/** A dead letter and its claim as it is now. */
export interface Seen {
  readonly letter: DeadLetter;
  readonly name: ClaimName;
  readonly claim: ClaimNow;
}

/** What a look found. It is held until `pass` ends. */
export interface Look<Kept = Seen> {
  readonly found: readonly Kept[];
  readonly pass: Pass;
}

/** SQS answers a receive in a few milliseconds, with ten messages at most: ten thousand need several at a time. */
const receivers = 16;

/** Receives whose claims are still being read. */
const mostAhead = 30;

/** Looks through a dead-letter queue and takes nothing away. */
export async function look(options: LookOptions): Promise<Look>;
/** The same, keeping of each message only what `keep` makes of it: bodies may have a megabyte each. */
export async function look<Kept>(
  options: LookOptions,
  keep: (seen: Seen) => Kept | Promise<Kept>,
): Promise<Look<Kept>>;
export async function look(
  options: LookOptions,
  keep: (seen: Seen) => unknown = (seen) => seen,
): Promise<Look<unknown>> {
  const { sqs, queue, selection, limit, signal } = options;
  const pass = await startPass(sqs, queue, {
    holdSeconds: 30,
    receivers,
    isLook: true,
    ...(signal !== undefined ? { signal } : {}),
  });
  const kept: Promise<readonly unknown[]>[] = [];
  try {
    for (let left = limit; left > 0; ) {
      const letters = await pass.next();
      if (letters.length === 0) break;
      const selected = letters.filter((letter) => isSelected(letter, selection)).slice(0, left);
      left -= selected.length;
      const batch = Promise.all(selected.map(seenOf(options))).then((seen) => Promise.all(seen.map(keep)));
      batch.catch(() => {
        // It is thrown where the batch is awaited.
        left = 0;
      });
      kept.push(batch);
      // Claims are read while messages are received, but not so late that bodies pile up meanwhile.
      await kept.at(-Math.min(mostAhead, receivesThatFit(selected)));
    }
    return { found: (await Promise.all(kept)).flat(), pass };
  } catch (error) {
    await Promise.allSettled(kept);
    await pass.end().catch(() => {
      // The first error says what is wrong; the messages come back by themselves.
    });
    throw error;
  }
}

function seenOf({ readClaim, scope }: LookOptions): (letter: DeadLetter) => Promise<Seen> {
  return async (letter) => {
    const name = claimNameOf(letter, scope);
    return { letter, name, claim: readClaim ? await readOrUnknown(readClaim, name) : { status: 'unknown' } };
  };
}
