import type { EngineInvocation } from '../invocation/delivery.ts';
import { Pace } from '../invocation/pace.ts';

/** A step that must not repeat was not started, because it might have been aborted. */
export class NoTimeForStepError extends Error {
  override name = 'NoTimeForStepError';

  constructor(label: string) {
    super(`${label} was not started, because the invocation has too little time left for it`);
  }
}

/** What the steps of all messages of an invocation have shown. */
interface InvocationProgress {
  readonly pace: Pace;
  hasAdvanced: boolean;
}

const byInvocation = new WeakMap<EngineInvocation, InvocationProgress>();

/** Whether an attempt has time for another step, and whether it used its time well. */
export class StepProgress {
  private readonly invocation: EngineInvocation;
  private readonly shared: InvocationProgress;
  private firstStep: string | undefined;
  private hasWorked = false;
  /** Whether this attempt got a new step done. */
  hasAdvanced = false;

  constructor(invocation: EngineInvocation) {
    this.invocation = invocation;
    this.shared = byInvocation.get(invocation) ?? {
      pace: new Pace(invocation.deadline, 0),
      hasAdvanced: false,
    };
    byInvocation.set(invocation, this.shared);
  }

  /** Whether the time went into the steps of other messages, before this one had its turn. */
  get wasCrowdedOut(): boolean {
    return !this.hasWorked && this.shared.hasAdvanced;
  }

  noteNew(name: string): void {
    this.firstStep ??= name;
  }

  /** The first new step is not held to the pace, or a slow neighbour could keep a message from ever advancing. */
  hasTimeFor(name: string): boolean {
    return this.invocation.deadline.hasRoom() && (name === this.firstStep || this.shared.pace.fits('run'));
  }

  measure<Value>(work: () => Value): Promise<Awaited<Value>> {
    this.hasWorked = true;
    return this.shared.pace.measure('run', work);
  }

  noteDone(): void {
    this.hasAdvanced = true;
    this.shared.hasAdvanced = true;
  }
}
