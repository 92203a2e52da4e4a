import type * as starting from '../../../lib/consumer/claim-then-run.ts';
import type * as waits from '../../../lib/settle/outage.ts';
import type * as outages from '../../../lib/settle/wait-for-outage.ts';
import { replacing, type Twin } from './twin.ts';

const slow = {
  calm: true,
  form: 'each message',
  handlerPercent: 60,
  messages: 8,
  batchSize: 8,
  workers: 1,
} as const;
const down = { calm: true, outagePercent: 100 } as const;

/** Guards for handlers that take seconds, and for providers that are down. */
export const realHandlerTwins: readonly Twin[] = [
  {
    without: 'a look at how long handlers take',
    engine: () => replacing<typeof starting>({ hasTimeFor: () => () => true }),
    focus: { ...slow, fifo: true },
  },
  {
    without: 'running side by side after many receives',
    engine: () =>
      replacing<typeof starting>({
        claimThenRun: (claimThenRun) => (delivery, run, tried) =>
          claimThenRun(delivery, run, delivery.receives > 1 ? { ...tried, isSuspect: true } : tried),
      }),
    focus: { ...slow, ...down, fifo: false },
  },
  {
    without: 'the difference between an outage and a failure',
    engine: () => replacing<typeof outages>({ isOutage: () => () => false }),
    focus: down,
  },
  {
    without: 'the end of waiting at the last delivery',
    engine: () => replacing<typeof waits>({ outageWaitMillis: () => () => 5_000 }),
    focus: down,
  },
];
