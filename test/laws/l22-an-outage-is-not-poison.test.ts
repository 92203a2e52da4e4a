// L22: an error that the user calls an outage uses no attempt. The message waits, visibly, and is parked with a reason
// before SQS would move or delete it.

import { describe, expect, test } from 'vitest';
import { isTransient, PoisonMessageError, RetryLaterError } from '../../lib/index.ts';
import { outageWaitMillis } from '../../lib/settle/outage.ts';
import { startMillis } from '../support/hand-clock.ts';
import { storiesIn } from '../support/parking/dead-letters.ts';
import { fifoRecord, record } from '../support/records.ts';
import { type WorldOptions, world } from '../support/rig.ts';
import {
  abortableWait,
  drain,
  eachMessageForms,
  type Form,
  fetchFailed,
  keyInBody,
  plain,
  type QueueSettings,
  reportingForms,
  throwingForms,
  withCommit,
} from '../support/traffic.ts';
import { caught, engineWith } from '../support/twins.ts';

const minute = 60_000;
const hour = 60 * minute;
const forever = Number.POSITIVE_INFINITY;
const outage = { when: isTransient };
const refused = fetchFailed('ECONNREFUSED');

/** Messages of the scenarios with steady traffic. docs/outages.md has figures for 720. */
const traffic = Number(process.env.OUTAGE_MESSAGES ?? 12);

interface Scenario extends QueueSettings {
  readonly downMillis: number;
  /** Sent at even distances over two hours. */
  readonly messages?: number;
  readonly fifo?: boolean;
  readonly form?: Form;
  readonly options?: Parameters<Form>[2];
  readonly twin?: WorldOptions;
}

async function play({ downMillis, messages = 1, fifo, form = plain, options, twin, ...queue }: Scenario) {
  const w = world(twin);
  const records = Array.from({ length: messages }, (_, place) =>
    (fifo ? fifoRecord : record)(`m${place}`, {
      sentAt: new Date(startMillis + (place * 2 * hour) / messages),
    }),
  );
  const work = () =>
    w.clock.wallMillis() - startMillis < downMillis ? Promise.reject(refused) : w.clock.wait(100);
  const { acknowledgedAt, lost } = await drain(
    w,
    form(w, work, { outage, ...keyInBody, ...options }),
    records,
    queue,
  );
  expect(lost).toEqual([]);
  if (fifo) expect([...acknowledgedAt.keys()]).toEqual(records.map(({ messageId }) => messageId));
  return {
    w,
    rows: records.map(({ messageId }) => w.row(messageId)),
    endMillis: Math.max(...acknowledgedAt.values()),
  };
}

async function heals(scenario: Scenario, withinMillis = 25 * minute) {
  const { w, rows, endMillis } = await play(scenario);
  expect(storiesIn(w)).toEqual([]);
  expect(rows).toMatchObject(rows.map(() => ({ status: 'completed', attempts: 1 })));
  expect(endMillis - scenario.downMillis).toBeLessThan(withinMillis);
}

async function parksAll(scenario: Omit<Scenario, 'downMillis'>) {
  const { w, rows, endMillis } = await play({ ...scenario, downMillis: forever });
  expect(storiesIn(w)).toMatchObject(rows.map(() => ({ reason: 'outage', error: { name: 'TypeError' } })));
  return endMillis;
}

describe.each([false, true])('under steady traffic, FIFO: %s', (fifo) => {
  const steady = { fifo, messages: traffic };

  test('two hours park nothing, and all is done 25 minutes later', () =>
    heals({ ...steady, downMillis: 2 * hour }));

  test('eleven hours park nothing', () => heals({ ...steady, downMillis: 11 * hour }, 40 * minute));

  test('an outage without an end parks every message with its reason', () => parksAll(steady));

  test('poison in between is parked as early as without the option', async () => {
    const errors: Record<string, Error> = {
      a: new Error('bug'),
      b: new PoisonMessageError('no'),
      c: refused,
    };
    const parkedAt = async (options: Scenario['options']) => {
      const w = world();
      const records = Object.keys(errors).map((id) => (fifo ? fifoRecord : record)(id));
      const { acknowledgedAt } = await drain(
        w,
        plain(w, (id) => Promise.reject(errors[id]), options),
        records,
      );
      return [acknowledgedAt.get('a'), acknowledgedAt.get('b')];
    };
    expect(await parkedAt({ outage })).toEqual(await parkedAt({}));
  });
});

