import { processWide } from '../core/process-wide.ts';
import type { ClaimRef } from '../core/words.ts';
import { isNamed } from '../foreign-errors/thrown.ts';
import { type CallLimit, type ClaimStore, type Settlement, timeLeft } from './port.ts';

/*
 * A claim is a PutItem, and everything after it an UpdateItem. A role with only the first would run every copy of a
 * message and never record a result. So a process takes no claim after a denied write, until an update is allowed:
 *
 *   claim ── run ── result: denied ── next message: probe denied, the invocation fails ── … ── probe allowed ── claim
 */

interface Denial {
  /** The results of work that was already running. They are stored as soon as that is allowed. */
  readonly unrecorded: Map<ClaimRef, Settlement>;
  /** The check in progress. The messages of a batch share it. */
  check?: Promise<void> | undefined;
}

const denials = processWide('denials', () => new WeakMap<ClaimStore, Denial>());

/** Remembers a failed write to a claim, if no retry can make it work. */
export function noteDenial(store: ClaimStore, error: unknown): void {
  if (isNamed(error, 'ConfigurationError') && !denials.has(store))
    denials.set(store, { unrecorded: new Map() });
}

/** Keeps the result of acknowledged work until the denial is over. Does nothing without a denial. */
export function recordAfterDenial(store: ClaimStore, claim: ClaimRef, settlement: Settlement): void {
  denials.get(store)?.unrecorded.set(claim, settlement);
}

/**
 * Called before a claim is taken. Without a denial it makes no request and returns nothing to wait for.
 *
 * @throws ConfigurationError while updates are still denied
 */
export function checkDenial(store: ClaimStore, rowKey: string, limit: CallLimit): Promise<void> | undefined {
  const denial = denials.get(store);
  if (denial === undefined) return undefined;
  denial.check ??= endDenial(store, denial, rowKey, limit).finally(() => {
    denial.check = undefined;
  });
  return denial.check;
}

async function endDenial(store: ClaimStore, denial: Denial, rowKey: string, limit: CallLimit): Promise<void> {
  const left = timeLeft(limit, store.ambient);
  // No row has this owner, so the update changes nothing. DynamoDB checks the permission before the condition.
  await store.renew({ rowKey, fence: 1, owner: store.ambient.randomId() }, 0, limit);
  // One that fails was reported as `outcome-unrecorded` already, and must not hold up other work.
  await Promise.allSettled(
    [...denial.unrecorded].map(([claim, settlement]) => store.settle(claim, settlement, [], left())),
  );
  denials.delete(store);
}
