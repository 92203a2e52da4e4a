import type { OnceEventType } from '../../lib/observe/events.ts';
import type { StepMessage } from '../../testing/aws/events.ts';
import type { CrashPointName, PlannedCrash } from './points.ts';

/** Tells a worker at which points to crash. Each list replaces the one before. */
export interface Arming extends StepMessage {
  readonly armed: readonly PlannedCrash[];
}

/** Tells a worker to pause itself right before it sends the outcome of this message. */
export interface PauseOrder extends StepMessage {
  readonly pauseBefore: string;
}

/** A worker blocks before its outcome, and waits for the runner to stop it. */
export interface PausedStep extends StepMessage {
  readonly pausedNow: true;
}

/** A worker tells of a message. */
export interface OutcomeStep extends StepMessage {
  readonly event: OnceEventType;
  readonly at: number;
  readonly messageId?: string;
  readonly attempt?: number;
  readonly fence?: number;
  readonly reason?: string;
  /** The name of an `attempt.step`. */
  readonly name?: string;
  /** What was thrown, as `Name: message`. */
  readonly error?: string;
}

/** The last word of a worker that ends at a point. */
export interface CrashStep extends StepMessage {
  readonly crashed: CrashPointName;
}

export function isArming(message: unknown): message is Arming {
  return isOurs(message) && 'armed' in message;
}

export function isOutcomeStep(step: StepMessage): step is OutcomeStep {
  return typeof step.event === 'string' && typeof step.at === 'number';
}

export function isCrashStep(step: StepMessage): step is CrashStep {
  return typeof step.crashed === 'string';
}

export function isPauseOrder(message: unknown): message is PauseOrder {
  return isOurs(message) && 'pauseBefore' in message;
}

export function isPausedStep(step: StepMessage): step is PausedStep {
  return step.pausedNow === true;
}

function isOurs(message: unknown): message is StepMessage {
  return typeof message === 'object' && message !== null && Reflect.get(message, 'type') === 'sqs-once';
}
