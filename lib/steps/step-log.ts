import { ConfigurationError, FencedOutError } from '../core/errors.ts';
import { readSteps, requestExpiry, type StepAttributes, type StepRecord } from '../core/steps.ts';
import type { Landing } from '../core/words.ts';
import type { Claimed } from '../invocation/delivery.ts';
import { expiryOf, leaseMillisNow, persist } from '../invocation/invocation.ts';
import type { CallLimit, ClaimStore } from '../store/port.ts';
import type { EncodedResult } from './step-result.ts';

/**
 * The steps of one claim, and their way into its row. `save` writes the changes, and so does a release or a parking.
 * Each write has the whole list and a higher version, so a copy that arrives late changes nothing.
 */
export class StepLog {
  readonly records: Map<string, StepRecord>;
  private readonly claimed: Claimed;
  private readonly store: ClaimStore;
  private readonly onLost: (error: Error) => void;
  private writing: Promise<Error | undefined> | undefined;
  private queued: Promise<Error | undefined> | undefined;
  /** Whether the last write was given up, so that the row lacks something. */
  isBehind = false;

  constructor(claimed: Claimed, onLost: StepLog['onLost']) {
    this.claimed = claimed;
    this.store = claimed.invocation.settings.store;
    this.onLost = onLost;
    this.records = new Map(readSteps(claimed.claim.row).map((record) => [record.name, record]));
  }

  /** @throws ConfigurationError for a store that has no steps */
  ensureWritable(): NonNullable<ClaimStore['recordSteps']> {
    if (this.store.recordSteps !== undefined) return this.store.recordSteps.bind(this.store);
    throw new ConfigurationError(
      'attempt.step needs a store with the method recordSteps; use dynamoClaims() or memoryClaims(), or add it to your store',
    );
  }

  start(name: string, canReconcile: boolean): void {
    const { renewedUntil, row } = this.claimed.claim;
    this.change(name, {
      status: 'started',
      at: this.store.ambient.wallMillis(),
      ...(canReconcile && { canReconcile, leaseEndsAt: renewedUntil ?? row.leaseEndsAt }),
    });
  }

  markUnknown(name: string, unknownSince: number): void {
    this.change(name, { unknownSince });
  }

  finish(name: string, result: EncodedResult): void {
    const noStart = { canReconcile: undefined, leaseEndsAt: undefined, unknownSince: undefined };
    this.change(name, { status: 'done', ...result, at: this.store.ambient.wallMillis(), ...noStart });
  }

  remove(name: string): void {
    if (this.records.delete(name)) this.raiseVersion();
  }

  private change(name: string, changes: Partial<StepRecord>): void {
    this.records.set(name, { name, ...this.records.get(name), ...changes } as StepRecord);
    this.raiseVersion();
  }

  private raiseVersion(): void {
    const { claim } = this.claimed;
    const { records } = this;
    claim.steps = {
      // Most versions of steps that run side by side are never written.
      get steps() {
        return JSON.stringify([...records.values()]);
      },
      stepsVersion: ((claim.steps ?? claim.row).stepsVersion ?? 0) + 1,
      stepsFingerprint: claim.row.fingerprint,
    };
  }

  /**
   * Writes the steps. One write is in flight at a time, and all changes made meanwhile share the next one. Returns the
   * error if the table stayed away.
   *
   * @throws FencedOutError when another attempt has the claim
   */
  save(): Promise<Error | undefined> {
    this.queued ??= this.writeAfter(this.writing);
    return this.queued;
  }

  private async writeAfter(earlier: StepLog['writing']): Promise<Error | undefined> {
    const earlierError = await earlier;
    this.queued = undefined;
    // That write has used all the time for retries. The rest is for the release.
    if (earlierError !== undefined) return earlierError;
    this.writing = this.write();
    return this.writing;
  }

  private async write(): Promise<Error | undefined> {
    const { claimed } = this;
    const recordSteps = this.ensureWritable();
    const error = await this.send((limit) => recordSteps(claimed.claim, this.attributes(), limit));
    this.isBehind = error !== undefined;
    this.writing = undefined;
    return error;
  }

  /** A request's expiry goes with its steps, because nothing else is written before a crash. */
  private attributes(): StepAttributes & { readonly expiresAt?: number } {
    const { claimed } = this;
    const steps = { ...claimed.claim.steps };
    if (!isRequest(claimed)) return steps;
    return { ...steps, expiresAt: expiryWithSteps(claimed, this.store.ambient.wallMillis()) };
  }

  /**
   * Renews a lease that has run out. A worker that was frozen may get here before its timers tell it to stop, and its
   * successor may have done the next step meanwhile. Returns and throws as `save` does.
   */
  async confirmLease(): Promise<Error | undefined> {
    const { claim, invocation } = this.claimed;
    const { store } = this;
    while (store.ambient.wallMillis() >= (claim.renewedUntil ?? claim.row.leaseEndsAt ?? 0)) {
      if (invocation.deadline.remainingMillis() <= 0)
        return new FencedOutError("the invocation's time has run out");
      const endsAt = Math.ceil(store.ambient.wallMillis() + leaseMillisNow(invocation));
      const error = await this.send((limit) => store.renew(claim, endsAt, limit));
      if (error !== undefined) return error;
      claim.renewedUntil = endsAt;
    }
    return undefined;
  }

  /** Retries end early enough for a release. */
  private async send(write: (limit: CallLimit) => Promise<Landing>): Promise<Error | undefined> {
    const { invocation } = this.claimed;
    const landing = await persist(invocation, write, invocation.deadline.reserve.abortMillis);
    if (landing.status === 'unavailable') return landing.error;
    if (landing.status === 'landed') return undefined;
    const error = new FencedOutError('the claim is taken', { scope: invocation.settings.scope });
    this.onLost(error);
    throw error;
  }
}

/** Until when the row of work that is not done is kept, in epoch seconds. */
export function expiryWithSteps(claimed: Claimed, nowMillis: number): number {
  const usual = expiryOf(claimed, nowMillis);
  return isRequest(claimed) ? requestExpiry(claimed.claim.steps ?? claimed.claim.row, usual) : usual;
}

function isRequest({ queueArn }: Claimed): boolean {
  return queueArn === undefined;
}
