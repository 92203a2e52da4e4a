import type { UserCode } from '../api/attempt.ts';
import { endIsUnknown } from '../claim/decide.ts';
import { inTime } from '../core/clock.ts';
import { FencedOutError } from '../core/errors.ts';
import { type Handled, handled } from '../core/handled.ts';
import { isNamed } from '../foreign-errors/thrown.ts';
import { attemptOf, type Claimed } from '../invocation/delivery.ts';
import { callLimit, leaseMillisNow, tell } from '../invocation/invocation.ts';
import { type Lease, startHeartbeat } from './heartbeat.ts';
import type { OpenAttempt } from './open-attempt.ts';

/** Why user code under a claim did not start. */
type Unstarted =
  /** There is no time left to start; the claim is to be given back. */
  | { readonly status: 'no-room' }
  /** The table could not be asked whether the claim still is ours; it is to be given back. */
  | { readonly status: 'unsure'; readonly error: Error }
  /** The claim is lost to another attempt. */
  | { readonly status: 'lost' };

/** What came of user code under a claim, or why it did not start. */
export type ClaimedRun =
  | Handled
  | Unstarted
  /** The time is up and user code still runs. */
  | { readonly status: 'outlived'; readonly running: Promise<Handled> };

/**
 * Runs user code under a claim, tells it when its time or its claim is gone, and has `conclude` settle what
 * came of it. The lease is kept alive until that is done: a table that is slow to take the outcome does not
 * give the work to another attempt meanwhile.
 */
export async function runClaimed<Conclusion>(
  claimed: Claimed,
  attempt: OpenAttempt,
  userCode: UserCode,
  conclude: (run: ClaimedRun) => Promise<Conclusion>,
): Promise<Conclusion> {
  const { claim, invocation } = claimed;
  const isTakenOver = claim.previous !== undefined && endIsUnknown(claim.previous);
  tell(claimed, isTakenOver ? 'taken-over' : 'claimed', attemptOf(claim));
  const lease = await freshLease(claimed);
  if ('status' in lease) return conclude(lease);

  const { scope, store, leaseMillis } = invocation.settings;
  const stop = (why: string, cause?: unknown) => attempt.abort(new FencedOutError(why, { scope, cause }));
  let isLost = false;
  let isInUserCode = true;
  // A lease that does not reach to the end of the invocation needs one.
  const heartbeat =
    leaseMillis !== undefined || !invocation.deadline.known
      ? startHeartbeat(store, claim, lease, (why, cause) => {
          if (!isInUserCode) return;
          // After a lapse the table decides: an outcome lands if nobody has taken the claim.
          isLost = why === 'taken';
          stop(`the claim is ${why}`, cause);
        })
      : undefined;
  const cancelStop = invocation.whenToStop(() => stop("the invocation's time is running out"));
  tell(claimed, 'starting', attemptOf(claim));
  const running = handled(() => userCode(attempt.face)).then(attempt.finish);
  const run = await inTime(running, invocation.outOfTime, { status: 'outlived', running } as const);
  isInUserCode = false;
  cancelStop();
  try {
    return await conclude(isLost ? { status: 'lost' } : run);
  } finally {
    if (heartbeat !== undefined) await inTime(heartbeat.stop(), invocation.outOfTime, undefined);
  }
}

/**
 * A process may be frozen between its claim and user code, or while it renews, and one of its clocks with it.
 * As long as by either clock less than half of the lease is left, it is renewed before user code starts, and a
 * refusal means that user code does not start.
 */
async function freshLease(claimed: Claimed): Promise<Lease | Unstarted> {
  const { claim, invocation } = claimed;
  const { store } = invocation.settings;
  const { ambient } = store;
  let { leaseMillis, askedAtMonotonicMillis } = claimed;
  let leaseEndsAt = claim.row.leaseEndsAt ?? 0;
  for (;;) {
    // The claim, or a renewal, may have taken long: what could only be aborted does not start.
    if (!invocation.deadline.hasRoom()) return { status: 'no-room' };
    const leftByWall = leaseEndsAt - ambient.wallMillis();
    const leftByMonotonic = leaseMillis - (ambient.monotonicMillis() - askedAtMonotonicMillis);
    if (Math.min(leftByWall, leftByMonotonic) >= leaseMillis / 2) return { leaseMillis, leaseEndsAt };
    leaseMillis = leaseMillisNow(invocation);
    askedAtMonotonicMillis = ambient.monotonicMillis();
    leaseEndsAt = Math.ceil(ambient.wallMillis() + leaseMillis);
    try {
      const landing = await store.renew(claim, leaseEndsAt, callLimit(invocation, leaseMillis / 2));
      if (landing.status !== 'landed') return { status: 'lost' };
    } catch (error) {
      // A table that does not answer leaves the claim in doubt; what can never work throws.
      if (!isNamed(error, 'StoreUnavailableError')) throw error;
      return { status: 'unsure', error: error as Error };
    }
  }
}

/**
 * User code that ignored its signal keeps its claim: nobody else may run beside it before the lease is over.
 * It can no longer collect anything; should it return after all with nothing collected, `settle` records it,
 * so that the work is not done twice.
 */
export function leaveBehind(
  claimed: Claimed,
  attempt: OpenAttempt,
  running: Promise<Handled>,
  settle: (value: unknown) => Promise<unknown>,
): FencedOutError {
  const { scope } = claimed.invocation.settings;
  const error = new FencedOutError('the handler was still running when the time ran out', { scope });
  attempt.abort(error);
  const collected = attempt.transaction.freeze().length + attempt.followUps.freeze().length;
  if (collected === 0) {
    void running
      .then(async (late) => {
        if (late.status === 'returned') await settle(late.value);
      })
      .catch(() => {
        // The claim lapses and the next attempt sees that this one's end is unknown.
      });
  }
  return error;
}