describe.each([
  ...eachMessageForms,
  ...reportingForms,
  ...throwingForms,
  ['with-commit', withCommit] as const,
])('behind %s', (_name, form) => {
  test('an hour parks nothing', () => heals({ form, downMillis: hour }));

  test('when gets the very error, and every message tells that it waits', async () => {
    const w = world();
    const told: string[] = [];
    const deliver = form(w, () => Promise.reject(refused), {
      outage: { when: (error) => error === refused },
      observers: [({ type }) => void told.push(type)],
    });
    await deliver([record('m1'), record('m2')]).catch((error) => expect(error).toBe(refused));
    expect(told.filter((type) => type === 'outage' || type === 'failed')).toEqual(['outage', 'outage']);
    expect([...w.sqs.visibility.values()]).toEqual([33, 33]);
  });

  test('every attempt is left afterwards', async () => {
    const w = world();
    let runs = 0;
    await drain(
      w,
      form(w, () => Promise.reject(++runs <= 4 ? refused : new Error('bug')), { outage }),
      [record('m1')],
    );
    expect([runs, storiesIn(w)[0]?.reason]).toEqual([4 + 5, 'attempts-exhausted']);
  });
});

describe('3 receives with a visibility timeout of 5 minutes', () => {
  const queue = { maxReceiveCount: 3, visibilitySeconds: 300 };

  test('survive 10 minutes, as they do without us', () =>
    heals({ ...queue, downMillis: 10 * minute }, 30 * minute));

  test('follow a backoff that is given', async () =>
    expect(await parksAll({ ...queue, options: { backoff: { minSeconds: 1 } } })).toBeLessThan(minute));
});

describe('a message is parked', () => {
  test('after 12 hours', async () => expect(await parksAll({})).toBe(12 * hour));

  test('after maxSeconds', async () =>
    expect(await parksAll({ options: { outage: { ...outage, maxSeconds: 600 } } })).toBe(10 * minute));

  test.each([1, 5])('on the last of %i deliveries', async (maxReceiveCount) =>
    expect(await parksAll({ maxReceiveCount })).toBeLessThan(2 * hour),
  );

  test('before the retention of its claim ends', async () =>
    expect(await parksAll({ options: { retentionSeconds: 3_600 } })).toBe(54 * minute));

  test('before the retention of its queue ends', async () =>
    expect(await parksAll({ retentionMillis: hour })).toBe(54 * minute));
});

