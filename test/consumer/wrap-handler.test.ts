import type { Context, SQSBatchResponse, SQSEvent, SQSHandler } from 'aws-lambda';
import { afterEach, beforeEach, describe, expect, expectTypeOf, it, vi } from 'vitest';
import type { ExistingHandler } from '../../lib/consumer/whole-event/call-handler.ts';
import { wrappedScopes } from '../../lib/consumer/whole-event/delete-finished.ts';
import {
  attemptFor,
  PoisonMessageError,
  type SqsBatchResponse,
  type SqsEvent,
  type SqsRecord,
  wrapHandler,
} from '../../lib/index.ts';
import { lambdaContext } from '../../testing/index.ts';
import { again, failedIds, fifoRecord, record } from '../support/records.ts';
import { faces, middys, wholeEvent, world } from '../support/rig.ts';

const warnings: string[] = [];
beforeEach(() => {
  wrappedScopes.clear();
  vi.spyOn(console, 'warn').mockImplementation((text) => void warnings.push(text));
});
afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

const three = () => ['m1', 'm2', 'm3'].map((id) => record(id));
const threeAgain = () => three().map((one) => again(one));
const idsOf = ({ Records }: SqsEvent) => Records.map(({ messageId }) => messageId);
const noStock = new Error('no stock');
const listM2 = (event: SqsEvent) => ({
  batchItemFailures: idsOf(event).includes('m2') ? [{ itemIdentifier: 'm2' }] : [],
});

function wrapped(handler: ExistingHandler, options: object = {}) {
  const w = world();
  w.sqs.answer('DeleteMessageBatch', () => ({}));
  const lambda = wrapHandler(w.options(options), handler);
  return {
    ...w,
    lambda,
    deliver: (Records: SqsRecord[], context: object = lambdaContext(), third?: unknown) =>
      lambda({ Records }, context, third) as Promise<SqsBatchResponse>,
    deleted: () =>
      w.sqs
        .inputsOf('DeleteMessageBatch')
        .flatMap(({ Entries }) => Entries)
        .map(({ ReceiptHandle }) => ReceiptHandle),
  };
}

