import type { UserCode } from '../api/attempt.ts';
import { followQueue } from '../claim/attempts.ts';
import { claimArrival, mostLooks, triedSinceMillis, wishOf } from '../claim/claim.ts';
import { claimRow } from '../claim/claim-row.ts';
import { decide, type Wish } from '../claim/decide.ts';
import { inTime } from '../core/clock.ts';
import { FencedOutError, StoreUnavailableError } from '../core/errors.ts';
import { handled } from '../core/handled.ts';
import { type ClaimRow, refOf } from '../core/words.ts';
import { isNamed, toError, wantedBackAfterSeconds } from '../foreign-errors/thrown.ts';
import { type OpenAttempt, openAttempt } from '../handle/open-attempt.ts';
import { acknowledged, type Ending, type ReadDelivery, returned } from '../invocation/delivery.ts';
import { callLimit, expiryOf, tell } from '../invocation/invocation.ts';
import { isLastDelivery, isLastRedelivery, oweFollowUps } from '../settle/dead-letter.ts';
import { failAttempt, settleAttempt } from '../settle/end.ts';
import { unstarted } from '../settle/give-back.ts';
import { parkReasonOf } from '../settle/park.ts';
import { persistOutcome, sendRecordedFollowUps } from '../settle/record.ts';
import { keepResultOf, outcomeOf } from '../settle/result.ts';
import { answerVerdict, parkUnrun } from '../settle/verdict.ts';
import { returnedAsFailed } from '../settle/visibility.ts';
import { isOutage, waitForOutage } from '../settle/wait-for-outage.ts';
import type { Settlement, TransactionWrite } from '../store/port.ts';
import { outcomeAttributes } from '../store/statements.ts';
import { claimThenRun, hasTimeFor } from './claim-then-run.ts';
import { runAttempt } from './run-attempt.ts';

/**
 * `claim: 'with-commit'`: user code first, then one transaction that writes the claim as completed together
 * with what user code collected.
 *
 *   A runs ──────────── commits: lands
 *      B runs ─────────────── commits: refused, B is a duplicate and none of its writes exist
 *
 * Nothing is claimed before, so only receives are counted. A claim is taken first after all
 *
 * - at the limit: a completed message must still be acknowledged, and one that kills its worker must be found;
 * - for a message older than its row, which has to vouch for it;
 * - for one that was brought back. The row remembers which effect keys are in use, whoever asked for new ones: under
 *   others a provider would do again what it has done.
 */
export async function commitMessage(delivery: ReadDelivery, userCode: UserCode): Promise<Ending> {
  const { invocation, receives } = delivery;
  const { outlivedItsRow, mark } = wishOf(delivery, 'run-alone');
  const isVouchedFor = outlivedItsRow || mark !== undefined;
  const isAtLimit = receives >= invocation.settings.maxAttempts;
  if (isVouchedFor || isAtLimit) {
    return claimThenRun(delivery, (claimed) =>
      runAttempt(claimed, userCode, {
        returned: (attempt, value) => settleAttempt(claimed, attempt, keepResultOf(attempt, value)),
        threw: (attempt, error) => failAttempt(claimed, attempt, error),
      }),
    );
  }
  const isLast = await isLastRedelivery(delivery);
  const leave = await invocation.gate.enter('beside', invocation);
  try {
    if (leave === undefined) return unstarted(delivery);
    if (receives > 1) {
      // Most that come again are done, and a message that is held in its FIFO group only its row can tell.
      const row = await invocation.settings.store.read(delivery.rowKey, callLimit(invocation));
      const standing = decide(row, await followQueue(row, wishOf(delivery, 'run-alone')));
      if (standing.status !== 'free') return await answerVerdict(delivery, standing);
    }
    if (!(await hasTimeFor(delivery, 'run')) || !invocation.deadline.hasRoom()) return unstarted(delivery);
    return await runThenCommit(delivery, userCode, isLast);
  } finally {
    leave?.();
  }
}

async function runThenCommit(delivery: ReadDelivery, userCode: UserCode, isLast: boolean): Promise<Ending> {
  const { invocation, rowKey, messageId: parentId, receives: number } = delivery;
  const { scope, store } = invocation.settings;
  const attempt = openAttempt(
    {
      rowKey,
      scope,
      parentId,
      number,
      isLast,
      previous: undefined,
      effects: undefined,
      bornAtMillis: triedSinceMillis(delivery),
      claimTable: store.tableName,
    },
    store.ambient,
  );
  const stop = (why: string) => {
    const error = new FencedOutError(why, { scope });
    attempt.abort(error);
    return error;
  };
  const cancelStop = invocation.whenToStop(() => stop("the invocation's time is running out"));
  tell(delivery, 'starting', { attempt: number });
  const running = handled(() => userCode(attempt.face)).then(attempt.finish);
  const run = await inTime(running, invocation.outOfTime, { status: 'outlived' } as const);
  cancelStop();
  if (run.status === 'returned') return commit(delivery, attempt, run.value);
  if (run.status === 'threw') {
    const isDown = isOutage(delivery, run.error, attempt.face.signal);
    return isDown ? claimToWait(delivery, run.error) : failed(delivery, run.error);
  }
  return failed(delivery, stop('the handler was still running when the time ran out'));
}

