import { StoreUnavailableError } from '../core/errors.ts';
import { skewMillis } from '../core/lease.ts';
import type { ClaimRow, Landing } from '../core/words.ts';
import { isNamed } from '../foreign-errors/thrown.ts';
import type { Claim, Delivery, ReadDelivery, Work } from '../invocation/delivery.ts';
import { callLimit, expiryOf, leaseMillisNow, tell } from '../invocation/invocation.ts';
import { checkDenial } from '../store/denial.ts';
import { type CallLimit, type ClaimStore, timeLeft } from '../store/port.ts';
import { followQueue, retriesByQueue } from './attempts.ts';
import { asFound, claimRow, type Terms } from './claim-row.ts';
import { attemptLimit, type Decision, decide, type Purpose, type Wish } from './decide.ts';

export type Verdict =
  | { readonly status: 'claimed'; readonly claim: Claim }
  /** The row it was to be parked over is another one by now: the message asks again. */
  | { readonly status: 'changed' }
  | Exclude<Decision, { status: 'free' }>;

/** A verdict, and when by both clocks the lease of a won claim began to count. */
export interface Claiming {
  readonly verdict: Verdict;
  readonly leaseMillis: number;
  readonly askedAtMonotonicMillis: number;
}

/** Asks for a message's claim; `because` is the row over which it is to be parked. */
export function claimArrival(
  delivery: ReadDelivery,
  purpose: Purpose,
  because?: ClaimRow,
): Promise<Claiming> {
  return claimWork(delivery, () => wishOf(delivery, purpose), because);
}

/** Asks for the claim of a piece of work. The lease counts from here, before the request is sent. */
export async function claimWork(work: Work, makeWish: () => Wish, because?: ClaimRow): Promise<Claiming> {
  const { invocation, rowKey } = work;
  const { store } = invocation.settings;
  tell(work, 'claiming');
  const askedAtMonotonicMillis = store.ambient.monotonicMillis();
  const wish = makeWish();
  const leaseMillis = leaseMillisNow(invocation);
  const terms = {
    leaseEndsAt: Math.ceil(wish.nowMillis + leaseMillis),
    expiresAt: expiryOf(work, wish.nowMillis),
  };
  const limit = callLimit(invocation, leaseMillis / 2);
  const verdict = await claimMessage(store, rowKey, wish, terms, limit, because);
  return { verdict, leaseMillis, askedAtMonotonicMillis };
}

export function wishOf(delivery: ReadDelivery, purpose: Purpose): Wish {
  const { invocation, fifoGroup, messageId, sentAtMillis, fingerprint, mark, receivedBefore, oldestMillis } =
    delivery;
  const { settings } = invocation;
  const { ambient } = settings.store;
  const nowMillis = ambient.wallMillis();
  // Its row may have been written, and may be judged, by clocks that are behind the queue's.
  const rowLivesMillis = settings.retentionMillis(fifoGroup !== undefined) - skewMillis;
  const outlivedItsRow = receivedBefore && nowMillis - oldestMillis > rowLivesMillis;
  const isWithCommit = settings.claim === 'with-commit';
  // Under such a claim only the body is read, which is safe to repeat.
  const isUnread = delivery.key === undefined;
  return {
    purpose,
    nowMillis,
    owner: ambient.randomId(),
    messageId,
    sentAtMillis,
    fingerprint,
    otherFingerprints: delivery.otherFingerprints,
    mark,
    receivedBefore,
    maxAttempts: settings.maxAttempts,
    retriesLeft: () => retriesByQueue(delivery),
    isOutOfReceives:
      isWithCommit &&
      !isUnread &&
      !outlivedItsRow &&
      mark === undefined &&
      delivery.receives >= settings.maxAttempts,
    forgivesFirstCrash: isWithCommit || isUnread,
    abandoned: isUnread ? 'run' : settings.abandoned,
    outlivedItsRow,
    ownRowGoneAtMillis: triedSinceMillis(delivery) + rowLivesMillis,
    ...(isWithCommit ? { triedSinceMillis: triedSinceMillis(delivery) } : {}),
  };
}

/**
 * Since when a message may have been tried without a row that says so. One that was brought back was tried
 * before it lay in the dead-letter queue: at the earliest when it was sent.
 */
export function triedSinceMillis({ mark, oldestMillis, firstReceivedAtMillis }: Delivery): number {
  return mark === undefined ? firstReceivedAtMillis : (mark.firstClaimedAt ?? oldestMillis);
}

/** A row that changes under our eyes this often is fought over; the message goes back to the queue. */
export const mostLooks = 6;

/**
 * Claims a message: presume that a new one has no row, write one, and on refusal let the rule decide on the row that
 * stands there. Each further write is conditional on exactly the row the decision was made on.
 *
 * @param limit for all looks and writes together: the lease counts meanwhile
 * @param because the row that speaks against running the message: it is parked over exactly this one
 */
export async function claimMessage(
  store: ClaimStore,
  rowKey: string,
  asked: Wish,
  terms: Terms,
  limit: CallLimit,
  because?: ClaimRow,
): Promise<Verdict> {
  const limitLeft = timeLeft(limit, store.ambient);
  // What was received before has a row mostly, and looking at it costs less than a write that is refused.
  let seen = because ?? (asked.receivedBefore ? await store.read(rowKey, limit) : undefined);
  for (let look = 0; look < mostLooks; look += 1) {
    const followed = followQueue(seen, asked);
    const wish = followed instanceof Promise ? await followed : followed;
    const decision = decide(seen, wish);
    if (decision.status !== 'free') return decision;
    const check = checkDenial(store, rowKey, limitLeft());
    if (check !== undefined) await check;
    const left = limitLeft();
    if (left.timeoutMillis <= 0) throw new StoreUnavailableError('no time was left');
    const row = claimRow(rowKey, decision, wish, terms);
    const claim: Claim = {
      rowKey,
      fence: row.fence,
      owner: row.owner,
      row,
      previous: decision.taking === 'expired' ? undefined : decision.over,
      isRun: wish.purpose !== 'park',
      isLast: row.attempts >= attemptLimit(row, wish),
    };
    let landing: Landing;
    try {
      landing = await store.acquire(row, decision.over, left, wish.nowMillis);
    } catch (error) {
      if (isNamed(error, 'StoreUnavailableError')) await giveBackUnheard(store, claim, limitLeft());
      throw error;
    }
    if (landing.status === 'landed') return { status: 'claimed', claim };
    if (because !== undefined) return { status: 'changed' };
    seen = landing.row;
  }
  throw new StoreUnavailableError("the claim's row kept changing while it was claimed");
}

/** For giving a claim back when its own time is over. Less than what is kept for the invocation's answer. */
const lastWordMillis = 100;

/**
 * The claim may have landed though every reply was lost. Nothing runs under it, and its worker is alive to say so:
 * left to lapse, it would be charged to the message as an attempt that crashed.
 */
async function giveBackUnheard(store: ClaimStore, claim: Claim, limit: CallLimit): Promise<void> {
  const timeoutMillis = Math.max(limit.timeoutMillis, lastWordMillis);
  await store.release(claim, asFound(claim), { timeoutMillis }).catch(() => {
    // The table is away. If the claim is there, it lapses.
  });
}