describe.each([false, true])('with perRecord: %s', (perRecord) => {
  it('the handler gets the records that are not done, and the context', async () => {
    const handler = vi.fn(async (_event: SqsEvent, _context: unknown) => {});
    const { deliver } = wrapped(handler, { perRecord });
    const context = lambdaContext();
    await deliver([record('m2')], context);
    await deliver(three());
    expect(await deliver(threeAgain())).toEqual({ batchItemFailures: [] });
    const calls = handler.mock.calls.map(([event]) => idsOf(event).join());
    expect(calls).toEqual(perRecord ? ['m2', 'm1', 'm3'] : ['m2', 'm1,m3']);
    expect(handler.mock.calls[0]?.[1]).toBe(context);
  });

  const work = async ({ messageId }: SqsRecord) => {
    if (messageId === 'm2') throw noStock;
  };
  const later: ExistingHandler = (event, _context, callback) =>
    setImmediate(() => callback(null, listM2(event)));
  const failingM2: Record<string, ExistingHandler> = {
    'a failure list': async (event) => listM2(event),
    'a failure list without a promise': listM2,
    'settled results': ({ Records }) => Promise.allSettled(Records.map(work)),
    'a list of promises': async ({ Records }) => Records.map(work),
    'a callback': later,
    'a callback behind a wrapper': (...given) => later(...given),
    'a callback with a default': (event, context, callback = () => {}) => later(event, context, callback),
    'a failure list that a wrapper returns without a promise': (...given) => listM2(given[0]),
    'a destructured context': (event, { succeed }) => void setImmediate(succeed, listM2(event)),
    'the callback of an async function': async (event, _context, callback) => callback(null, listM2(event)),
    'context.succeed': (event, context) => void setImmediate(() => context.succeed(listM2(event))),
    ...Object.fromEntries(
      middys.map(([name, middy]) => [name, middy(async (event: SqsEvent) => listM2(event))]),
    ),
  };

  it.each(Object.entries(failingM2))('%s says which message failed', async (_, handler) => {
    const { deliver, row, deleted } = wrapped(handler, { perRecord });
    expect(failedIds(await deliver(three()))).toEqual(['m2']);
    expect(['m1', 'm2', 'm3'].map((id) => row(id)?.status)).toEqual(['completed', 'released', 'completed']);
    expect(deleted()).toEqual([]);
  });

  it('on Lambda without our variable, finished messages are deleted and the invocation fails', async () => {
    vi.stubEnv('AWS_LAMBDA_FUNCTION_NAME', 'orders');
    const { deliver, deleted, sqs } = wrapped(listM2, { perRecord, partialResponses: undefined });
    const records = Array.from({ length: 13 }, (_, place) => record(`m${place}`));
    await expect(deliver(records)).rejects.toThrow(/1 of 13 messages.*partialResponses: true/);
    expect(deleted()).toEqual(records.toSpliced(2, 1).map(({ receiptHandle }) => receiptHandle));
    expect(sqs.inputsOf('DeleteMessageBatch').map(({ Entries }) => Entries.length)).toEqual([10, 2]);
  });

  const throwing: Record<string, ExistingHandler> = {
    rejects: () => Promise.reject(noStock),
    throws: () => {
      throw noStock;
    },
    'calls back': (_event, _context, callback) => setImmediate(callback, noStock),
    'calls context.fail': async (_event, context) => context.fail(noStock),
  };

  it.each(Object.entries(throwing))(
    'a handler that %s fails the invocation with its error',
    async (_, handler) => {
      const { deliver, consumer, deleted } = wrapped(handler, { perRecord, partialResponses: false });
      await consumer(() => {})([record('m1')]);
      await expect(deliver(three())).rejects.toBe(noStock);
      expect(deleted()).toEqual([]);
    },
  );

  it('there is no answer while the handler runs, so that the timeout ends it', async () => {
    const hanging = Promise.withResolvers<void>();
    const hangsAtM2 = async (event: SqsEvent) => idsOf(event).includes('m2') && hanging.promise;
    const { deliver, clock } = wrapped(hangsAtM2, { perRecord });
    const answered = vi.fn();
    const answer = deliver(three(), clock.context(10_000)).then(answered, answered);
    await clock.pass(10_000);
    expect(answered).not.toHaveBeenCalled();
    hanging.resolve();
    await clock.until(answer);
  });

  it('a parked message does not fail the invocation', async () => {
    const poison = () => Promise.reject(new PoisonMessageError('never'));
    const { deliver, row } = wrapped(poison, { perRecord, partialResponses: false });
    expect(await deliver([record('m1')])).toEqual({ batchItemFailures: [] });
    expect(row('m1')).toMatchObject({ status: 'parked', reason: 'poison' });
  });

  it('the handler cannot end the invocation through the callback or the context of Lambda', async () => {
    const end = vi.fn();
    const context = { ...lambdaContext(), succeed: end };
    const handler: ExistingHandler = (_event, { succeed }, callback) => void [succeed(), callback()];
    await wrapped(handler, { perRecord }).deliver(three(), context, end);
    expect(end).not.toHaveBeenCalled();
    expect(context.succeed).toBe(end);
  });

  it('the handler may change its records, and ask for their attempts', async () => {
    const numbers: number[] = [];
    const handler = async ({ Records }: SQSEvent) => {
      for (const one of Records.splice(0)) {
        one.body = JSON.parse(one.body);
        one.attributes.SenderId = 'changed';
        numbers.push(attemptFor(one).number);
      }
    };
    expect(failedIds(await wrapped(handler, { perRecord }).deliver(three()))).toEqual([]);
    expect(numbers).toEqual([1, 1, 1]);
    expect(() => attemptFor(record('m1'))).toThrow('not being handled');
  });
});

