import { afterEach, beforeEach, expect, expectTypeOf, test, vi } from 'vitest';
import type { Attempt, StepOptions } from '../../lib/index.ts';
import { warnOfStep } from '../../lib/steps/step-warnings.ts';
import { forms, ignore, namesOf, stepJob } from '../support/step-forms.ts';

const warnings = () => vi.mocked(console.warn).mock.calls.flat();
beforeEach(() => void vi.spyOn(console, 'warn').mockImplementation(ignore));
afterEach(() => void vi.mocked(console.warn).mockRestore());

const reconcile = () => ({ done: false }) as const;

test.each<[string, StepOptions]>([
  ['add atMostOnce', { reconcile }],
  ['add atMostOnce', { reconcile, abandoned: 'park' }],
  ['add atMostOnce', { notDone: () => true, atMostOnce: false }],
  ['add reconcile', { atMostOnce: true, reconcileAfterSeconds: 0 }],
  ['remove abandoned', { atMostOnce: true, abandoned: 'run' }],
  ['remove abandoned', { atMostOnce: false, abandoned: 'park' }],
  ['from 0 to 43200', { atMostOnce: true, reconcile, reconcileAfterSeconds: Number.NaN }],
  ['true or false', { atMostOnce: 'yes' as never }],
])('wrong options are refused before the work: %s, %j', async (words, options) => {
  const work = vi.fn();
  const job = stepJob(({ step }) => step('van', work, options));
  await job.deliver();
  expect([work.mock.calls, job.row().lastError]).toEqual([[], expect.stringContaining(words)]);
});

test("reconcile's result has the type of the work's", () => {
  const book = async () => ({ id: 'T1', at: new Date() });
  const handler = ({ step }: Attempt, found?: { id: string; at: Date }) => {
    // @ts-expect-error: it lacks a member
    void step('a', book, { atMostOnce: true, reconcile: () => ({ done: true, result: { id: 'T1' } }) });
    // @ts-expect-error: it may be missing
    void step('b', book, { atMostOnce: true, reconcile: () => ({ done: true, result: found }) });
    // @ts-expect-error: it is missing
    void step('c', book, { atMostOnce: true, reconcile: () => ({ done: true }) });
    void step('d', async () => {}, {
      atMostOnce: true,
      reconcile: async () => ({ done: found !== undefined }),
    });
    void step('e', () => 'booked', {
      atMostOnce: true,
      reconcile: async () => ({ done: true, result: 'found' }),
    });
    void step('f', book, { atMostOnce: true, reconcile: async () => ({ done: false }) });
    return step('g', () => book(), {
      atMostOnce: true,
      reconcile: async () => (found ? { done: true, result: found } : { done: false }),
    });
  };
  expectTypeOf(handler).returns.resolves.toEqualTypeOf<{ id: string; at: string }>();
});

test.each([
  ['result (Map)', new Map([['ann', 5]])],
  ['result.paid[1].ids (Set)', { paid: [{}, { ids: new Set(['ann']) }] }],
  ['result.pdf (bytes)', { pdf: Buffer.from('ann') }],
  ['result (bytes)', new Uint8Array(2)],
  ['result.* (Error)', { 'ann@example.com': new TypeError('ann') }],
  ['{ data: null, error }', { data: null, error: { statusCode: 503, message: 'ann' } }],
])('a doubtful result is recorded, with one warning that has no data: %s', async (words, result) => {
  for (const _ of [1, 2]) expect(await stepJob(({ step }) => step('pay', () => result)).deliver()).toBe(true);
  expect(warnings()).toEqual([expect.stringContaining(words)]);
  expect(warnings()[0]).toMatch(/^sqs-once: step "pay" (?!.*ann)/);
});

test.each([
  { data: null, error: null },
  { data: [], error: {} },
  { data: { id: 7, note: null }, error: 'partly' },
  { error: 'declined' },
  { error: 'declined', response: { status: 402 } },
  { at: new Date(0), url: new URL('https://example.com') },
  Object.assign(new Map(), { toJSON: () => [] }),
])('a sound result gets no warning: %j', async (result) => {
  const job = stepJob(({ step }) => step('sound', () => result, { atMostOnce: true }));
  await job.deliver();
  expect([job.row().status, warnings()]).toEqual(['completed', []]);
});

test.each(forms)('a recorded step that is not reached is named in a warning: %s', async (form) => {
  const job = stepJob(
    async ({ step, number }) => {
      const failsOnce = () => number > 1 || Promise.reject(new Error('busy'));
      await step('gateway A', failsOnce).catch(() => step(`gateway B of ${form}`, ignore));
      await step('mail', failsOnce);
    },
    { form },
  );
  await job.drain();
  expect(job.row().status).toBe('completed');
  expect(warnings()).toEqual([expect.stringContaining(`without reaching step "gateway B of ${form}",`)]);
});

test('names with ids do not fill the log', () => {
  for (const name of namesOf(1_000)) warnOfStep('a test', name);
  expect(warnings()).toHaveLength(50);
});