describe('the time starts', () => {
  test('again after a redrive', async () => {
    const { w } = await play({ downMillis: forever, options: { outage: { ...outage, maxSeconds: 60 } } });
    const sentAt = new Date(w.clock.wallMillis());
    const redriven = record('new id', { body: JSON.parse(record('m0').body), sentAt });
    const { acknowledgedAt } = await drain(
      w,
      plain(w, () => Promise.reject(refused), { ...keyInBody, outage: { ...outage, maxSeconds: 60 } }),
      [redriven],
    );
    expect(acknowledgedAt.get('new id')).toBe(2 * minute);
  });

  test.each([
    { what: 'now at a first delivery', create: fifoRecord, receives: 1, waitedMillis: 0 },
    {
      what: 'at the first receive behind the head of a group',
      create: fifoRecord,
      receives: 2,
      waitedMillis: hour,
    },
    { what: 'now outside a group', create: record, receives: 2, waitedMillis: 0 },
  ])('$what', async ({ create, receives, waitedMillis }) => {
    const w = world();
    await w.clock.pass(hour);
    await plain(w, () => Promise.reject(refused), { outage })([create('m1', { receives })]);
    expect(w.row('m1')?.outageSince).toBe(w.clock.wallMillis() - waitedMillis);
  });

  test('again for a later message with the same key', async () => {
    const w = world();
    const deliver = plain(w, () => Promise.reject(refused), { outage, ...keyInBody });
    await deliver([record('m1')]);
    await w.clock.pass(13 * hour);
    const nowMillis = w.clock.wallMillis();
    await deliver([record('m2', { body: record('m1').body, receives: 2, sentAt: new Date(nowMillis) })]);
    expect(w.row('m1')).toMatchObject({ status: 'released', outageSince: nowMillis });
  });

  test('after what the handler asked to wait', async () => {
    const w = world();
    const later = new RetryLaterError({ afterSeconds: 36_000 });
    const errors = [refused, later, later, refused, refused];
    await drain(
      w,
      plain(w, () => errors.length > 0 && Promise.reject(errors.shift()), { outage }),
      [record('m1')],
    );
    expect(w.row('m1')?.status).toBe('completed');
  });
});

describe('when', () => {
  test.each([{}, keyInBody])('sees what parse threw: %o', async (key) => {
    const w = world();
    const parse = (text: string) =>
      (w.clock.wallMillis() - startMillis < hour ? Promise.reject(refused) : JSON.parse(text)) as never;
    await drain(
      w,
      plain(w, () => 'done', { ...key, outage, parse }),
      [record('m1')],
    );
    expect(w.row('m1')?.status).toBe('completed');
  });

  const always = () => true;
  const down = () => Promise.reject(refused);
  const cutOff = () => Promise.reject(fetchFailed('ECONNRESET'));

  test.each<[string, () => unknown, Parameters<Form>[1], string]>([
    [
      'sees what a step threw',
      always,
      (_id, attempt) => attempt.step('book', down, { abandoned: 'park' }),
      'outage',
    ],
    [
      'loses to an unknown step',
      always,
      (_id, attempt) => attempt.step('book', cutOff, { abandoned: 'park' }),
      'step-unknown',
    ],
    [
      'loses to RetryLaterError',
      always,
      () => Promise.reject(new RetryLaterError({ afterSeconds: 60 })),
      'last-delivery',
    ],
    ['loses to poison', always, () => Promise.reject(new PoisonMessageError('no')), 'poison'],
    [
      'loses to the timeout of the function',
      always,
      (_id, { signal }) => abortableWait(world(), hour, signal),
      'attempts-exhausted',
    ],
    ['may throw', () => JSON.parse(''), down, 'attempts-exhausted'],
    ['is not awaited', down, down, 'attempts-exhausted'],
  ])('%s', async (_what, when, work, reason) => {
    const w = world();
    await drain(w, plain(w, work, { outage: { when: when as never, maxSeconds: 60 } }), [record('m1')]);
    expect(storiesIn(w)).toMatchObject([{ reason }]);
  });
});

describe('a broken twin is caught', () => {
  const twinWith = async (functions: Record<string, unknown>) => ({ engine: await engineWith(functions) });

  test('that counts an outage as an attempt', async () =>
    caught(heals({ downMillis: 2 * hour, twin: await twinWith({ isOutage: () => false }) })));

  test('that does not fit its waits to the receives', async () =>
    caught(heals({ downMillis: 2 * hour, twin: await twinWith({ outageWaitMillis: () => minute }) })));

  test('that forgets the retention of the queue', async () => {
    const forgetful: typeof outageWaitMillis = (limits, ...rest) =>
      outageWaitMillis({ ...limits, retentionMillis: forever }, ...rest);
    await caught(
      parksAll({ retentionMillis: hour, twin: await twinWith({ outageWaitMillis: forgetful }) }).then(
        () => {},
      ),
    );
  });
});
