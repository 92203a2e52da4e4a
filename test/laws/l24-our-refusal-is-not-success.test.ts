// L24: if we refused to start a step, or a step's end is still unknown, the message is not done, whatever the handler
// catches or returns.
import { describe, expect, test } from 'vitest';
import { type Attempt, PoisonMessageError } from '../../lib/index.ts';
import { awsError } from '../support/faulty-table.ts';
import { fetchFailed, throwing } from '../support/shipping.ts';
import { forms, ignore, namesOf, type Setup, type StepJob, stepJob } from '../support/step-forms.ts';
import { caught, engineWith, type Law } from '../support/twins.ts';

function mailing(count: number, setup: Setup) {
  const sent: string[] = [];
  const job: StepJob = stepJob(async ({ step }) => {
    for (const name of namesOf(count))
      await step(name, () => job.w.clock.wait(100).then(() => sent.push(name))).catch(ignore);
  }, setup);
  return { ...job, sent };
}

const clauses: Record<string, Law<Setup>> = {
  async 'steps without time run in a later attempt'(setup) {
    const { drain, sent, row } = mailing(40, { ...setup, timeoutMillis: 3_000 });
    await drain();
    expect([sent, row().status]).toEqual([namesOf(40), 'completed']);
  },

  async 'steps without a table run in a later attempt, and use none'(setup) {
    const { w, deliver, drain, sent, row } = mailing(3, { ...setup, options: { maxAttempts: 1 } });
    w.faults.intercept(({ purpose, make }) =>
      purpose === 'recordSteps' ? Promise.reject(awsError('ThrottlingException')) : make(),
    );
    expect([await deliver(), row().attempts]).toEqual([false, 0]);
    w.faults.heal();
    await drain();
    expect([sent, row().status]).toEqual([namesOf(3), 'completed']);
  },

  async 'steps beyond the limit are not dropped'(setup) {
    const job = stepJob(
      ({ step }) => Promise.allSettled(namesOf(120).map((name) => step(name, ignore))),
      setup,
    );
    await job.deliver();
    expect(job.steps()).toHaveLength(100);
    expect(job.row().lastError).toMatch(/^LimitExceededError.*recipes\.md#pay-a-long-list/);
  },

  async 'a last step that we abort is not done'(setup) {
    const job = stepJob(({ step, signal }) => {
      const send = () => new Promise((_, reject) => signal.addEventListener('abort', reject));
      return step('mail', send).catch(ignore);
    }, setup);
    expect([await job.deliver(), job.row().status]).toEqual([false, 'released']);
  },

  async 'a step whose end is unknown is not done'(setup) {
    const job = stepJob(
      ({ step }) => step('van', throwing('oops'), { atMostOnce: true }).catch(ignore),
      setup,
    );
    await job.deliver();
    expect(job.steps()).toEqual(['van started']);
  },
};

describe.each(Object.entries(clauses))('%s', (_, clause) => {
  test.each(forms)('%s', (form) => clause({ form }));

  test('a broken twin that believes the handler is caught', async () =>
    caught(clause({ engine: await engineWith({ failIfInterrupted: (handler: unknown) => handler }) })));
});

test.each<[string, (attempt: Attempt) => Promise<unknown>, Setup]>([
  ['used twice', ({ step }) => step('a', ignore).then(() => step('a', ignore)), {}],
  ['1 to 128 characters', ({ step }) => step('', ignore), {}],
  ['add atMostOnce', ({ step }) => step('a', ignore, { notDone: () => true }), {}],
  ["give claim: 'first'", ({ step }) => step('a', ignore), { options: { claim: 'with-commit' } }],
  ['recordSteps', ({ step }) => step('a', ignore), { store: ({ recordSteps: _, ...rest }) => rest }],
])('a misuse that is caught is reported, and no fallback step starts: %s', async (words, misuse, setup) => {
  const calls: string[] = [];
  const { w, deliver } = stepJob(
    (attempt) => misuse(attempt).catch(() => attempt.step('b', () => calls.push('b')).catch(ignore)),
    setup,
  );
  await deliver();
  expect([calls, w.seen.of('completed')]).toEqual([[], []]);
  expect(w.seen.events.find(({ error }) => error)?.error?.message).toContain(words);
});

test.each(forms)("the handler may still catch a failure of the step's own: %s", async (form) => {
  const job = stepJob(({ step }) => step('mail', throwing(new Error('bad address'))).catch(ignore), { form });
  expect([await job.deliver(), job.row().status]).toEqual([true, 'completed']);
});

test('a step that must not repeat and is left running is not done', async () => {
  const job = stepJob(({ step }) => void step('van', () => new Promise(ignore), { atMostOnce: true }));
  await job.drain();
  expect(job.reasons()).toEqual(['step-unknown']);
});

test.each([
  ['poison', new PoisonMessageError('undone'), {}],
  ['abandoned', fetchFailed('ECONNRESET'), { abandoned: 'park' }],
] as const)('a refusal does not hide an error that parks as %s', async (reason, error, options) => {
  const job: StepJob = stepJob(
    async ({ step }) => {
      await step('slow', () => job.w.clock.wait(6_000));
      await step('van', ignore, { atMostOnce: true }).catch(throwing(error));
    },
    { options },
  );
  await job.deliver();
  expect(job.reasons()).toEqual([reason]);
});
