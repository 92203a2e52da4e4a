/**
 * L15 and L9 on Lambda Managed Instances, where worker threads share a process and invocations share a thread: nothing of
 * one is seen by another, and a crash is charged to the message that caused it, as far as its thread goes.
 */
import { describe, expect, test } from 'vitest';
import { isLeftByReading } from '../../cli/chaos/divergences.ts';
import { runOrders } from './managed-instances/environment.ts';
import type { Order } from './managed-instances/handler.ts';

const ordersOf = (count: number): Order[] =>
  Array.from({ length: count }, (_, place) => ({ orderId: `order-${place}` }));

test('nothing crosses: each order is captured once, whichever threads and invocations get it', async () => {
  const orders = ordersOf(60);
  const setting = { threads: 4, invocations: 3, orders, workMillis: 40, maxAttempts: 5, twice: true };
  const { rows, captures } = await runOrders(setting);
  expect(captures.map(({ orderId }) => orderId).toSorted()).toEqual(
    orders.map(({ orderId }) => orderId).toSorted(),
  );
  expect(captures.filter(({ captures }) => captures !== 1)).toEqual([]);
  expect(new Set(captures.flatMap(({ effectKeys }) => [...effectKeys])).size).toBe(orders.length);
  expect(new Set(captures.flatMap(({ threads }) => [...threads])).size).toBe(setting.threads);
  expect(rows.filter((row) => row.status !== 'completed' && !isLeftByReading(row))).toEqual([]);
}, 60_000);

describe('an order that ends', () => {
  test.each([
    ['the process', 'kills the process', 1, 2],
    ['its thread', 'ends its thread', 3, 0],
  ] as const)(
    '%s is parked, and its neighbours are done',
    async (_, trouble, threads, instancesLost) => {
      const orders = ordersOf(12);
      const ended = await runOrders({
        threads,
        invocations: 2,
        // First in the queue, so that its neighbours are running when it ends them.
        orders: [{ orderId: 'killer', trouble }, ...orders],
        workMillis: 200,
        maxAttempts: 2,
      });
      const parked = ended.rows.filter(({ status }) => status === 'parked');
      expect(parked.map(({ claim }) => claim)).toEqual(['orders#killer']);
      expect(ended.captures.map(({ captures }) => captures)).toEqual(orders.map(() => 1));
      // The attempt that the crash ended, and one alone.
      const completed = ended.rows.filter(({ status }) => status === 'completed');
      expect(Math.max(...completed.map(({ attempts }) => attempts))).toBeLessThanOrEqual(2);
      expect(ended.instancesLost).toBe(instancesLost);
    },
    120_000,
  );
});
