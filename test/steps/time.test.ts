import { describe, expect, test } from 'vitest';
import type { ClaimRow } from '../../lib/core/words.ts';
import type { StepOptions } from '../../lib/index.ts';
import { awsError } from '../support/faulty-table.ts';
import { again, failedIds, record } from '../support/records.ts';
import {
  forms,
  ignore,
  namesOf,
  queueForms,
  type Setup,
  type StepJob,
  stepJob,
} from '../support/step-forms.ts';
import { caught, engineWith } from '../support/twins.ts';

const once = { atMostOnce: true };

/** Steps in a row, in a function of 3 s with one attempt. Steps with options fail when they were aborted. */
function longJob(count: number, millis: number, setup: Setup, options?: StepOptions) {
  const started: string[] = [];
  const job: StepJob = stepJob(
    async ({ step, signal }) => {
      for (const name of namesOf(count)) {
        const work = async () => {
          started.push(name);
          await job.w.clock.wait(millis);
          if (options !== undefined) signal.throwIfAborted();
        };
        await step(name, work, options);
      }
    },
    { timeoutMillis: 3_000, options: { maxAttempts: 1 }, ...setup },
  );
  return { ...job, started };
}

async function finishes(...given: Parameters<typeof longJob>) {
  const job = longJob(...given);
  await job.drain();
  expect([job.row().status, job.started]).toEqual(['completed', namesOf(given[0])]);
  return job;
}

describe.each(forms)('progress is no failure: %s', (form) => {
  test('two steps in each invocation', async () => {
    const { waitsSeconds } = await finishes(14, 1_300, { form });
    expect(Math.max(...waitsSeconds)).toBeLessThanOrEqual(1);
  });

  test('a step that outlives each invocation', async () => {
    const { waitsSeconds } = await finishes(14, 1_200, { form });
    expect(Math.max(...waitsSeconds)).toBeLessThanOrEqual(3);
  });

  test.each([400, 900, 2_400])('steps of %i ms that must not repeat are never aborted', async (millis) => {
    await finishes(10, millis, { form }, once);
  });
});

test("abandoned: 'park' is paced too", async () => {
  await finishes(10, 900, {}, { abandoned: 'park' });
});

test.each([
  [1_300, { continuation: ignore }],
  [1_200, { countedAttempts: ({ attempts }: ClaimRow) => attempts }],
])('a broken twin that counts progress is caught, at %i ms', async (millis, twin) =>
  caught(finishes(14, millis, { engine: await engineWith(twin) }).then(ignore)),
);

test.each([2_600, 60_000])('a step of %i ms that never fits uses the attempts', async (millis) => {
  const job = longJob(1, millis, { options: { maxAttempts: 3 } }, {});
  await job.drain();
  expect([job.reasons(), job.started.length]).toEqual([['attempts-exhausted'], 3]);
});

test('the steps of an earlier attempt are no progress', async () => {
  const numbers: unknown[] = [];
  const job = stepJob(
    async ({ step, number }) => {
      numbers.push(number);
      await step('quick', ignore);
      await step('stuck', () => new Promise(ignore));
    },
    { options: { maxAttempts: 2 } },
  );
  await job.drain();
  expect([job.reasons(), numbers]).toEqual([['attempts-exhausted'], [1, 1, 2]]);
});

test('an attempt that is not counted is still the previous attempt', async () => {
  const job: StepJob = stepJob(async ({ step, number, previousAttempt }) => {
    await step('slow', () => job.w.clock.wait(9_600));
    return step('next', () => [number, previousAttempt !== undefined]);
  });
  await job.drain();
  expect(job.row().result).toBe('[1,true]');
});

test('the last delivery parks, and a redrive goes on', async () => {
  const job = longJob(6, 900, { sqs: { maxReceiveCount: 2 } }, once);
  await job.drain();
  job.redrive();
  await job.drain();
  expect([job.reasons(), job.started]).toEqual([['last-delivery'], namesOf(6)]);
});

test('a table that takes no start uses receives but no attempt', async () => {
  const job = longJob(1, 0, { sqs: { maxReceiveCount: 3 } }, once);
  job.w.faults.intercept(({ purpose, make }) =>
    purpose === 'recordSteps' ? Promise.reject(awsError('ThrottlingException')) : make(),
  );
  await job.drain();
  expect([job.row().reason, job.started, job.waitsSeconds.length]).toEqual(['last-delivery', [], 2]);
});

test("an attempt's first new step is not held to the pace of another message", async () => {
  const millis = [6_000, 10];
  const job: StepJob = stepJob(({ step }) => step('van', () => job.w.clock.wait(millis.shift() ?? 0), once), {
    form: 'failure list',
  });
  const answer = job.consumer()([record('m1'), record('m2')], job.w.clock.context(10_000));
  expect(failedIds(await job.w.clock.until(answer))).toEqual([]);
});

test.each(queueForms)('no message is parked for the time that its batch takes: %s', async (form) => {
  const { w, consumer, reasons, started } = longJob(4, 400, { form }, once);
  let batch = namesOf(10).map((id) => record(id));
  for (let round = 0; round < 20 && batch.length > 0; round += 1) {
    const failed = await w.clock.until(consumer()(batch, w.clock.context(3_000)).then(failedIds, ignore));
    batch = batch.filter(({ messageId }) => failed?.includes(messageId) ?? true).map((one) => again(one));
  }
  expect([batch, reasons(), started.length]).toEqual([[], [], 40]);
});
