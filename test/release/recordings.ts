import { readFileSync } from 'node:fs';
import type { StoredInbox } from './inbox-case.ts';
import { messageCases } from './message-cases.ts';
import { requestCases } from './request-cases.ts';
import { stepCases } from './step-cases.ts';
import type { Case, Stored } from './world.ts';

/** `0.1.0` is commit 4bd95f2, and `0.2.0` is commit 449730a. */
export const releases = ['0.1.0', '0.2.0'] as const;

/** `format-0` is commit d07a0cc, the last build before the first release. */
export const versions = ['format-0', ...releases] as const;

export const cases = { ...messageCases, ...requestCases, ...stepCases };

/** Whether a version has steps, outages and the SQL inbox. */
export const hasSteps = (version: string): boolean => version !== 'format-0' && version !== '0.1.0';

export function casesOf(version: string): Readonly<Record<string, Case>> {
  return hasSteps(version) ? cases : { ...messageCases, ...requestCases };
}

/** What a version wrote in one case, and what it observed when it read that itself. */
export interface RecordedCase extends Stored {
  readonly atMillis: number;
  readonly observed: readonly unknown[];
}

export interface Recordings {
  readonly data: Readonly<Record<string, RecordedCase>>;
  readonly inbox: StoredInbox & { readonly observed: object };
  /** The flags of each command. */
  readonly flags: Readonly<Record<string, readonly string[]>>;
  /** The members of each command's `--json` output, with their types. */
  readonly shapes: Readonly<Record<string, readonly string[]>>;
  /** The resource type of each logical id. */
  readonly resources: Readonly<Record<string, string>>;
}

export function recorded<Part extends keyof Recordings>(version: string, part: Part): Recordings[Part] {
  return JSON.parse(readFileSync(`${import.meta.dirname}/recorded/${version}/${part}.json`, 'utf8'));
}

export function recordedCase(version: string, name: string): RecordedCase {
  const found = recorded(version, 'data')[name];
  if (found === undefined)
    throw new Error(`"${name}" is not recorded for ${version}; run test/release/record.ts`);
  return found;
}