async function commit(delivery: ReadDelivery, attempt: OpenAttempt, value: unknown): Promise<Ending> {
  const about = { attempt: delivery.receives };
  const writes = attempt.transaction.freeze();
  const followUps = attempt.followUps.freeze();
  const wish = wishOf(delivery, 'run-alone');
  const times = { settledAt: wish.nowMillis, expiresAt: expiryOf(delivery, wish.nowMillis) };
  tell(delivery, 'settling', about);
  const completed = {
    status: 'completed',
    result: keepResultOf(attempt, value),
    followUps,
    ...times,
  } as const;
  let landing = await commitRow(delivery, wish, completed, writes);
  if (landing.status === 'rejected') {
    const judgement = attempt.transaction.judge(landing.failures);
    if (judgement.status !== 'rejected') return failed(delivery, judgement.error);
    // Out of order: a no-op that is remembered.
    landing = await commitRow(delivery, wish, { status: 'rejected', reason: judgement.reason, ...times }, []);
    if (landing.status !== 'landed' && landing.status !== 'verdict') {
      return failed(delivery, new Error(`the outcome could not be recorded (${landing.status})`));
    }
  }
  switch (landing.status) {
    case 'landed':
      return committed(delivery, landing.row);
    case 'verdict':
      return answerVerdict(delivery, landing.verdict);
    case 'impossible':
      return parkUnrun(delivery, 'transaction-impossible', landing.cause);
    case 'failed':
      return failed(delivery, landing.error);
    case 'unavailable':
      if (isNamed(landing.error, 'ConfigurationError')) throw landing.error;
      if (writes.length + followUps.length > 0) return failed(delivery, landing.error);
      tell(delivery, 'outcome-unrecorded', { ...about, error: landing.error });
      return acknowledged(() => ({ status: 'completed', result: value }), true);
    default:
      return landing satisfies never;
  }
}

/** Writes the settled row over whatever free row stands there; anything else is read as a claim's answer. */
async function commitRow(
  delivery: ReadDelivery,
  wish: Wish,
  settlement: Settlement & Pick<ClaimRow, 'expiresAt'>,
  writes: readonly TransactionWrite[],
) {
  const { invocation, rowKey } = delivery;
  const { store } = invocation.settings;
  const terms = { leaseEndsAt: 0, expiresAt: settlement.expiresAt };
  let seen: ClaimRow | undefined;
  for (let look = 0; look < mostLooks; look += 1) {
    const decision = decide(seen, await followQueue(seen, wish));
    if (decision.status !== 'free') return { status: 'verdict', verdict: decision } as const;
    const { leaseEndsAt: _, lastError: __, ...taken } = claimRow(rowKey, decision, wish, terms);
    const row: ClaimRow = { ...taken, ...outcomeAttributes(settlement) };
    const landing = await persistOutcome(invocation, (limit) =>
      store.commit(row, decision.over, writes, limit),
    );
    if (landing.status === 'landed') return { status: 'landed', row } as const;
    if (landing.status !== 'refused') return landing;
    seen = landing.row;
  }
  throw new StoreUnavailableError("the claim's row kept changing while the work was committed");
}

async function committed(delivery: ReadDelivery, row: ClaimRow): Promise<Ending> {
  const unsent = await sendRecordedFollowUps(delivery, refOf(row), row.followUps);
  if (unsent !== undefined) return oweFollowUps(delivery, row, unsent);
  const { fence, reason = '' } = row;
  const about = { attempt: delivery.receives, fence };
  if (row.status === 'rejected') tell(delivery, 'rejected', { ...about, reason });
  else tell(delivery, 'completed', about);
  return acknowledged(() => outcomeOf(row));
}

/** An outage needs a row: it records when the outage began, and that the receives were no attempts. */
async function claimToWait(delivery: ReadDelivery, thrown: unknown): Promise<Ending> {
  const { verdict, ...lease } = await claimArrival(delivery, 'run');
  return verdict.status === 'claimed'
    ? waitForOutage({ ...delivery, ...lease, claim: verdict.claim }, thrown)
    : answerVerdict(delivery, verdict);
}

/** Nothing was claimed, so there is nothing to give back; only parking needs the claim. */
async function failed(delivery: ReadDelivery, thrown: unknown): Promise<Ending> {
  const error = toError(thrown);
  const reason = parkReasonOf(thrown) ?? ((await isLastDelivery(delivery)) ? 'last-delivery' : undefined);
  if (reason !== undefined) return parkUnrun(delivery, reason, error);
  const afterSeconds = wantedBackAfterSeconds(thrown);
  tell(delivery, afterSeconds === undefined ? 'failed' : 'deferred', { attempt: delivery.receives, error });
  return afterSeconds === undefined ? returnedAsFailed(delivery) : returned(afterSeconds * 1_000);
}
