import type { Attempt } from '../../lib/api/attempt.ts';
import { readSteps } from '../../lib/core/steps.ts';
import type { ClaimRow } from '../../lib/core/words.ts';
import { answerSteps, type StepAnswer } from '../../lib/steps/step-answers.ts';
import { deadLetterOf, parkedIn, redriven, storiesIn } from './parking/dead-letters.ts';
import { type WorldOptions, world } from './rig.ts';

export const limit = { timeoutMillis: 1_000 };

/** A world with the order job: a courier that must not be booked twice, then a mail. */
export function shipping(twin: WorldOptions = {}) {
  const w = world({ ...twin, sqs: { maxReceiveCount: 100 } });
  const calls: string[] = [];
  /** What a provider does once it has the call. */
  const trouble: Partial<Record<'courier' | 'mail', (() => unknown) | undefined>> = {};
  const ship = async (_: unknown, attempt: Attempt) => {
    const book = async () => {
      calls.push('courier');
      await trouble.courier?.();
      return { trackingId: `T${calls.length}` };
    };
    const booking = await attempt.step('courier', book, { abandoned: 'park' });
    await attempt.step('mail', async () => {
      calls.push(`mail ${booking.trackingId}`);
      await trouble.mail?.();
    });
  };
  const row = () => w.rows()[0] as ClaimRow;
  return {
    w,
    calls,
    trouble,
    ship,
    row,
    steps: () => readSteps(row()).map(({ name, status }) => `${name} ${status}`),
    reasons: () => storiesIn(w).map((story) => story?.reason),
    answer: (...answers: StepAnswer[]) => answerSteps(w.claims, row(), answers, limit),
    /** The latest dead letter, as it comes back. */
    redrive(more?: Parameters<typeof redriven>[2]) {
      const parked = parkedIn(w).at(-1);
      if (parked === undefined) throw new Error('nothing was parked');
      return redriven(
        deadLetterOf(parked, 'a letter', w.clock.wallMillis()),
        `back-${parkedIn(w).length}`,
        more,
      );
    },
  };
}

export const throwing = (error: unknown) => () => Promise.reject(error);

/** What `fetch` throws for a fault of the network. */
export const fetchFailed = (code: string) =>
  new TypeError('fetch failed', { cause: Object.assign(new Error(code), { code }) });
