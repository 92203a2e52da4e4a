import * as otel from '@opentelemetry/api';
import {
  BasicTracerProvider,
  InMemorySpanExporter,
  SimpleSpanProcessor,
} from '@opentelemetry/sdk-trace-base';
import { expect, expectTypeOf, onTestFinished, test, vi } from 'vitest';
import { type Attempt, type Jsonified, type OnceEvent, traceTo } from '../../lib/index.ts';
import { mysql2Transaction, pgTransaction } from '../../lib/sql/index.ts';
import { storiesIn } from '../support/parking/dead-letters.ts';
import { again, failedIds, record } from '../support/records.ts';
import { shipping, throwing } from '../support/shipping.ts';

const m1 = record('m1');

test.each([
  [undefined, undefined],
  [null, null],
  ['\0\ud800🎉', '\0\ud800🎉'],
  [
    { at: new Date(0), gone: undefined, list: [undefined] },
    { at: '1970-01-01T00:00:00.000Z', list: [null] },
  ],
  [[Promise.resolve(1)], [1]],
])('the first run and a later one get the same value: %j', async (value, expected) => {
  const { w } = shipping();
  const got: unknown[] = [];
  const deliver = w.consumer(async (_, { step, number }) => {
    got.push(await step('__proto__', () => (number === 1 ? value : 'ran again')));
    throw new Error('503');
  });
  await deliver([m1]);
  await deliver([again(m1)]);
  expect(got).toStrictEqual([expected, expected]);
});

test('a step that is not awaited is named in a warning, unless the handler threw', async () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  const { w } = shipping();
  const failing = w.consumer((_, { step }) =>
    Promise.all([step('fast', throwing(new Error('503'))), step('slow', () => w.clock.wait(100))]),
  );
  await w.clock.until(failing([record('m2')]));
  const deliver = w.consumer(async (_, { step }) => {
    await step('courier', () => 'booked');
    await step('sms', throwing(new Error('503'))).catch(() => {});
    void step('mail', () => w.clock.wait(100));
  });
  expect(failedIds(await w.clock.until(deliver([m1])))).toEqual([]);
  expect(warn.mock.calls).toEqual([[expect.stringContaining('step "mail" was still running')]]);
});

test('every step whose end is unknown is named, in its event and in the parked error', async () => {
  const { w } = shipping();
  const events: OnceEvent[] = [];
  const book = () => w.clock.wait(100).then(throwing(new Error('timed out')));
  const deliver = w.consumer(
    (_, { step }) => Promise.all(['van', 'ship'].map((name) => step(name, book, { abandoned: 'park' }))),
    { observers: [(event) => void events.push(event)] },
  );
  await w.clock.until(deliver([m1]));
  expect(w.row('m1')?.lastError).toContain('the end of step "van" and step "ship" is unknown');
  expect(events.filter(({ type }) => type === 'step-failed')).toMatchObject([
    { step: 'van', reason: 'step-unknown' },
    { step: 'ship', reason: 'step-unknown' },
  ]);
});

test('the type of a result is its type after JSON', () => {
  interface Booking {
    at: Date;
    note?: string;
    extra: unknown;
    legs: { at: Date | null }[];
    cancel(): void;
  }
  expectTypeOf<Jsonified<Booking>>().toEqualTypeOf<{
    at: string;
    note?: string;
    extra: unknown;
    legs: { at: string | null }[];
  }>();
  expectTypeOf<Jsonified<void>>().toEqualTypeOf<undefined>();
  expectTypeOf<Jsonified<[Date, undefined] | undefined>>().toEqualTypeOf<[string, null] | undefined>();
  expectTypeOf<Jsonified<bigint>>().toBeNever();
});

test('a step costs one write, two where it must not repeat, and none when it is skipped', async () => {
  const { w, ship, trouble } = shipping();
  trouble.mail = throwing(new Error('503'));
  await w.consumer(ship)([m1]);
  expect(w.faults.purposes).toEqual(['acquire', 'recordSteps', 'recordSteps', 'release']);
  trouble.mail = undefined;
  await w.consumer(ship)([again(m1)]);
  expect(w.faults.purposes.slice(4)).toEqual(['read', 'acquire', 'recordSteps', 'settle']);
});

const cyclic: Record<string, unknown> = {};
cyclic.self = cyclic;

test.each([
  ['the limit is 65536, of which other steps use 40002', 'é'.repeat(20_000)],
  ['cyclic', cyclic],
  ['bigint', 1n],
])(
  'a result that cannot be stored parks the message, and its work is not repeated: %s',
  async (words, value) => {
    const { w, redrive, answer, row } = shipping();
    let runs = 0;
    const deliver = w.consumer(async (_, { step }) => {
      await step('first', () => 'x'.repeat(40_000));
      return step('label', () => ++runs && value);
    });
    await deliver([m1]);
    await deliver([redrive()]);
    const story = {
      reason: 'limit-exceeded',
      error: { message: expect.stringMatching(`"label" is done.*${words}`) },
    };
    expect(storiesIn(w)).toMatchObject([story, story]);
    await answer({ name: 'label', status: 'done', result: 7 });
    await deliver([redrive()]);
    expect([runs, row().result]).toEqual([1, '7']);
  },
);

