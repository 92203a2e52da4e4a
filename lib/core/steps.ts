import { StepUnknownError } from './errors.ts';
import type { ClaimRow } from './words.ts';

/** One step, as the claim's row stores it. */
export interface StepRecord {
  readonly name: string;
  /** Only a step that must not repeat records its start. Once its attempt is over, `started` means: end unknown. */
  readonly status: 'started' | 'done';
  /** When it got this status, epoch milliseconds. */
  readonly at: number;
  /** JSON text. Absent where the result is `undefined`. */
  readonly result?: string | undefined;
  /** Why the result of finished work could not be stored. */
  readonly notKept?: string;
  /** A person gave the result, and may correct it. */
  readonly isAnswer?: true;
  /** Of a start: the step has `reconcile`, so a later attempt can find out how it ended. */
  readonly canReconcile?: true | undefined;
  /** Of such a start: the end of the lease as it stood then, epoch milliseconds. */
  readonly leaseEndsAt?: number | undefined;
  /** Of such a start: when the work threw, or the lease of its crashed worker ended, epoch milliseconds. */
  readonly unknownSince?: number | undefined;
}

/** The attributes of a row that hold its steps. They are always written together. */
export type StepAttributes = Pick<ClaimRow, 'steps' | 'stepsVersion' | 'stepsFingerprint'>;

/** Removes the steps from a row. */
export const noSteps: StepAttributes = {
  steps: undefined,
  stepsVersion: undefined,
  stepsFingerprint: undefined,
};

/** Stands for a list that cannot be read: nobody knows what was done, so a person decides. */
const unreadable: StepRecord = { name: 'unreadable-steps', status: 'started', at: 0 };

/** The steps of a row, in the order in which they were first recorded. Never throws. */
export function readSteps({ steps }: StepAttributes): readonly StepRecord[] {
  if (steps === undefined) return [];
  try {
    const records: readonly StepRecord[] = JSON.parse(steps);
    return records.every(({ name }) => typeof name === 'string') ? records : [unreadable];
  } catch {
    return [unreadable];
  }
}

/** The attributes that replace those of `before`. */
export function nextStepAttributes(
  before: StepAttributes,
  records: Iterable<StepRecord>,
  stepsFingerprint: string | undefined,
): StepAttributes {
  return {
    steps: JSON.stringify([...records]),
    stepsVersion: (before.stepsVersion ?? 0) + 1,
    stepsFingerprint,
  };
}

/** The names of the steps that were started and whose end is not recorded. */
export function unfinishedSteps(row: StepAttributes): readonly string[] {
  return readSteps(row)
    .filter(({ status }) => status !== 'done')
    .map(({ name }) => name);
}

/** Whether a later attempt asks the provider about this step, so that no person has to. */
export function isReconcilable({ status, canReconcile }: StepRecord): boolean {
  return status === 'started' && canReconcile === true;
}

/** Whether the row has a step whose end only a person can find out. */
export function hasStepForPerson(row: StepAttributes): boolean {
  return unfinishedSteps(row).length > readSteps(row).filter(isReconcilable).length;
}

/**
 * The steps for the claim that replaces this row. A step that was cut off by a crash gets the end of the lease, which the
 * new claim overwrites. A release by a person removes the lease while the work may go on: then the step's copy counts.
 */
export function dateUnknownEnds(row: ClaimRow, nowMillis: number): string | undefined {
  const isUndated = (step: StepRecord) => isReconcilable(step) && typeof step.unknownSince !== 'number';
  const records = readSteps(row);
  if (!records.some(isUndated)) return row.steps;
  const endOf = (step: StepRecord) => row.leaseEndsAt ?? Math.max(nowMillis, Number(step.leaseEndsAt) || 0);
  return JSON.stringify(
    records.map((step) => (isUndated(step) ? { ...step, unknownSince: endOf(step) } : step)),
  );
}

/**
 * The attempts of a row that count. A run that got a step done and was still working when its time ran out does not.
 * It had to keep its claim, so it could not take its attempt back.
 */
export function countedAttempts(row: ClaimRow): number {
  const { attempts, claimedAt = 0, timedOutAt, settledAt, reason } = row;
  if (attempts === 0 || timedOutAt === undefined || settledAt !== undefined || reason !== undefined)
    return attempts;
  const hasAdvanced = readSteps(row).some(({ status, at }) => status === 'done' && at >= claimedAt);
  return hasAdvanced ? attempts - 1 : attempts;
}

const tenYearsSeconds = 10 * 365 * 86_400;

/**
 * The expiry of a request's row, epoch seconds. A request does not tell its age as a message does, so without the row
 * its retry would repeat a step that waits for an answer.
 */
export function requestExpiry(steps: StepAttributes, usualEpochSeconds: number): number {
  const isWaiting = readSteps(steps).some(
    ({ status, notKept }) => status !== 'done' || notKept !== undefined,
  );
  return usualEpochSeconds + (isWaiting ? tenYearsSeconds : 0);
}

/** Says which steps wait for a person's answer. */
export function stepUnknownError(names: readonly string[], cause?: unknown, note?: string): StepUnknownError {
  const steps = names.map((name) => `step ${JSON.stringify(name)}`).join(' and ');
  return new StepUnknownError(
    `the end of ${steps} is unknown; ask the provider whether the work was done, then answer with --step-done or --step-again${note === undefined ? '' : `. ${note}`}`,
    cause === undefined ? {} : { cause },
  );
}
