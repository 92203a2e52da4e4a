import { expect } from 'vitest';
import type * as consumer from './consumer.ts';

export type Bundle = typeof consumer;

export const bundles = await Promise.all(
  ['plain', 'minified'].map(
    async (name): Promise<[string, Bundle]> => [
      name,
      await import(`${import.meta.dirname}/dist/${name}.mjs`),
    ],
  ),
);

/** Calls a provider that has this fault, and that calls `work` when it does the work. */
export type Call = (fault: string, work: () => void) => Promise<unknown>;

/** One cell of the table: the first call of an `atMostOnce` step meets the fault, and later ones succeed. */
export async function expectOnce(
  { deliver }: Bundle,
  call: Call,
  fault: string,
  end: 'done' | 'step-unknown',
) {
  for (const reconciles of [false, true]) {
    const faults = [fault];
    let works = 0;
    const work = () =>
      call(faults.shift() ?? 'none', () => {
        works += 1;
      });
    const reconcile = () => (works > 0 ? { done: true as const, result: null } : { done: false as const });
    const seen = await deliver(work, { atMostOnce: true, ...(reconciles && { reconcile }) });
    expect(seen.end).toBe(reconciles ? 'done' : end);
    expect(works).toBeOneOf(seen.end === 'done' ? [1] : [0, 1]);
  }
}
