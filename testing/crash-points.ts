import type { Ambient } from '../lib/core/clock.ts';
import { readSteps, type StepAttributes } from '../lib/core/steps.ts';
import type { ClaimRef, ClaimRow } from '../lib/core/words.ts';
import type { ClaimStore } from '../lib/store/port.ts';

/**
 * Where the process dies.
 * - `claim`: the claim is taken; user code has not started.
 * - `step-start:NAME`: the start of a step with `atMostOnce` is recorded; its work has not begun.
 * - `step-work:NAME`: the step's work is done, or `reconcile` has found it; its result is not recorded.
 * - `step-result:NAME`: the step's result is recorded; the handler has not got it.
 * - `work`: user code has returned; nothing of it is recorded.
 * - `outcome`: the outcome and the attempt's own writes are recorded; no follow-up is sent, nothing answered.
 * - `parking`: the parking is recorded; the dead-letter queue does not have the message yet.
 */
export type CrashPoint =
  | 'claim'
  | 'work'
  | 'outcome'
  | 'parking'
  | `step-${'start' | 'work' | 'result'}:${string}`;

/** @throws TypeError for what is no point */
export function checkPoint(point: string): void {
  if (/^(claim|work|outcome|parking|step-(start|work|result):.+)$/.test(point)) return;
  throw new TypeError(
    `the point is ${JSON.stringify(point)}; give one of claim, work, outcome, parking, step-start:NAME, step-work:NAME, step-result:NAME`,
  );
}

/** The points on both sides of a call to the store. */
interface Around {
  readonly before: readonly CrashPoint[];
  readonly after: readonly CrashPoint[];
}

const aroundMethod: Partial<Record<string | symbol, Around>> = {
  acquire: { before: [], after: ['claim'] },
  settle: { before: ['work'], after: ['outcome'] },
  commit: { before: ['work'], after: ['outcome'] },
  park: { before: [], after: ['parking'] },
};

/** A write has all steps of its claim. Those that it changes have their points around it. */
function aroundSteps(earlier: StepAttributes, written: StepAttributes): Around {
  const known = new Map(readSteps(earlier).map(({ name, status }) => [name, status]));
  const changed = readSteps(written).filter(({ name, status }) => known.get(name) !== status);
  return {
    before: changed.filter(({ status }) => status === 'done').map(({ name }) => `step-work:${name}` as const),
    after: changed.map(
      ({ name, status }) => `step-${status === 'done' ? 'result' : 'start'}:${name}` as const,
    ),
  };
}

/** The store, calling `reach` before and after each of its calls. The call waits for a promise that `reach` returns. */
export function watchPoints(
  claims: ClaimStore,
  reach: (points: readonly CrashPoint[]) => Promise<never> | undefined,
  ambient: Ambient = claims.ambient,
): ClaimStore {
  const stepsByOwner = new Map<string, StepAttributes>();

  function around(method: string | symbol, [first, second]: readonly unknown[]): Around {
    if (method === 'acquire') stepsByOwner.set((first as ClaimRow).owner, first as ClaimRow);
    if (method !== 'recordSteps') return aroundMethod[method] ?? { before: [], after: [] };
    const { owner } = first as ClaimRef;
    const earlier = stepsByOwner.get(owner) ?? {};
    stepsByOwner.set(owner, second as StepAttributes);
    return aroundSteps(earlier, second as StepAttributes);
  }

  return new Proxy(claims, {
    get(store, property, receiver) {
      if (property === 'ambient') return ambient;
      const value: unknown = Reflect.get(store, property, receiver);
      if (typeof value !== 'function') return value;
      return async (...args: unknown[]): Promise<unknown> => {
        const { before, after } = around(property, args);
        const answer: unknown = await (reach(before) ?? value.apply(store, args));
        return reach(after) ?? answer;
      };
    },
  });
}
