// L20, for a step with abandoned: 'park'. When its end is unknown, it runs again only after a person has said so.
import { expect, test } from 'vitest';
import * as product from '../../lib/consumer/consumer.ts';
import { StepUnknownError, StepUsageError } from '../../lib/core/errors.ts';
import { refOf } from '../../lib/core/words.ts';
import { answerSteps } from '../../lib/steps/step-answers.ts';
import { type CrashPoint, crashAfter } from '../../testing/crash-after.ts';
import { awsError } from '../support/faulty-table.ts';
import { storiesIn } from '../support/parking/dead-letters.ts';
import { keyed, receiver } from '../support/receiver-rig.ts';
import { again, failedIds, record } from '../support/records.ts';
import type { WorldOptions } from '../support/rig.ts';
import { fetchFailed, limit, shipping, throwing } from '../support/shipping.ts';
import { caught, engineWith } from '../support/twins.ts';

const m1 = record('m1');
const done = { name: 'courier', status: 'done', result: { trackingId: 'by phone' } } as const;

async function crashed(point: CrashPoint, options = {}, twin: WorldOptions = {}) {
  const job = shipping(twin);
  const { w, ship } = job;
  const doomed = crashAfter(point, w.claims);
  await doomed.run(() =>
    w.consumer(ship, { ...options, claims: doomed.claims }, 'consumeOnce', product)([m1]),
  );
  await w.clock.pass(62_000);
  return { ...job, deliver: w.consumer(ship, options) };
}

async function parksAfterCrash(options = {}, twin: WorldOptions = {}) {
  const job = await crashed('step-work:courier', options, twin);
  await job.deliver([again(m1)]);
  expect(job.calls).toEqual(['courier']);
  expect(storiesIn(job.w)).toMatchObject([
    { reason: 'step-unknown', error: { message: expect.stringContaining('step "courier"') } },
  ]);
  return job;
}

test.each([{}, { maxAttempts: 1 }, { abandoned: 'park' }])(
  'a crash inside parks the message, and the answer finishes it: %j',
  async (options) => {
    const { deliver, answer, redrive, calls, row } = await parksAfterCrash(options);
    await answer(done);
    await deliver([redrive()]);
    expect(calls).toEqual(['courier', 'mail by phone']);
    expect(row().status).toBe('completed');
  },
);

test('a broken twin that overlooks a started step is caught', async () => {
  const engine = await engineWith({ readSteps: () => [] });
  await caught(parksAfterCrash({}, { engine }).then(() => {}));
});

test.each(['claim', 'step-result:courier', 'work'] as const)(
  'a crash outside parks nothing: %s',
  async (point) => {
    const { deliver, calls, reasons } = await crashed(point);
    expect(failedIds(await deliver([again(m1)]))).toEqual([]);
    expect([calls, reasons()]).toEqual([['courier', 'mail T1'], []]);
  },
);

test('without an answer nothing runs it: no redrive, no copy, no release', async () => {
  const { w, deliver, answer, redrive, calls, reasons, row } = await parksAfterCrash({ key: () => 'A-17' });
  await deliver([redrive({ effects: w.clock.wallMillis() })]);
  await deliver([record('m2', { body: m1.body, sentAt: new Date(w.clock.wallMillis()) })]);
  await w.claims.reopen(row(), 'a person', limit);
  await deliver([redrive()]);
  expect([calls, reasons()]).toEqual([['courier'], Array(4).fill('step-unknown')]);
  await answer({ name: 'courier', status: 'again' });
  await deliver([redrive()]);
  expect(calls).toEqual(['courier', 'courier', 'mail T2']);
});

async function parksWhenCutOff(error: unknown, twin: WorldOptions = {}) {
  const { w, ship, trouble, reasons, steps } = shipping(twin);
  trouble.courier = throwing(error);
  await w.consumer((message, attempt) => ship(message, attempt).catch(() => 'swallowed'))([m1]);
  expect([reasons(), steps()]).toEqual([['step-unknown'], ['courier started']]);
}

test.each([
  new DOMException('too slow', 'TimeoutError'),
  new DOMException('stopped', 'AbortError'),
  'timeout',
  new Error('courier timed out'),
  fetchFailed('UND_ERR_SOCKET'),
  new Error('the gateway gave up', { cause: new Response(null, { status: 504 }) }),
  Object.assign(new Error('stream has been aborted'), { name: 'AxiosError', code: 'ERR_BAD_RESPONSE' }),
  new StepUnknownError('the answer cannot be read'),
  new StepUsageError('a misuse after the call'),
  new Error('booking failed', { cause: fetchFailed('ECONNRESET') }),
])('a call that is cut off parks at once, even if the handler catches it: %s', (error) =>
  parksWhenCutOff(error),
);

test('after the signal, any error leaves the end unknown', async () => {
  const { w, ship, trouble, reasons, steps } = shipping();
  trouble.courier = () => w.clock.wait(9_600).then(throwing(new Error('no booking')));
  await w.clock.until(w.consumer(ship)([m1], w.clock.context(10_000)));
  expect([reasons(), steps()]).toEqual([['step-unknown'], ['courier started']]);
});

