/**
 * L23: with default options, on a queue with fewer than 15 receives or without a dead-letter queue, a handler finishes
 * as many messages with sqs-once as without it, and repeats no more.
 */
import { afterAll, describe, expect, test, vi } from 'vitest';
import * as product from '../simulation/engine.ts';
import { drawTrials, findHarm } from '../simulation/no-harm/find-harm.ts';
import { runTrial } from '../simulation/no-harm/run-trial.ts';
import { type Fault, forms, type Setting, type Trial } from '../simulation/no-harm/trial.ts';
import { replacing } from '../simulation/twins/twin.ts';

const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
afterAll(() => warn.mockRestore());

const usual: Setting = {
  order: 'side by side',
  answer: 'failure list',
  receives: 3,
  visibilitySeconds: 300,
  timeoutSeconds: 30,
  batchSize: 10,
  partialResponses: true,
  fifo: false,
};

function trialOf(setting: Partial<Setting>, fault: Fault, more?: Partial<Trial>): Trial {
  return {
    seed: 2,
    form: 'consumeOnce',
    messages: 10,
    load: 0.4,
    retentionSeconds: 345_600,
    setting: { ...usual, ...setting },
    fault,
    ...more,
  };
}

const outage = (seconds: number): Fault => ({ kind: 'outage', seconds });
const crash: Fault = { kind: 'crash', victim: 0, times: 1 };
const poison: Fault = { kind: 'throws', victim: 0, times: 1_000 };
const ourWaits = { fitWaitsToQueue: () => (_: unknown, returns: unknown) => returns };
const ourAttempts = { retriesLeft: () => () => undefined };
const equalWaits = { spreadWaitMillis: () => (_: unknown, millis: unknown) => millis };

const clauses: readonly (readonly [string, Trial, finished: number, twin: object])[] = [
  ['3 receives, and an outage of 290 s', trialOf({}, outage(290)), 10, ourWaits],
  [
    'no dead-letter queue, and an outage of 25 minutes',
    trialOf({ receives: undefined, visibilitySeconds: 30 }, outage(1_500)),
    10,
    ourAttempts,
  ],
  ['8 receives, and 7 failures', trialOf({ receives: 8 }, { ...poison, times: 7 }), 10, ourAttempts],
  ['2 receives, and a crash', trialOf({ receives: 2 }, crash), 10, { mayIsolate: () => () => true }],
  [
    '2 receives, a visibility timeout equal to the timeout, and a crash',
    trialOf({ receives: 2, visibilitySeconds: 30 }, crash),
    10,
    { waitsForLease: () => () => false },
  ],
  [
    'a crash, and a retention that is too short for running one at a time',
    trialOf({ visibilitySeconds: 60, timeoutSeconds: 60 }, crash, {
      retentionSeconds: 360,
      load: 0.85,
      form: 'wrapHandler',
    }),
    10,
    { isRetainedAt: () => () => true },
  ],
  [
    'a provider that hangs, so that most of a batch does not start',
    trialOf({ order: 'loop' }, { kind: 'slow outage', seconds: 590 }),
    10,
    { unstarted: () => () => ({ status: 'returned', visibleInMillis: 0 }) },
  ],
  [
    'a retention that is shorter than the backoff',
    trialOf({ receives: 5, visibilitySeconds: 30 }, { ...poison, times: 4 }, { retentionSeconds: 300 }),
    10,
    ourWaits,
  ],
  [
    'a FIFO queue with 1 receive, and a short outage',
    trialOf({ order: 'loop', receives: 1, batchSize: 1, fifo: true }, outage(200)),
    8,
    { mustPauseGroup: () => () => false },
  ],
  [
    'poison, without a dead-letter queue or partial responses',
    trialOf({ receives: undefined, partialResponses: false }, poison),
    9,
    equalWaits,
  ],
];

describe.each(clauses)('%s', (_, trial, finished, twin) => {
  test.each(forms)(`${finished} messages finish, each once, under %s`, async (form) => {
    expect(await runTrial({ ...trial, form }, product)).toEqual({ finished, repeats: 0 });
  });

  test('an engine without its rule is caught', async () => {
    expect(await findHarm([trial], await replacing(twin))).toContain('L23 is broken');
  });
});

test('a handler that throws for one message finishes the others, which all fail with equal waits', async () => {
  const trial = trialOf({ answer: 'throws' }, poison, { form: 'wrapHandler' });
  expect((await runTrial(trial, product)).finished).toBe(9);
  expect((await runTrial(trial, await replacing(equalWaits as object))).finished).toBe(0);
});

test('a message that waits to run alone is not delivered again while it runs', async () => {
  const slow = { visibilitySeconds: 1_800, timeoutSeconds: 300, partialResponses: false };
  const trial = trialOf(slow, { ...crash, victim: 1 });
  expect(await runTrial(trial, product)).toEqual({ finished: 10, repeats: 0 });
  const turnsFromNow: object = { lineStartMillis: () => () => 0 };
  expect(await findHarm([trial], await replacing(turnsFromNow))).toContain('L23 is broken');
});

test('no harm is done in 200 random trials', { timeout: 120_000 }, async () => {
  expect(await findHarm(drawTrials(Number(process.env.SIMULATION_SEED ?? 2_026), 200))).toBeUndefined();
});