const nothing = () => {};
const connect = async () => ({
  query: async (command: string) => ({ command }),
  on: nothing,
  off: nothing,
  release: nothing,
  destroy: nothing,
});
const misuses: [string, (attempt: Attempt) => unknown][] = [
  [
    '"pg" is started inside a SQL transaction',
    ({ step }) => pgTransaction({ connect }, () => step('pg', nothing)),
  ],
  [
    '"mysql" is started inside a SQL transaction',
    ({ step }) => mysql2Transaction({ getConnection: connect }, () => step('mysql', nothing)),
  ],
  ['"first" is used twice', ({ step }) => step('first', nothing)],
  ['attempt.step is used inside step "a"', ({ step }) => step('a', () => step('b', nothing))],
  [
    'attempt.transaction is used inside',
    ({ step, transaction }) => step('a', () => transaction.put({ TableName: 'ledger', Item: { id: '1' } })),
  ],
  [
    'attempt.followUps is used inside',
    ({ step, followUps }) => step('a', () => followUps.send({ queueUrl: 'https://sqs/1/q', body: 1 })),
  ],
  ['without control characters', ({ step }) => step('a\nb', nothing)],
  ['1 to 128 characters', ({ step }) => step(' ', nothing)],
  ['is not a function', ({ step }) => step('a', Promise.resolve() as never)],
  [
    'limit of 100 steps',
    ({ step }) => Promise.all(Array.from({ length: 100 }, (_, n) => step(`n${n}`, nothing))),
  ],
];

test.each(misuses)('misuse parks at once and keeps finished steps: %s', async (words, misuse) => {
  const { w, steps } = shipping();
  await w.consumer((_, attempt) => attempt.step('first', nothing).then(() => misuse(attempt)))([m1]);
  expect(storiesIn(w)[0]?.error?.message).toContain(words);
  expect(steps()).toContain('first done');
});

test('a step may contain a SQL transaction, follow one, or run beside one', async () => {
  const { w, row } = shipping();
  const save = () => pgTransaction({ connect }, () => w.clock.wait(10));
  await w.clock.until(
    w.consumer((_, { step }) =>
      Promise.all([save().then(() => step('after', nothing)), step('around', save)]),
    )([m1]),
  );
  expect(row().status).toBe('completed');
});

test('a step that is scheduled inside a SQL transaction may start after its commit', async () => {
  const { w, row } = shipping();
  const deliver = w.consumer(async (_, { step }) => {
    const { later } = await pgTransaction({ connect }, () => ({
      later: w.clock.wait(10).then(() => step('mail', () => 7)),
    }));
    return later;
  });
  await w.clock.until(deliver([m1]));
  expect(row()).toMatchObject({ status: 'completed', result: '7' });
});

test.each([
  [202, 'completed'],
  [400, 'released'],
  [503, 'released'],
  [504, 'parked'],
])('a step that returns the response of fetch with status %i is %s', async (status, end) => {
  const { w, row } = shipping();
  await w.consumer((_, { step }) =>
    step('mail', () => new Response(null, { status }), { abandoned: 'park' }),
  )([m1]);
  expect(row().status).toBe(end);
});

test('a misspelt option is refused before the work', async () => {
  const { w, calls, row } = shipping();
  await w.consumer((_, { step }) => step('a', () => calls.push('a'), { abandonned: 'park' } as never))([m1]);
  expect([calls, row().lastError]).toEqual([[], expect.stringContaining('did you mean abandoned?')]);
});

test('the transaction is open beside a running step', async () => {
  const { w } = shipping();
  const deliver = w.consumer(async (_, { step, transaction }) => {
    const running = step('a', () => w.clock.wait(20));
    await w.clock.wait(10);
    transaction.put({ TableName: 'ledger', Item: { id: '1' } });
    await running;
  });
  await w.clock.until(deliver([m1]));
  expect(w.items('ledger')).toHaveLength(1);
});

test('a handler that returned is done, even if a step that it left behind hangs', async () => {
  const { w, row } = shipping();
  const deliver = w.consumer((_, { step }) => void step('a', () => new Promise(nothing)));
  await w.clock.until(deliver([m1], w.clock.context(5_000)));
  expect(row().status).toBe('completed');
});

test.each([1, 5])('steps are refused under with-commit, at receive %i', async (receives) => {
  const { w, ship, calls } = shipping();
  await w.consumer(ship, { claim: 'with-commit' })([again(m1, receives)]);
  expect(calls).toEqual([]);
  expect(w.seen.events.find(({ error }) => error)?.error?.message).toContain("give claim: 'first'");
});

test('a store without steps works, and refuses a step before its work', async () => {
  const { w, ship, calls } = shipping({
    store: ({ recordSteps: _, replaceSteps: __, ...released }) => released,
  });
  expect(failedIds(await w.consumer(nothing)([record('m2')]))).toEqual([]);
  await w.consumer(ship)([m1]);
  expect([calls, w.row('m1')?.lastError]).toEqual([[], expect.stringContaining('recordSteps')]);
});

test("each step is a child of its message's span", async () => {
  const exporter = new InMemorySpanExporter();
  const provider = new BasicTracerProvider({ spanProcessors: [new SimpleSpanProcessor(exporter)] });
  const trace = { ...otel.trace, getTracer: (name: string) => provider.getTracer(name) };
  const { w, ship, trouble } = shipping();
  const deliver = w.consumer(ship, { observers: [traceTo({ ...otel, trace })] });
  trouble.mail = throwing(new Error('503'));
  await deliver([m1]);
  trouble.mail = undefined;
  await deliver([again(m1)]);
  const spans = exporter.getFinishedSpans();
  const placeOf = (id: unknown) => spans.findIndex((span) => span.spanContext().spanId === id);
  expect(
    spans.map((span) => [
      span.name,
      span.attributes['sqs_once.verdict'],
      placeOf(span.parentSpanContext?.spanId),
    ]),
  ).toEqual([
    ['step courier', 'step-done', 2],
    ['step mail', 'step-failed', 2],
    ['process test-queue', 'failed', -1],
    ['step courier', 'step-skipped', 5],
    ['step mail', 'step-done', 5],
    ['process test-queue', 'completed', -1],
  ]);
  expect(spans[1]?.status.code).toBe(otel.SpanStatusCode.ERROR);
});
