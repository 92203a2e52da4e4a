// L25, with reconcile: the provider's "not done" is evidence once its lookup has had time to catch up.
import { describe, expect, test } from 'vitest';
import type { ClaimRow } from '../../lib/core/words.ts';
import { isTransient, PoisonMessageError, type StepOptions } from '../../lib/index.ts';
import { answerSteps } from '../../lib/steps/step-answers.ts';
import { limit, throwing } from '../support/shipping.ts';
import {
  forms,
  httpError,
  ignore,
  queueForms,
  type Setup,
  type StepJob,
  stepJob,
} from '../support/step-forms.ts';
import { caught, engineWith, type Law } from '../support/twins.ts';

interface Courier {
  /** How its next calls fail. */
  readonly faults: ('before booking' | 'after booking')[];
  lagMillis: number;
  /** Replaces its lookup. */
  find?: (() => unknown) | undefined;
  options?: StepOptions;
  isSkipped?: boolean;
}

/** Books a van and mails its number. The handler catches every error, and then tries another way. */
function shipping(faults: Courier['faults'], setup: Setup = {}) {
  const courier: Courier = { faults, lagMillis: 50_000 };
  const bookedAt: number[] = [];
  const mails: unknown[] = [];
  const now = () => job.w.clock.wallMillis();
  const book = () => {
    const fault = faults.shift();
    if (fault !== 'before booking') bookedAt.push(now());
    if (fault !== undefined) throw httpError(502);
    return 'booked';
  };
  const find = () =>
    bookedAt.some((at) => at + courier.lagMillis <= now())
      ? { done: true, result: 'found' }
      : { done: false };
  const job: StepJob = stepJob(async ({ step }) => {
    if (courier.isSkipped) return;
    const options = { atMostOnce: true, reconcile: (courier.find ?? find) as never, ...courier.options };
    const van = await step('van', book, options).catch(() => 'no van');
    await step('mail', () => mails.push(van)).catch(ignore);
  }, setup);
  return {
    ...job,
    courier,
    async expectShipped(how: string) {
      await job.drain();
      expect([bookedAt.length, mails, job.row().status]).toEqual([1, [how], 'completed']);
    },
  };
}

const waitsForTheLookup: Law<Setup> = async (setup) => {
  const job = shipping(['after booking'], { ...setup, options: { maxAttempts: 2 } });
  for (let count = 0; count < 4; count += 1) {
    await job.deliver();
    await job.w.clock.pass(10_000);
  }
  expect([job.waitsSeconds, job.row().attempts]).toEqual([[60, 50, 40, 30], 1]);
  await job.expectShipped('found');
};

const countsFromTheLease: Law<Setup> = async (setup) => {
  const job = shipping([], { ...setup, timeoutMillis: 300_000 });
  job.courier.lagMillis = 355_000;
  await job.crash('step-work:van');
  await job.w.clock.pass(311_000);
  await job.deliver();
  await job.w.clock.pass(10_000);
  await job.expectShipped('found');
  expect(job.waitsSeconds).toEqual([50, 40]);
};

describe.each(forms)('%s', (form) => {
  test('a booking that is found is recorded', () =>
    shipping(['after booking'], { form }).expectShipped('found'));

  test('one that is not found runs again', () =>
    shipping(['before booking'], { form }).expectShipped('booked'));

  test('an early "no" does not count, and uses no attempt', () => waitsForTheLookup({ form }));

  test('after a crash the wait counts from the end of that lease', () => countsFromTheLease({ form }));

  test('a second start has a wait of its own', async () => {
    const job = shipping(['before booking'], { form });
    await job.deliver();
    await job.w.clock.pass(60_000);
    await job.crash('step-work:van');
    await job.w.clock.pass(15_000);
    await job.expectShipped('found');
  });

  test('a lookup that throws is a failure', async () => {
    const job = shipping(['after booking'], { form });
    job.courier.find = throwing(httpError(404));
    await job.deliver();
    await job.w.clock.pass(60_000);
    await job.deliver();
    expect(job.row()).toMatchObject({ attempts: 2, lastError: expect.stringContaining('404') });
    job.courier.find = undefined;
    await job.expectShipped('found');
  });

  test('a handler that returns without reaching the step is not done', async () => {
    const job = shipping(['after booking'], { form });
    await job.deliver();
    job.courier.isSkipped = true;
    await job.deliver();
    expect(job.steps()).toEqual(['van started']);
    expect(job.row().lastError).toMatch(/^StepUnknownError.*"van".*without reaching/);
  });
});

test('a broken twin that believes an early "no" is caught', async () =>
  caught(waitsForTheLookup({ engine: await engineWith({ reconcileTime: () => 0 }) })));

test('a broken twin that forgets the lease is caught', async () =>
  caught(
    countsFromTheLease({ engine: await engineWith({ dateUnknownEnds: ({ steps }: ClaimRow) => steps }) }),
  ));

test('a "no" counts by when it was asked, not by when it came', async () => {
  const job = shipping(['after booking'], { timeoutMillis: 300_000 });
  job.courier.find = () => job.w.clock.wait(70_000).then(() => ({ done: false }));
  await job.deliver();
  await job.deliver();
  job.courier.find = undefined;
  await job.expectShipped('found');
});

