import { millisUntilFree } from '../lib/core/lease.ts';
import { isReconcilable, readSteps, type StepRecord } from '../lib/core/steps.ts';
import type { ClaimRow } from '../lib/core/words.ts';
import { toError } from '../lib/foreign-errors/thrown.ts';
import type { SqsBatchResponse, SqsEvent } from '../lib/message/record.ts';
import type { ClaimStore } from '../lib/store/port.ts';
import { itemToRow } from '../lib/store/row.ts';
import { crashAfter } from './crash-after.ts';
import { type CrashPoint, watchPoints } from './crash-points.ts';
import { lambdaContext, received } from './events-for-tests.ts';
import { handClock } from './hand-clock.ts';
import { type MemoryClaims, type MemoryClaimsOptions, memoryClaims } from './memory-claims.ts';

/** Options of {@link crashAtEveryPoint}: those of `memoryClaims`, without the clock. */
export type CrashOptions = Omit<MemoryClaimsOptions, 'clock'>;

/** What is left when the deliveries of a round have ended. */
export interface Delivered {
  /** The reason of each claim that is parked, such as `step-unknown`. */
  readonly parked: readonly string[];
  /** What the last invocation returned. */
  readonly answer: unknown;
}

/** Any event and context type: a handler states its own. */
type MakeHandler = (claims: ClaimStore) => (event: never, context: never) => unknown;

/** One round of {@link crashAtEveryPoint}. */
export interface CrashRound {
  /** Where the worker dies in this round. `none` in the first round, which finds the points. */
  readonly point: CrashPoint | 'none';
  /** The tables and queues of this round. They start empty. */
  readonly claims: MemoryClaims;
  /**
   * Delivers the event to a worker that dies at `point`, then to a new worker. Messages that fail are delivered again
   * until they are done or parked, and a request while a step waits for `reconcile`. The clock moves on, so that
   * `reconcileAfterSeconds` takes no real time. Call it once in each round.
   *
   * @param makeHandler makes the Lambda handler of one worker, with the option `claims`
   * @param event from `sqsEvent` or `httpEvent`
   * @throws what a request's handler throws, and an Error when messages are left after 15 receives
   */
  deliver(makeHandler: MakeHandler, event: object): Promise<Delivered>;
}

/**
 * Runs a test once without a crash, and then once for each {@link CrashPoint} that the handler passed. Make your fakes
 * inside `round`, so that each round starts afresh. Returns the points that were tried.
 *
 * A crash cannot stop a call that runs beside its point. With several messages, or steps side by side, let your fakes take
 * effect before their first timer. Otherwise a call of the dead worker can land after the next worker's `reconcile`.
 *
 * @throws Error that names the point, with what `round` threw as its cause
 * @example
 * ```ts
 * await crashAtEveryPoint(async ({ deliver }) => {
 *   let bookings = 0;
 *   const makeHandler = (claims: ClaimStore) =>
 *     consumeOnce({ scope: 'test', claims }, (_, attempt) => attempt.step('courier', () => ++bookings, { atMostOnce: true }));
 *   await deliver(makeHandler, sqsEvent([{ body: { orderId: 'A-17' } }]));
 *   if (bookings > 1) throw new Error('booked twice');
 * });
 * ```
 */
export async function crashAtEveryPoint(
  round: (round: CrashRound) => unknown,
  options: CrashOptions = {},
): Promise<readonly CrashPoint[]> {
  const points = new Set<CrashPoint>();

  async function play(point: CrashRound['point']): Promise<void> {
    const clock = handClock();
    const claims = memoryClaims({ ...options, clock });
    const rows = () => claims.items().map(itemToRow);
    const wait = (): void => clock.passSeconds(millisUntilRetry(rows(), clock()) / 1_000 + 1);
    const watched = watchPoints(claims, (reached) => {
      for (const one of reached) points.add(one);
      return undefined;
    });

    async function deliver(makeHandler: MakeHandler, event: object): Promise<Delivered> {
      const sendTo = sender(event, wait, () => unreconciledSteps(rows()).length > 0);
      if (point !== 'none') {
        const doomed = crashAfter(point, claims);
        await doomed.run(() => sendTo(makeHandler(doomed.claims)));
      }
      const answer = await sendTo(makeHandler(point === 'none' ? watched : claims));
      return {
        answer,
        parked: rows().flatMap(({ status, reason = status }) => (status === 'parked' ? [reason] : [])),
      };
    }

    try {
      await round({ point, claims, deliver });
    } catch (cause) {
      const when = point === 'none' ? 'without a crash' : `after a crash at '${point}'`;
      throw new Error(`${when}: ${toError(cause).message}`, { cause });
    }
  }

  await play('none');
  if (points.size === 0) {
    throw new Error(
      'nothing was claimed, so nothing can crash; await deliver(makeHandler, event), and give your handler the claims that makeHandler gets',
    );
  }
  for (const point of points) await play(point);
  return [...points];
}

function unreconciledSteps(rows: readonly ClaimRow[]): readonly StepRecord[] {
  return rows
    .filter(({ status }) => status !== 'parked')
    .flatMap(readSteps)
    .filter(isReconcilable);
}

/** Until every lease has ended. Only the handler knows its `reconcileAfterSeconds`, so the wait for that grows. */
function millisUntilRetry(rows: readonly ClaimRow[], nowMillis: number): number {
  const leases = rows.map(({ leaseEndsAt = 0 }) => millisUntilFree(leaseEndsAt, nowMillis));
  const lookups = unreconciledSteps(rows).map(({ unknownSince }) =>
    unknownSince === undefined ? 0 : 60_000 + 9 * (nowMillis - unknownSince),
  );
  return Math.max(0, ...leases, ...lookups);
}

/** The `maxReceiveCount` of `memorySqs()`. */
const mostReceives = 15;

/** Plays the queue, or the sender of a request. It remembers what is left when a worker dies. */
function sender(
  event: object,
  wait: () => void,
  isReconciling: () => boolean,
): (handler: ReturnType<MakeHandler>) => Promise<unknown> {
  let left = (event as Partial<SqsEvent>).Records;
  let receives = 0;
  return async (handler) => {
    const invoke = async (given: object): Promise<unknown> => {
      wait();
      receives += 1;
      return handler(structuredClone(given) as never, lambdaContext() as never);
    };
    while (left === undefined) {
      const answer = invoke(event);
      await answer.catch(() => {});
      if (!isReconciling() || receives >= mostReceives) return answer;
    }
    let cause: unknown;
    while (receives < mostReceives) {
      try {
        const answer = await invoke({ Records: left.map((record) => received(record, receives)) });
        const failed = (answer as Partial<SqsBatchResponse> | undefined)?.batchItemFailures ?? [];
        left = left.filter(({ messageId }) =>
          failed.some(({ itemIdentifier }) => itemIdentifier === messageId),
        );
        if (left.length === 0) return answer;
      } catch (error) {
        // Lambda brings the whole event back.
        cause = error;
      }
    }
    throw new Error(`messages are neither done nor parked after ${mostReceives} receives`, { cause });
  };
}
