// L25: the work of an atMostOnce step starts again only on evidence that it was not done.
import { describe, expect, test, vi } from 'vitest';
import {
  isTransient,
  PoisonMessageError,
  RetryLaterError,
  type StepOptions,
  StepUnknownError,
} from '../../lib/index.ts';
import { answerSteps } from '../../lib/steps/step-answers.ts';
import { fetchFailed, limit, throwing } from '../support/shipping.ts';
import { forms, httpError, ignore, requestForms, type Setup, stepJob } from '../support/step-forms.ts';
import { caught, engineWith, type Law } from '../support/twins.ts';

/** A courier whose first call ends with `first`. */
function booking(first: () => unknown, setup: Setup = {}, options: StepOptions = {}) {
  const book = vi.fn<() => unknown>(() => 'booked').mockImplementationOnce(first);
  const job = stepJob(({ step }) => step('van', book, { atMostOnce: true, ...options }), setup);
  return { ...job, book };
}

async function expectUnknown({ drain, book, steps }: ReturnType<typeof booking>) {
  await drain();
  expect([book.mock.calls.length, steps()]).toEqual([1, ['van started']]);
}

async function expectRetried({ drain, book, row }: ReturnType<typeof booking>) {
  await drain();
  expect([book.mock.calls.length, row().status]).toEqual([2, 'completed']);
}

const doubtsA500: Law<Setup> = (setup) => expectUnknown(booking(throwing(httpError(500)), setup));

describe.each(forms)('%s', (form) => {
  test('a 500 is not repeated', () => doubtsA500({ form }));

  test('a 429 is retried', () => expectRetried(booking(throwing(httpError(429)), { form })));

  test('a crash is not repeated', async () => {
    const job = booking(ignore, { form });
    await job.crash('step-work:van');
    await expectUnknown(job);
  });
});

test('a broken twin that needs no evidence is caught', async () =>
  caught(doubtsA500({ engine: await engineWith({ provesNotDone: () => true }) })));

test.each([
  undefined,
  'ECONNREFUSED',
  new Error('status 429'),
  new SyntaxError('a broken 200'),
  httpError(409),
  httpError(503),
  new RetryLaterError({ afterSeconds: 1, cause: httpError(502) }),
  new PoisonMessageError('gave up', { cause: fetchFailed('ECONNRESET') }),
])('this is no evidence: %s', (error) => expectUnknown(booking(throwing(error))));

test.each([fetchFailed('ECONNREFUSED'), httpError(400), new RetryLaterError({ afterSeconds: 1 })])(
  'this is evidence: %s',
  (error) => expectRetried(booking(throwing(error))),
);

test('poison without a cause is parked as poison, and may run again', async () => {
  const { deliver, reasons, steps } = booking(throwing(new PoisonMessageError('no such street')));
  await deliver();
  expect([reasons(), steps()]).toEqual([['poison'], []]);
});

test('an outage is no evidence', () =>
  expectUnknown(booking(throwing(httpError(502)), { options: { outage: { when: isTransient } } })));

describe.each<[string, (status: number) => unknown]>([
  ['fetch', (status) => new Response(null, { status })],
  ['Resend', (statusCode) => ({ data: null, error: { statusCode } })],
  ['Supabase', (status) => ({ data: null, error: { code: 'PGRST000' }, status })],
  ['Supabase Auth', (status) => ({ data: { user: null, session: null }, error: httpError(status) })],
  ['a client with undefined for null', (status) => ({ data: undefined, error: { status } })],
  [
    'a client with its response',
    (status) => ({ error: { message: 'no' }, response: new Response(null, { status }) }),
  ],
])('a failure that is returned counts as thrown: %s', (_, failure) => {
  test('503', () => expectUnknown(booking(() => failure(503))));

  test('429', () => expectRetried(booking(() => failure(429))));
});

describe('notDone', () => {
  test('gives evidence', () =>
    expectRetried(booking(throwing('no van'), {}, { notDone: (error) => error === 'no van' })));

  test('takes none away', () =>
    expectRetried(booking(throwing(httpError(429)), {}, { notDone: () => false })));

  test.each([() => false, () => 'yes', async () => true, throwing('oops'), () => JSON.parse('')])(
    'gives none unless it returns true: %s',
    (notDone) => expectUnknown(booking(throwing('no van'), {}, { notDone })),
  );

  test('does not overrule the work', () =>
    expectUnknown(booking(throwing(new StepUnknownError('unclear')), {}, { notDone: () => true })));
});

describe.each(requestForms)("a request's row is kept while its step waits: %s", (form) => {
  const dayMillis = 86_400_000;

  test.each(['an error', 'a crash'])('after %s', async (fault) => {
    const job = booking(fault === 'a crash' ? ignore : throwing(httpError(500)), { form });
    const { w, row } = job;
    await (fault === 'a crash' ? job.crash('step-work:van') : job.deliver());
    await w.clock.pass(400 * dayMillis);
    await expectUnknown(job);
    await answerSteps(w.claims, row(), [{ name: 'van', status: 'again' }], limit);
    await expectRetried(job);
    expect(row().expiresAt * 1_000 - w.clock.wallMillis()).toBe(dayMillis);
  });

  test('and no longer', async () => {
    const { w, row, crash } = booking(ignore, { form });
    await crash('step-result:van');
    expect(row().expiresAt * 1_000 - w.clock.wallMillis()).toBe(dayMillis);
  });
});
