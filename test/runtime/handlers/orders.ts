import { setTimeout as sleep } from 'node:timers/promises';
import { threadId } from 'node:worker_threads';
import { consumeOnce, emitMetrics, isTransient, logTo } from '../../../lib/index.ts';
import { effect, hasHappened } from './effect.ts';

export interface Order {
  readonly id: string;
  /** What happens between the two steps. */
  readonly trouble?: 'throws once' | 'loops once' | 'is late once' | 'always loops' | 'outage';
}

export const handler = consumeOnce<Order>(
  {
    scope: 'orders',
    key: ({ body }) => body.id,
    outage: { when: isTransient },
    observers: [logTo(console), emitMetrics()],
  },
  async ({ body: { id, trouble } }, attempt) => {
    console.log(`thread ${threadId}`);
    await attempt.step('book', () => effect(`book ${id}`));
    if (attempt.number === 1 || trouble === 'always loops') await makeTrouble(trouble, id);
    await attempt.step('mail', () => effect(`mail ${id}`));
  },
);

async function makeTrouble(trouble: Order['trouble'], id: string): Promise<void> {
  if (trouble === 'throws once') throw new Error('no stamps');
  if (trouble === 'outage') throw Object.assign(new Error('down'), { status: 503 });
  // A deadline after a new step uses no attempt, so the retry is attempt 1 too.
  if (trouble === 'is late once' && !hasHappened('late')) {
    effect('late');
    while (!hasHappened(`mail ${id}`)) await sleep(1);
    effect('woke up');
  }
  if (trouble === 'loops once' || trouble === 'always loops') {
    effect('loop');
    for (;;);
  }
}
