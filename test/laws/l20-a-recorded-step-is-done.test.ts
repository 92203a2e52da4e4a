// L20: a recorded step is done. Once a step's result is recorded, its work does not run again for that key: not after a
// throw, a crash, a takeover or a redrive.
import { describe, expect, test } from 'vitest';
import { attemptFor } from '../../lib/consumer/whole-event/attempt-for.ts';
import { PoisonMessageError } from '../../lib/core/errors.ts';
import { refOf } from '../../lib/core/words.ts';
import * as attempts from '../../lib/handle/open-attempt.ts';
import { crashAfter } from '../../testing/crash-after.ts';
import { awsError } from '../support/faulty-table.ts';
import { keyed, receiver, receiverFaces } from '../support/receiver-rig.ts';
import { again, failedIds, fifoRecord, record } from '../support/records.ts';
import { faces, middys, type WorldOptions, wholeEvent } from '../support/rig.ts';
import { limit, shipping, throwing } from '../support/shipping.ts';
import { anotherProcess, caught, engineWith, type Law, withoutCondition } from '../support/twins.ts';

const m1 = record('m1');
const busy = throwing(new Error('503'));
const byKey = { key: () => 'A-17' };

async function survivesFailuresAndRedrive(twin: WorldOptions, face = faces[0]) {
  const { w, ship, calls, trouble, redrive, reasons, row } = shipping(twin);
  const deliver = w.consumer(ship, {}, face);
  trouble.mail = busy;
  for (let receives = 1; receives <= 5; receives += 1) await deliver([again(m1, receives)]);
  expect(reasons()).toEqual(['attempts-exhausted']);
  trouble.mail = undefined;
  expect(failedIds(await deliver([redrive({ effects: w.clock.wallMillis() })]))).toEqual([]);
  expect(calls).toEqual(['courier', ...Array(6).fill('mail T1')]);
  expect(row().status).toBe('completed');
  expect(Object.keys(row()).filter((name) => name.startsWith('steps'))).toEqual([]);
}

test.each(faces)('five failures and a redrive with new effects book one courier: %s', (face) =>
  survivesFailuresAndRedrive({}, face),
);

test('a broken twin whose new claim forgets the steps is caught', async () =>
  caught(survivesFailuresAndRedrive({ engine: await engineWith({ carriedSteps: () => undefined }) })));

const survivesCrash: Law<WorldOptions> = async (twin) => {
  const { w, ship, calls } = shipping(twin);
  const doomed = crashAfter('step-work:mail', w.claims);
  await doomed.run(() => w.consumer(ship, { claims: doomed.claims })([m1]));
  await w.clock.pass(62_000);
  expect(failedIds(await w.consumer(ship)([again(m1)]))).toEqual([]);
  expect(calls).toEqual(['courier', 'mail T1', 'mail T1']);
};

test('a crash repeats only the step that it hit', () => survivesCrash({}));

test('a broken twin that leaves steps to the release is caught', () =>
  caught(
    survivesCrash({ store: (store) => ({ ...store, recordSteps: async () => ({ status: 'landed' }) }) }),
  ));

const survivesTakeover: Law<WorldOptions> = async (twin) => {
  const { w, row } = shipping(twin);
  const doomed = crashAfter('claim', w.claims);
  await doomed.run(() => w.consumer(() => {}, { claims: doomed.claims })([m1]));
  await w.clock.pass(62_000);
  const late = { steps: '[{"name":"mail","status":"done","at":1,"result":"1"}]', stepsVersion: 1 };
  w.faults.intercept(async ({ purpose, count, make }) => {
    if (purpose === 'acquire' && count === 2) await w.claims.recordSteps?.(refOf(row()), late, limit);
    return make();
  });
  await w.consumer((_, attempt) => attempt.step('mail', () => 2))([again(m1)]);
  expect(row()).toMatchObject({ status: 'completed', result: '1' });
};

test('a step that lands between the look and the put of a takeover is kept', () => survivesTakeover({}));

test('a broken twin whose takeover ignores new steps is caught', () =>
  caught(survivesTakeover({ table: withoutCondition(/seenStepsVersion/) })));

