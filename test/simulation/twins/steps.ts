import type * as rows from '../../../lib/claim/claim-row.ts';
import * as causes from '../../../lib/foreign-errors/causes.ts';
import type * as notDone from '../../../lib/foreign-errors/not-done.ts';
import type * as interruptions from '../../../lib/steps/interruptions.ts';
import type * as evidence from '../../../lib/steps/step-evidence.ts';
import { without } from './statements.ts';
import { replacing, type Twin } from './twin.ts';

const focus = {
  steps: 'with a booking',
  booking: 'abandoned',
  catchesSteps: false,
  claim: 'first',
  habits: { throws: 40, crashes: 30 },
  faults: 60,
} as const;

export const stepTwins: readonly Twin[] = [
  {
    without: 'the steps in a new claim',
    engine: () => replacing<typeof rows>({ carriedSteps: () => () => undefined }),
    focus,
  },
  {
    without: 'the doubt about a booking that was cut off',
    engine: () => replacing<typeof causes>({ isCutOff: () => () => false }),
    focus,
  },
  ...(['each message', 'whole event'] as const).map(
    (form): Twin => ({
      without: `the memory of a refusal that a handler caught (${form})`,
      law: 'L24',
      engine: () => replacing<typeof interruptions>({ failIfInterrupted: () => (handler) => handler }),
      focus: { ...focus, form, booking: 'at most once', catchesSteps: true, habits: { slow: 40 } },
    }),
  ),
  {
    without: 'the doubt about every error of a booking',
    law: 'L25',
    engine: () => replacing<typeof notDone>({ provesNotDone: () => (error) => !causes.isCutOff(error) }),
    focus: { ...focus, booking: 'at most once' },
  },
  {
    without: 'the wait for a lookup that lags',
    law: 'L25',
    engine: () => replacing<typeof evidence>({ reconcileTime: () => () => 0 }),
    focus: { ...focus, booking: 'reconciled' },
  },
  {
    without: 'the difference between a lookup that fails and one that finds nothing',
    law: 'L25',
    engine: () =>
      replacing<typeof evidence>({
        askReconcile: (ask) => (step) => ask(step).catch(() => ({ done: false })),
      }),
    focus: { ...focus, booking: 'reconciled' },
  },
  without('the version of the steps', ['recordSteps'], /stepsVersion/, { ...focus, rates: { lateCopy: 60 } }),
  without('the holder in recordSteps', ['recordSteps'], /:held/, { ...focus, rates: { lateCopy: 60 } }),
];
