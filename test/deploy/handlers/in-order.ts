import { pino } from 'pino';
import { consumeOnce, emitMetrics, logTo } from '../../../lib/index.ts';
import { count, notingAcknowledged } from './evidence.ts';

export interface Entry {
  readonly id: string;
  readonly behave?: 'throw-once' | 'hang-once';
}

const logger = pino(process.stdout);

export const handler = notingAcknowledged(
  consumeOnce<Entry>(
    {
      scope: 'in-order',
      key: ({ body }) => body.id,
      backoff: { minSeconds: 1, factor: 1 },
      observers: [logTo(console), emitMetrics()],
    },
    async ({ body: { id, behave } }, attempt) => {
      console.warn('a warning of console');
      logger.warn('a warning of pino');
      await attempt.step('book', () => count(`booked:${id}`));
      const isFirst = (await count(id)) === 1;
      if (isFirst && behave === 'throw-once') throw new Error('asked for');
      // Blocks the thread, so that only Lambda's timeout ends it.
      if (isFirst && behave === 'hang-once') Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
      await count(`place:${await count('places')} ${id}`);
    },
  ),
);
