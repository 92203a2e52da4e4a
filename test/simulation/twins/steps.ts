import type * as rows from '../../../lib/claim/claim-row.ts';
import type * as causes from '../../../lib/foreign-errors/causes.ts';
import { without } from './statements.ts';
import { replacing, type Twin } from './twin.ts';

const focus = {
  steps: 'with a booking',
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
  without('the version of the steps', ['recordSteps'], /stepsVersion/, { ...focus, rates: { lateCopy: 60 } }),
  without('the holder in recordSteps', ['recordSteps'], /:held/, { ...focus, rates: { lateCopy: 60 } }),
];
