import { FencedOutError } from '../core/errors.ts';
import { nextStepAttributes, readSteps, type StepRecord } from '../core/steps.ts';
import type { Landing } from '../core/words.ts';
import type { Claimed } from '../invocation/delivery.ts';
import { leaseMillisNow, persist } from '../invocation/invocation.ts';
import type { CallLimit, ClaimStore } from '../store/port.ts';

/**
 * The steps of one claim, and their way into its row. Each write has the whole list and a higher version, so steps may
 * end side by side and their writes may arrive in any order.
 */
export class StepLog {
  readonly records: Map<string, StepRecord>;
  private readonly claimed: Claimed;
  private readonly write: NonNullable<ClaimStore['recordSteps']>;
  private readonly onLost: (error: Error) => void;
  /** Whether the last write was given up, so that the row lacks something. */
  isBehind = false;

  constructor(claimed: Claimed, write: StepLog['write'], onLost: StepLog['onLost']) {
    this.claimed = claimed;
    this.write = write;
    this.onLost = onLost;
    this.records = new Map(readSteps(claimed.claim.row).map((record) => [record.name, record]));
  }

  /** Changes one step, or removes it. `save` writes the change, and so does a release or a parking of the claim. */
  set(name: string, step: Omit<StepRecord, 'name' | 'at'> | undefined): void {
    const { claim, invocation } = this.claimed;
    if (step === undefined) this.records.delete(name);
    else this.records.set(name, { name, ...step, at: invocation.settings.store.ambient.wallMillis() });
    claim.steps = nextStepAttributes(claim.steps ?? claim.row, this.records.values(), claim.row.fingerprint);
  }

  /**
   * Writes the steps. Returns the error if the table stayed away.
   *
   * @throws FencedOutError when another attempt has the claim
   */
  async save(): Promise<Error | undefined> {
    const { claim } = this.claimed;
    const error = await this.send((limit) => this.write(claim, claim.steps ?? {}, limit));
    this.isBehind = error !== undefined;
    return error;
  }

  /**
   * Renews a lease that has run out. A worker that was frozen may get here before its timers tell it to stop, and its
   * successor may have done the next step meanwhile. Returns and throws as `save` does.
   */
  async confirmLease(): Promise<Error | undefined> {
    const { claim, invocation } = this.claimed;
    const { store } = invocation.settings;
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