test('a release by a person does not shorten the wait', async () => {
  const job = shipping([], { timeoutMillis: 300_000 });
  job.courier.lagMillis = 355_000;
  await job.crash('step-work:van');
  await job.w.claims.reopen(job.row(), 'a person', limit);
  await job.expectShipped('found');
});

test('reconcileAfterSeconds sets the wait', async () => {
  const job = shipping(['after booking']);
  Object.assign(job.courier, { lagMillis: 500_000, options: { reconcileAfterSeconds: 600 } });
  await job.expectShipped('found');
  expect(job.waitsSeconds).toEqual([600]);
});

test.each([undefined, null, false, {}, { done: 0 }, { done: 'true' }, { done: true, value: 'T1' }])(
  'any other answer is an error: %j',
  async (answer) => {
    const { courier, drain, row, steps } = shipping(['after booking']);
    courier.find = () => answer;
    await drain();
    expect([row().reason, steps()]).toEqual(['step-unknown', ['van started']]);
    expect(row().lastError).toContain('must return { done: true, result }');
  },
);

describe.each<[string, Setup]>([
  ['attempts', { options: { maxAttempts: 2 } }],
  ['receives', { sqs: { maxReceiveCount: 2 } }],
  ['the time for an outage', { options: { outage: { when: isTransient, maxSeconds: 120 } } }],
])('at the end of %s it is parked as step-unknown, and a plain redrive asks again', (_, setup) => {
  test.each(queueForms)('%s', async (form) => {
    const job = shipping(['after booking'], { ...setup, form });
    job.courier.find = throwing(httpError(503));
    await job.drain();
    job.courier.find = undefined;
    job.redrive();
    await job.expectShipped('found');
    expect(job.reasons()).toEqual(['step-unknown']);
  });
});

test("a crash in the last attempt is parked as step-unknown, and a person's answer works", async () => {
  const job = shipping([], { options: { maxAttempts: 1 } });
  await job.crash('step-work:van');
  await job.drain();
  await answerSteps(job.w.claims, job.row(), [{ name: 'van', status: 'done', result: 'by phone' }], limit);
  job.redrive();
  await job.expectShipped('by phone');
  expect(job.reasons()).toEqual(['step-unknown']);
});

test.each(queueForms)('an outage of the work or of the lookup uses no attempt: %s', async (form) => {
  const options = { maxAttempts: 1, outage: { when: isTransient } };
  const job = shipping(['before booking', 'after booking'], { form, options });
  job.courier.find = throwing(httpError(503));
  await job.deliver();
  await job.deliver();
  job.courier.find = undefined;
  await job.expectShipped('found');
});

test.each([{ reconcile: undefined }, { reconcile: undefined, atMostOnce: false }])(
  'a deployment that removes reconcile parks the step: %j',
  async (options) => {
    const job = shipping(['after booking']);
    await job.deliver();
    job.courier.options = options;
    await job.drain();
    expect([job.reasons(), job.steps()]).toEqual([['step-unknown'], ['van started']]);
  },
);

test('a whole-event handler that is not started has not missed the step', async () => {
  const readMillis = [0, 9_200];
  const parse = () => job.w.clock.wait(readMillis.shift() ?? 0) as never;
  const job: ReturnType<typeof shipping> = shipping(['after booking'], {
    form: 'whole event',
    options: { parse },
  });
  await job.expectShipped('found');
});

test('a claim that is given back unrun does not restart the wait', async () => {
  const isSlow = [false, true];
  const parse = () => (isSlow.shift() ? job.w.clock.wait(9_200) : undefined) as never;
  const job: ReturnType<typeof shipping> = shipping([], { form: 'whole event', options: { parse } });
  await job.crash('step-start:van');
  await job.w.clock.pass(100_000);
  await job.expectShipped('booked');
  expect(job.waitsSeconds).toEqual([0]);
});

test('a handler that gives up on an unknown end is parked as step-unknown', async () => {
  const options = { atMostOnce: true, reconcile: throwing('asked') };
  const { deliver, row } = stepJob(({ step }) =>
    step('van', throwing('oops'), options).catch(throwing(new PoisonMessageError('refunded'))),
  );
  await deliver();
  expect(row()).toMatchObject({ reason: 'step-unknown', lastError: expect.stringContaining('refunded') });
});

test("a request's row is kept through a crash before its lookup", async () => {
  const job = shipping(['after booking'], { form: 'receiveOnce' });
  await job.deliver();
  await job.crash('claim');
  await job.w.clock.pass(30 * 86_400_000);
  await job.expectShipped('found');
});

test('a healthy step costs two writes and no lookup', async () => {
  const { w, deliver } = stepJob(({ step }) =>
    step('van', ignore, { atMostOnce: true, reconcile: throwing('asked') }),
  );
  await deliver();
  expect(w.faults.purposes).toEqual(['acquire', 'recordSteps', 'recordSteps', 'settle']);
});
