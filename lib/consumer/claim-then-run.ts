import { claimArrival, type Verdict } from '../claim/claim.ts';
import { isNamed, toError } from '../foreign-errors/thrown.ts';
import {
  type Claimed,
  type Delivery,
  type Ending,
  type Invocation,
  type ReadDelivery,
  returned,
} from '../invocation/delivery.ts';
import { tell } from '../invocation/invocation.ts';
import type { Phase } from '../invocation/pace.ts';
import { receivesLeft } from '../settle/dead-letter.ts';
import { giveBackUnstarted, unstarted } from '../settle/give-back.ts';
import { answerVerdict } from '../settle/verdict.ts';
import { returnedAsFailed } from '../settle/visibility.ts';
import { waitForLease } from './wait-for-lease.ts';
import { enterAlone, mayRunAlone, millisUntilTurn } from './waiting-line.ts';

/** Whether the invocation may start anything new: it has time left, and no error has made it fail. */
export function mayStart({ fatal, deadline }: Invocation): boolean {
  return fatal === undefined && deadline.hasRoom();
}

/** Whether the message can be expected to finish, judged by the messages before it in this invocation. */
export function hasTimeFor(delivery: Delivery, phase: Phase): boolean | Promise<boolean> {
  return delivery.invocation.pace.fits(phase) || startsDespiteRisk(delivery, phase);
}

/** Returning a message uses a receive. When receives run out, SQS moves it to the dead-letter queue untried. */
async function startsDespiteRisk(delivery: Delivery, phase: Phase): Promise<boolean> {
  const { pace } = delivery.invocation;
  const left = await receivesLeft(delivery);
  return left <= 0 || (pace.needsMoreReceivesThan(left) && pace.fits(phase, { headroom: 0 }));
}

/** Runs and settles a message whose claim is won. */
export type Run = (claimed: Claimed<ReadDelivery>) => Promise<Ending>;

/** What earlier tries to claim a message have shown. */
interface Tried {
  /** Its last attempt may have crashed the worker. */
  readonly isSuspect?: true;
  readonly hasWaitedForLease?: true;
}

/**
 * Claims a message and runs it. If its row shows that the last attempt may have crashed the worker, it waits until it
 * is alone in the process and claims then. If another attempt's lease is about to end, it may wait for that.
 */
export async function claimThenRun(delivery: ReadDelivery, run: Run, tried: Tried = {}): Promise<Ending> {
  const { invocation } = delivery;
  const isAlone = tried.isSuspect && (await mayRunAlone(invocation));
  const leave = await (isAlone ? enterAlone(delivery) : invocation.gate.enter('beside', invocation));
  if (leave === undefined) return unstarted(delivery, millisUntilTurn(delivery));
  let refusal: Extract<Verdict, { status: 'only-alone' | 'in-flight' }>;
  try {
    if (!(await hasTimeFor(delivery, 'run')) || !invocation.deadline.hasRoom()) return unstarted(delivery);
    const { verdict, ...lease } = await claimArrival(delivery, tried.isSuspect ? 'run-alone' : 'run');
    if (verdict.status === 'claimed') {
      const claimed = { ...delivery, ...lease, claim: verdict.claim };
      // A slow table may have used the time.
      const stillFits = await hasTimeFor(delivery, 'run');
      return await (stillFits ? run(claimed) : giveBackUnstarted(claimed));
    }
    if (verdict.status !== 'only-alone' && verdict.status !== 'in-flight')
      return await answerVerdict(delivery, verdict);
    refusal = verdict;
  } finally {
    leave();
  }
  if (refusal.status === 'only-alone') return claimThenRun(delivery, run, { ...tried, isSuspect: true });
  if (!tried.hasWaitedForLease && (await waitForLease(delivery, refusal.row)))
    return claimThenRun(delivery, run, { hasWaitedForLease: true });
  return answerVerdict(delivery, refusal);
}

/**
 * Runs `path`, which needs the claim table. If the table is unavailable, the message returns to the queue. Any other
 * error, such as a missing permission, fails the invocation.
 */
export async function catchStoreErrors<Found>(delivery: Delivery, path: () => Promise<Found>) {
  const { invocation } = delivery;
  if (!mayStart(invocation)) return unstarted(delivery);
  try {
    return await path();
  } catch (thrown) {
    const error = toError(thrown);
    tell(delivery, 'store-unavailable', { error });
    if (isNamed(error, 'StoreUnavailableError')) return returnedAsFailed(delivery);
    invocation.fatal ??= error;
    return returned(undefined);
  }
}