describe('fewer settled results than records', () => {
  const skipping =
    (skipped: string, failing?: string): ExistingHandler =>
    (event) =>
      Promise.allSettled(
        idsOf(event)
          .filter((id) => id !== skipped)
          .map((id) => id === failing && Promise.reject(noStock)),
      );

  it.each(['m1', 'm2', 'm3'])('fail nothing where none is rejected, and %s was skipped', async (skipped) => {
    expect(failedIds(await wrapped(skipping(skipped)).deliver(three()))).toEqual([]);
  });

  it.each([
    ['m1', 'm2', ['m1', 'm2', 'm3']],
    ['m1', 'm3', ['m2', 'm3']],
    ['m3', 'm2', ['m2', 'm3']],
  ])('with %s skipped and %s rejected, all that it may be are retried', async (skipped, failing, retried) => {
    expect(failedIds(await wrapped(skipping(skipped, failing)).deliver(three()))).toEqual(retried);
  });
});

it('on Lambda, a handler with neither a promise nor a callback is told that nothing waits for its work', async () => {
  vi.stubEnv('AWS_LAMBDA_FUNCTION_NAME', 'orders');
  const warned = expect.stringContaining('empty event loop');
  await wrapped(async () => {}).deliver(three());
  await wrapped((_event, _context, callback) => callback()).deliver(three());
  expect(warnings).not.toContainEqual(warned);
  await wrapped((event) => void setImmediate(idsOf, event)).deliver(three());
  expect(warnings).toContainEqual(warned);
});

describe('finished messages stay in the queue', () => {
  it('where another wrapped handler may still need them', async () => {
    const { deliver, deleted } = wrapped(listM2, { partialResponses: false });
    wrapped(listM2, { scope: 'audit' });
    await expect(deliver(three())).rejects.toThrow('1 of 3 messages');
    expect(deleted()).toEqual([]);
  });

  it.each(middys)('where a consumer around the handler answers for them (%s)', async (_, middy) => {
    const { deliver, deleted } = wrapped(listM2, { partialResponses: false });
    const outer = wholeEvent(middy, world().options(), ({ Records }) => deliver(Records));
    await expect(outer(three())).rejects.toThrow('1 of 3 messages');
    expect(deleted()).toEqual([]);
  });

  it('where SQS refuses to delete them, with a warning', async () => {
    const { deliver, sqs } = wrapped(listM2, { partialResponses: false });
    sqs.answer('DeleteMessageBatch', () => Promise.reject(new Error('denied')));
    await expect(deliver(three())).rejects.toThrow('1 of 3 messages');
    expect(warnings).toContainEqual(expect.stringContaining('DeleteMessage was refused'));
  });
});

describe('a throw in the middle of a batch', () => {
  async function runsOf(options: object): Promise<string[]> {
    const runs: string[] = [];
    const { deliver } = wrapped(
      async (event) => {
        for (const id of idsOf(event)) if (runs.push(id) === 2) throw noStock;
      },
      { ...options, partialResponses: false },
    );
    await expect(deliver(three())).rejects.toBe(noStock);
    await deliver(threeAgain());
    return runs;
  }

  it('repeats its neighbours, and the first one suggests perRecord', async () => {
    for (const _ of [1, 2]) expect(await runsOf({})).toEqual(['m1', 'm2', 'm1', 'm2', 'm3']);
    expect(warnings.filter((text) => text.includes('perRecord: true'))).toHaveLength(1);
  });

  it('repeats none with perRecord', async () => {
    expect(await runsOf({ perRecord: true })).toEqual(['m1', 'm2', 'm3', 'm2']);
  });

  it('stops its FIFO group with perRecord', async () => {
    const { deliver } = wrapped(listM2, { perRecord: true });
    expect(failedIds(await deliver(['m1', 'm2', 'm3', 'n1'].map((id) => fifoRecord(id))))).toEqual([
      'm2',
      'm3',
    ]);
  });
});

it.each([
  [undefined, 3_000],
  [3, 1_000],
])('with perRecord and concurrency %s, three calls of a second take %i ms', async (concurrency, millis) => {
  const { deliver, clock } = wrapped(
    (event, context): void => void clock.wait(1_000).then(() => context.done(null, listM2(event))),
    { perRecord: true, concurrency },
  );
  const start = clock.wallMillis();
  expect(failedIds(await clock.until(deliver(three())))).toEqual(['m2']);
  expect(clock.wallMillis() - start).toBe(millis);
});

