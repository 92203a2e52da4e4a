import assert from 'node:assert/strict';
import type { Law } from './laws.ts';

/** What holds of the consumer of the FIFO queue. */
export const lawsOfTheFifoConsumer: readonly Law[] = [
  [
    'a FIFO group keeps its order behind a failure, and answers a duplicate',
    async (deployment) => {
      await deployment.deliverInOrder(
        { id: 'a' },
        { id: 'b', behave: 'throw-once' },
        { id: 'a' },
        { id: 'c' },
      );
      assert.deepEqual(await deployment.noted('place:'), ['1 a', '2 b', '3 c']);
    },
  ],
  [
    'a retry skips the step that is done',
    async (deployment) => {
      await deployment.deliverInOrder({ id: 'retried', behave: 'throw-once' });
      assert.equal(await deployment.runs('retried'), 2);
      assert.equal(await deployment.runs('booked:retried'), 1);
    },
  ],
  [
    "after Lambda's timeout, the next delivery goes on behind the step that is done",
    async (deployment) => {
      await deployment.deliverInOrder({ id: 'hangs', behave: 'hang-once' });
      assert.equal(await deployment.runs('hangs'), 2);
      assert.equal(await deployment.runs('booked:hangs'), 1);
    },
  ],
];