test('no fallback step starts after a step whose end is unknown', async () => {
  const { w, ship, trouble, calls } = shipping();
  trouble.courier = throwing(fetchFailed('ECONNRESET'));
  await w.consumer((message, attempt) =>
    ship(message, attempt).catch(() => attempt.step('van', () => calls.push('van'))),
  )([m1]);
  expect(calls).toEqual(['courier']);
});

test('a broken twin that takes a broken connection for a refusal is caught', async () =>
  caught(
    parksWhenCutOff(fetchFailed('ECONNRESET'), { engine: await engineWith({ isCutOff: () => false }) }),
  ));

test.each([
  new Error('503'),
  fetchFailed('ECONNREFUSED'),
  fetchFailed('ENOTFOUND'),
  Object.assign(new Error('no SMTP server'), { code: 'ESOCKET', syscall: 'connect' }),
  Object.assign(new Error('slow down'), { name: 'LimitExceededError' }),
])('a refusal is retried: %s', async (error) => {
  const { w, ship, trouble, calls } = shipping();
  trouble.courier = throwing(error);
  expect(failedIds(await w.consumer(ship)([m1]))).toEqual(['m1']);
  trouble.courier = undefined;
  await w.consumer(ship)([again(m1)]);
  expect(calls).toEqual(['courier', 'courier', 'mail T2']);
});

test('a refusal is recorded before the handler goes on, so a later crash parks nothing', async () => {
  const { w, ship, trouble, steps, row } = shipping();
  trouble.courier = throwing(new Error('503'));
  await w.consumer((message, attempt) => ship(message, attempt).catch(steps))([m1]);
  expect(row().result).toBe('[]');
});

test('it does not run if the signal came while its start was written', async () => {
  const { w, ship, calls, steps } = shipping();
  w.faults.intercept(({ purpose, make }) =>
    purpose === 'recordSteps' ? w.clock.wait(520).then(make) : make(),
  );
  const deliver = w.consumer((message, attempt) => w.clock.wait(8_990).then(() => ship(message, attempt)));
  await w.clock.until(deliver([m1], w.clock.context(10_000)));
  expect([calls, steps()]).toEqual([[], []]);
});

test('it does not run before its start is known to be recorded, and is not unknown for that', async () => {
  const { w, ship, calls, steps } = shipping();
  w.faults.intercept(({ purpose, make }) =>
    purpose === 'recordSteps' ? make().finally(throwing(awsError('TimeoutError'))) : make(),
  );
  await w.clock.until(w.consumer(ship)([m1], w.clock.context(10_000)));
  expect([calls, steps()]).toEqual([[], []]);
});

test('a request is refused until a person has answered', async () => {
  const { w, ship, trouble, calls, answer } = shipping();
  const ask = receiver(w, ship as never);
  trouble.courier = throwing(fetchFailed('ECONNRESET'));
  for (const _ of [1, 2]) expect(String((await ask(keyed('k'))).body)).toContain('#step-unknown');
  await answer(done);
  await ask(keyed('k'));
  expect(calls).toEqual(['courier', 'mail by phone']);
});

test('an answer can be repeated and corrected, but not misspelt or given twice', async () => {
  const { answer } = await parksAfterCrash();
  await expect(answer({ name: 'corier', status: 'again' })).rejects.toThrow('need an answer: "courier"');
  await expect(answer(done, { name: 'courier', status: 'again' })).rejects.toThrow('two answers');
  await expect(answer({ ...done, result: 'x'.repeat(70_000) })).rejects.toThrow('the limit is 65536');
  expect(await answer(done)).toEqual(await answer(done));
  expect((await answer({ ...done, result: 17 })).steps).toContain('"result":"17"');
  await expect(answer({ name: 'courier', status: 'again' })).rejects.toThrow('never runs again');
});

test('an answer does not replace a result that the work returned', async () => {
  const { answer } = await crashed('step-result:courier');
  await expect(answer(done)).rejects.toThrow('another result');
});

test('a late worker does not overwrite an answer, whatever version its steps have', async () => {
  const { w, row, steps, answer } = await crashed('step-work:courier');
  const worker = refOf(row());
  await answer(done);
  const landing = await w.claims.recordSteps?.(worker, { steps: '[]', stepsVersion: 9 }, limit);
  expect([landing?.status, steps()]).toEqual(['refused', ['courier done']]);
});

test('an answer does not erase a result that a late worker has just recorded', async () => {
  const { w, row, steps } = await crashed('step-work:courier');
  const seen = row();
  await w.claims.recordSteps?.(
    refOf(seen),
    { steps: '[{"name":"courier","status":"done"}]', stepsVersion: 2 },
    limit,
  );
  await expect(answerSteps(w.claims, seen, [{ name: 'courier', status: 'again' }], limit)).rejects.toThrow(
    'changed',
  );
  expect(steps()).toEqual(['courier done']);
});

test("under a consumer's abandoned: 'park', a refusal does not hide a step beside it that was cut off", async () => {
  const { w, reasons } = shipping();
  const pay = () => w.clock.wait(100).then(throwing(fetchFailed('ECONNRESET')));
  const deliver = w.consumer(
    (_, { step }) => Promise.all([step('mail', throwing(new Error('503'))), step('pay', pay)]),
    { abandoned: 'park' },
  );
  await w.clock.until(deliver([m1]));
  expect(reasons()).toEqual(['abandoned']);
});
