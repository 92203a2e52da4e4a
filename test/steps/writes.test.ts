import { expect, test } from 'vitest';
import { readSteps } from '../../lib/core/steps.ts';
import { hang } from '../support/faulty-table.ts';
import { throwing } from '../support/shipping.ts';
import { ignore, namesOf, type StepJob, stepJob } from '../support/step-forms.ts';

/** Steps side by side that end within 10 ms, and a table that takes as long. */
async function writesOf(count: number, atMostOnce: boolean) {
  const writes = { bytes: 0, inFlight: 0, mostInFlight: 0, unrecorded: 0 };
  const job: StepJob = stepJob(({ step }) =>
    Promise.all(
      namesOf(count).map(async (name, place) => {
        await step(name, () => job.w.clock.wait(place % 10).then(() => 'x'.repeat(600)), { atMostOnce });
        if (!job.steps().includes(`${name} done`)) writes.unrecorded += 1;
      }),
    ),
  );
  job.w.faults.intercept(async ({ purpose, statement, make }) => {
    if (purpose !== 'recordSteps') return make();
    writes.bytes += JSON.stringify(statement).length;
    writes.inFlight += 1;
    writes.mostInFlight = Math.max(writes.mostInFlight, writes.inFlight);
    await job.w.clock.wait(10);
    writes.inFlight -= 1;
    return make();
  });
  expect(await job.deliver()).toBe(true);
  return writes;
}

test.each([false, true])('steps side by side share their writes, with atMostOnce: %s', async (atMostOnce) => {
  const [few, many] = [await writesOf(10, atMostOnce), await writesOf(100, atMostOnce)];
  expect(many).toMatchObject({ mostInFlight: 1, unrecorded: 0 });
  expect(many.bytes / few.bytes).toBeLessThan(15);
});

test('no work starts on a shared write that failed, and time is left for the release', async () => {
  const started: string[] = [];
  const job: StepJob = stepJob(({ step }) =>
    namesOf(3).map(async (name, place) => {
      await job.w.clock.wait(place);
      await step(name, () => started.push(name), { atMostOnce: true });
    }),
  );
  job.w.faults.intercept(({ purpose, make, signal }) =>
    purpose === 'recordSteps' ? make().finally(() => hang(signal)) : make(),
  );
  await job.deliver();
  expect([started, job.steps(), job.row().status]).toEqual([[], [], 'released']);
});

test('a step whose start is being written does not run after an unknown end beside it', async () => {
  const job: StepJob = stepJob(({ step }) => [
    step('van', throwing('oops'), { atMostOnce: true }),
    job.w.clock.wait(5).then(() => step('ship', ignore, { atMostOnce: true })),
  ]);
  job.w.faults.intercept(({ make }) => job.w.clock.wait(10).then(make));
  await job.deliver();
  expect(job.steps()).toEqual(['van started']);
});

test('members of a step that this version does not know are kept', async () => {
  const job = stepJob(({ step }) =>
    step('dGVh==', ignore, { atMostOnce: true, reconcile: () => ({ done: true }) }).then(throwing('later')),
  );
  await job.crash('step-work:dGVh==');
  job.w.seed({ ...job.row(), steps: JSON.stringify([{ ...readSteps(job.row())[0], note: 'kept' }]) });
  await job.w.clock.pass(15_000);
  await job.deliver();
  expect(readSteps(job.row())).toEqual([
    { name: 'dGVh==', status: 'done', at: expect.any(Number), note: 'kept' },
  ]);
});
