import { type Measure, rowOf } from '../measure.ts';
import { openBare, openBetweenRoundTrips, openWrapped } from '../sides/existing.ts';
import { ours } from '../sides/ours.ts';
import { batchOfTen } from '../workloads.ts';
import { sampleWorkload, warmUp } from './work.ts';

const bare = 'bare handler';
const sides = {
  [bare]: openBare,
  '… and two round trips': openBetweenRoundTrips,
  wrapHandler: openWrapped({}),
  '… with perRecord, concurrency: 10': openWrapped({ perRecord: true, concurrency: 10 }),
};

/** What `wrapHandler` adds to a handler's batch of ten. */
export const existing: Measure = {
  name: 'existing',
  async run() {
    await warmUp([sides.wrapHandler, openBetweenRoundTrips].map((open) => ({ ...ours, open })));
    const samplesOf = await sampleWorkload({ ...batchOfTen, sides });
    const { [bare]: bareMillis = [], ...others } = samplesOf('millis');
    const added = Object.entries(others).map(([side, rounds]) => [
      side,
      rounds.map((millis, round) => millis - (bareMillis[round] ?? Number.NaN)),
    ]);
    return [
      rowOf('a batch of 10', 'ms', samplesOf('millis')),
      rowOf('… more than the bare handler', 'ms', Object.fromEntries(added)),
      rowOf('requests a message', '', samplesOf('requests')),
      rowOf('processor time a message', 'µs', samplesOf('cpuMicros')),
    ].map((row) => ({ ...row, isOfExisting: true }));
  },
};
