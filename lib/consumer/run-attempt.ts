import type { UserCode } from '../api/attempt.ts';
import { type OpenAttempt, openAttempt } from '../handle/open-attempt.ts';
import { leaveBehind, runClaimed } from '../handle/run.ts';
import { attemptOf, type Claimed, type Ending, type ReadDelivery, returned } from '../invocation/delivery.ts';
import { callLimit, tell } from '../invocation/invocation.ts';
import { isLastRedelivery } from '../settle/dead-letter.ts';
import { fencedOut, giveBackUnstarted, untilFree } from '../settle/give-back.ts';
import { waitMillis } from '../settle/visibility.ts';
import { isOwn } from '../store/statements.ts';

/** What to do once user code has ended. */
interface Settle {
  returned(attempt: OpenAttempt, value: unknown): Promise<Ending>;
  threw(attempt: OpenAttempt, error: unknown): Promise<Ending>;
}

/** Runs user code under a claim and hands its end to `settle`. A lost claim and a lack of time are handled here. */
export async function runAttempt(
  claimed: Claimed<ReadDelivery>,
  userCode: UserCode,
  settle: Settle,
): Promise<Ending> {
  const { claim, invocation, messageId: parentId, receives } = claimed;
  const { scope, store, claim: form } = invocation.settings;
  const { attempts, effects, firstClaimedAt } = claim.row;
  const attempt = openAttempt(
    {
      rowKey: claim.rowKey,
      scope,
      parentId,
      isLast: claim.isLast || (await isLastRedelivery(claimed)),
      effects,
      // A new generation of effect keys is named by the time it was asked for.
      bornAtMillis: effects ?? firstClaimedAt,
      claimTable: store.tableName,
      // Under `with-commit` a claim is taken only at the limit: there attempts are receives.
      number: form === 'first' ? attempts : receives,
      previous: form === 'first' ? claim.previous : undefined,
      claimed: form === 'first' ? claimed : undefined,
    },
    store.ambient,
  );
  return runClaimed(claimed, attempt, userCode, async (run) => {
    switch (run.status) {
      case 'returned':
        return settle.returned(attempt, run.value);
      case 'threw':
        return settle.threw(attempt, run.error);
      case 'no-room':
        return giveBackUnstarted(claimed);
      case 'unsure':
        return giveBackUnstarted(claimed, run.error);
      case 'lost':
        return fencedOut(claimed);
      case 'outlived': {
        const error = leaveBehind(claimed, attempt, run.running, (value) => {
          const ending = settle.returned(attempt, value);
          invocation.late.set(claimed.messageId, ending);
          return ending;
        });
        return returnStillRunning(claimed, attempt, error);
      }
      default:
        return run satisfies never;
    }
  });
}

/**
 * The invocation has to answer while the handler still runs. The claim stays, so the message waits at least until the
 * lease has expired. The row notes that the worker did not crash, so the next attempt need not run alone.
 */
async function returnStillRunning(
  claimed: Claimed<ReadDelivery>,
  attempt: OpenAttempt,
  error: Error,
): Promise<Ending> {
  const { claim, invocation } = claimed;
  tell(claimed, 'failed', { ...attemptOf(claim), error });
  const { store } = invocation.settings;
  const nowMillis = store.ambient.wallMillis();
  const landing = await store.timeOut(claim, nowMillis, callLimit(invocation)).catch(() => undefined);
  if (landing?.status === 'refused' && !isOwn(claim, landing.row)) return fencedOut(claimed);
  const freeInMillis = untilFree(claimed, claim.row.leaseEndsAt ?? 0);
  if (attempt.progress()?.hasAdvanced) return returned(freeInMillis);
  return returned(Math.max(freeInMillis, waitMillis(invocation, claim.row.attempts) ?? 0), 'failed');
}