it('a third parameter that is no callback keeps its default, or what the caller passes', async () => {
  const seen: unknown[] = [];
  const { deliver } = wrapped(async (_event, _context, services = 'real') => seen.push(services));
  await deliver([record('m1')]);
  await deliver([record('m2')], {}, 'given');
  expect(seen).toEqual(['real', 'given']);
});

it.each([
  { source: 'aws.events' },
  { Records: [{ EventSource: 'aws:sns' }] },
  { Records: [{ eventSource: 'aws:s3' }] },
  null,
])('the event %j goes straight to the handler', async (event) => {
  expect(await wrapped(async (given) => given).lambda(event, {}, undefined)).toBe(event);
  expect(warnings).toContainEqual(expect.stringContaining('unprotected'));
});

describe('without a table', () => {
  beforeEach(() => void vi.stubEnv('SQS_ONCE_TABLE', undefined));
  const echo = () => wrapHandler({ scope: 'orders' }, (...given: unknown[]) => given);

  it('the import works, and an event fails', async () => {
    await expect(echo()({ Records: three() })).rejects.toThrow(/SQS_ONCE_TABLE.*SQS_ONCE_DISABLED=true/);
  });

  it('SQS_ONCE_DISABLED passes a call straight through, also if set after the import', () => {
    const handler = echo();
    vi.stubEnv('SQS_ONCE_DISABLED', 'true');
    expect(handler({ Records: [{}] }, 2, 3, 4)).toEqual([{ Records: [{}] }, 2, 3, 4]);
  });

  it.each([
    ['true', 'orders', 'SQS_ONCE_DISABLED is true on Lambda'],
    ['yes', undefined, 'give true or false'],
  ])('SQS_ONCE_DISABLED=%s in the function %s is an error', async (value, name, text) => {
    vi.stubEnv('SQS_ONCE_DISABLED', value);
    vi.stubEnv('AWS_LAMBDA_FUNCTION_NAME', name);
    await expect(echo()({ Records: three() })).rejects.toThrow(text);
  });

  it.each([
    [{}, listM2, 'scope is undefined'],
    [{ scope: 'a', perRecords: true }, listM2, 'did you mean perRecord?'],
    [{ scope: 'a', perRecord: 1 }, listM2, 'perRecord is 1'],
    [{ scope: 'a', backoff: { factor: 0 } }, listM2, 'backoff.factor is 0'],
    [{ scope: 'a', claim: 'with-commit' }, listM2, 'give perRecord: true'],
    [{ scope: 'a' }, undefined, 'the handler of wrapHandler is undefined'],
  ])('a mistake in the code is refused at once: %j', (options, handler, text) => {
    expect(() => wrapHandler(options as never, handler as never)).toThrow(text);
  });
});

it('the result has the type of the handler, and is no callback handler to the runtime', () => {
  const options = { scope: 'types' };
  const existing: SQSHandler = (_event, _context, callback) => callback();
  expectTypeOf(wrapHandler(options, existing)).toEqualTypeOf<SQSHandler>();
  const plain = async (_: SQSEvent): Promise<SQSBatchResponse> => ({ batchItemFailures: [] });
  expectTypeOf(wrapHandler(options, plain)).toEqualTypeOf(plain);
  const inline: SQSHandler = wrapHandler(options, async (event, context) => {
    expectTypeOf(event).toEqualTypeOf<SQSEvent>();
    expectTypeOf(context).toEqualTypeOf<Context>();
  });
  wrapHandler(options, async (event) => void expectTypeOf(event).toEqualTypeOf<SqsEvent>());
  wrapHandler({ ...options, parse: (id) => ({ id }), key: ({ body }) => body.id }, existing);
  expect(inline.length).toBeLessThan(3);
});

describe.each(['first', 'with-commit'] as const)('with claim: %s, a handler for each message', (claim) => {
  it.each(faces)('has failed if it lists its own message (%s)', async (face) => {
    const deliver = world().consumer(
      () => ({ batchItemFailures: [{ itemIdentifier: 'm2' }] }),
      { claim },
      face,
    );
    expect(failedIds(await deliver(three()))).toEqual(['m2']);
  });
});