const survivesReordering: Law<WorldOptions> = async (twin) => {
  const { w, steps } = shipping(twin);
  w.faults.intercept(async ({ purpose, count, make }) => {
    if (purpose === 'recordSteps' && count === 1)
      void w.clock
        .wait(100)
        .then(make)
        .catch(() => {});
    return make();
  });
  let recorded: unknown;
  const deliver = w.consumer(async (_, { step }) => {
    await Promise.all([step('a', () => 1), step('b', () => w.clock.wait(10))]);
    await w.clock.wait(200);
    recorded = steps();
  });
  await w.clock.until(deliver([m1]));
  expect(recorded).toEqual(['a done', 'b done']);
};

test('a copy of a write that arrives late does not erase a step beside it', () => survivesReordering({}));

test('a broken twin that takes any version of the steps is caught', () =>
  caught(survivesReordering({ table: withoutCondition(/stepsVersion >=/) })));

const waitsForItsSteps: Law<WorldOptions> = async (twin) => {
  const { w, steps } = shipping(twin);
  const deliver = w.consumer((_, { step }) =>
    Promise.all([step('fast', busy), step('slow', () => w.clock.wait(900))]),
  );
  await w.clock.until(deliver([m1]));
  await w.clock.pass(1_000);
  expect(steps()).toEqual(['slow done']);
};

test('a step still running when another one fails is recorded', () => waitsForItsSteps({}));

test('a broken twin that releases at the first failure is caught', async () => {
  const openAttempt: typeof attempts.openAttempt = (...given) => ({
    ...attempts.openAttempt(...given),
    finish: (end) => end,
  });
  await caught(waitsForItsSteps({ engine: await engineWith({ openAttempt }) }));
});

async function carriesUnrecorded(twin: WorldOptions, maxAttempts = 5) {
  const { w, ship, calls, steps } = shipping(twin);
  w.faults.intercept(({ purpose, count, make }) =>
    purpose === 'recordSteps' && count > 1 ? Promise.reject(awsError('ThrottlingException')) : make(),
  );
  await w.clock.until(w.consumer(ship, { maxAttempts })([m1], w.clock.context(10_000)));
  expect(calls).toEqual(['courier']);
  expect(steps()).toEqual(['courier done']);
}

test('a release carries what the table did not take, and no further step starts', () =>
  carriesUnrecorded({}));

test('so does a parking', () => carriesUnrecorded({}, 1));

test('a broken twin whose release carries nothing is caught', () =>
  caught(
    carriesUnrecorded({
      store: (store) => ({
        ...store,
        release: (claim, { steps: _, ...rest }) => store.release(claim, rest, limit),
      }),
    }),
  ));

test.each([9_600, 9_900])(
  'a step that ends after the signal, at %i ms of 10,000, is recorded',
  async (millis) => {
    const { w, ship, calls, trouble } = shipping();
    trouble.courier = () => w.clock.wait(millis);
    await w.clock.until(w.consumer(ship)([m1], w.clock.context(10_000)));
    await w.clock.pass(60_000);
    expect(calls).toEqual(['courier']);
    await w.consumer(ship)([again(m1)]);
    expect(calls).toEqual(['courier', 'mail T1']);
  },
);

test('a worker that lost its claim records nothing and starts no further step', async () => {
  const { w, ship, calls, trouble, row, steps } = shipping();
  trouble.courier = () => w.claims.reopen(row(), 'a person', limit);
  expect(failedIds(await w.consumer(ship)([m1]))).toEqual(['m1']);
  expect(calls).toEqual(['courier']);
  expect(steps()).toEqual(['courier started']);
  expect(w.seen.of('fenced-out')).toHaveLength(1);
});

test('a step that finds its claim lost aborts the signal', async () => {
  const { w, ship, trouble, row } = shipping();
  trouble.courier = () => w.claims.reopen(row(), 'a person', limit);
  let reason: unknown;
  await w.consumer(async (message, attempt) => {
    await ship(message, attempt).catch(() => {});
    reason = attempt.signal.reason;
  })([m1]);
  expect(reason).toMatchObject({ name: 'FencedOutError' });
});

test('a worker that wakes after its invocation renews nothing and starts no step', async () => {
  const { w, calls } = shipping();
  const deliver = w.consumer((_, { step }) => {
    w.clock.jump({ wall: 70_000, monotonic: 70_000 });
    return step('mail', () => calls.push('mail'));
  });
  await w.clock.until(deliver([m1], w.clock.context(10_000)));
  expect(calls).toEqual([]);
  expect(w.faults.purposes).not.toContain('renew');
});

test('a worker that was frozen between two steps does not repeat what its successor recorded', async () => {
  const { w, ship, calls } = shipping();
  const successor = w.consumer(ship, {}, 'consumeOnce', await anotherProcess());
  w.faults.intercept(async ({ purpose, count, make }) => {
    const answer = await make();
    if (purpose === 'recordSteps' && count === 2) {
      w.clock.jump({ wall: 70_000 });
      await successor([again(m1)]);
    }
    return answer;
  });
  await w.consumer(ship)([m1]);
  expect(calls).toEqual(['courier', 'mail T1']);
  expect(w.seen.of('fenced-out')).toHaveLength(1);
});

describe('steps belong to their payload', () => {
  async function parked(twin: WorldOptions = {}) {
    const job = shipping(twin);
    const deliver = job.w.consumer(job.ship, byKey);
    job.trouble.mail = throwing(new PoisonMessageError('no such address'));
    await deliver([m1]);
    job.trouble.mail = undefined;
    const couriers = () => job.calls.filter((call) => call === 'courier').length;
    return { ...job, deliver, couriers, release: () => job.w.claims.reopen(job.row(), 'a person', limit) };
  }

  async function afterRelease(body: unknown, expected: number, twin: WorldOptions = {}) {
    const { deliver, release, couriers, row } = await parked(twin);
    await release();
    await deliver([record('m2', { body })]);
    expect([row().status, couriers()]).toEqual(['completed', expected]);
  }

  test('after a release by a person the same payload keeps them', () => afterRelease(m1.body, 1));

  test('another payload starts without them', () => afterRelease({ other: true }, 2));

  test('a broken twin that hands them to any payload is caught', async () =>
    caught(afterRelease({ other: true }, 2, { engine: await engineWith({ inheritsSteps: () => true }) })));

  test('they end when the row expires', async () => {
    const { w, deliver, couriers } = await parked();
    await w.clock.pass(30 * 86_400_000);
    await deliver([record('m2', { body: m1.body, sentAt: new Date(w.clock.wallMillis()) })]);
    expect(couriers()).toBe(2);
  });
});

test.each(middys)(
  'a handler of whole events keeps the steps of a message that goes back unsettled: %s',
  async (_, middy) => {
    const { w, ship, calls } = shipping();
    let isHeadFailing = true;
    const deliver = wholeEvent(middy, w.options(), ({ Records }) =>
      Promise.allSettled(
        Records.map(async (one) => {
          if (one.messageId === 'a1') return isHeadFailing && busy();
          await ship(one, attemptFor(one));
          return attemptFor(one).transaction.put({ TableName: 'ledger', Item: { id: 'a2' } });
        }),
      ),
    );
    const group = [fifoRecord('a1'), fifoRecord('a2')];
    expect(failedIds(await deliver(group))).toEqual(['a1', 'a2']);
    isHeadFailing = false;
    expect(failedIds(await deliver(group.map((one) => again(one))))).toEqual([]);
    expect(calls).toEqual(['courier', 'mail T1']);
  },
);

test.each(receiverFaces)('the retry of a request skips its steps: %s', async (face) => {
  const { w, ship, calls, trouble } = shipping();
  const ask = receiver(w, ship as never, { face });
  trouble.mail = busy;
  await expect(ask(keyed('k'))).rejects.toThrow('503');
  trouble.mail = undefined;
  await ask(keyed('k'));
  expect(calls).toEqual(['courier', 'mail T1', 'mail T1']);
});
