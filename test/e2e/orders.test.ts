// `npm run orders` at a small size.
import { describe, expect, test } from 'vitest';
import { divergencesOf } from '../../demo/orders/report.ts';
import { shipOrders } from '../../demo/orders/run.ts';
import { isSkipped, startPostgres } from '../support/sql/servers.ts';

const small = { messages: 150, kills: 3, freezes: 2, workers: 3, seed: 7, startDatabase: startPostgres };

describe.skipIf(isSkipped('postgres')).concurrent('orders on PostgreSQL', { timeout: 400_000 }, () => {
  test('with steps and inbox, each has one row and one booking', async () => {
    const shipped = await shipOrders({ ...small, withoutSteps: false });
    expect(divergencesOf(shipped)).toEqual([]);
    expect(shipped).toMatchObject({ kills: 3, freezes: 2, rows: { length: 150 }, bookings: { length: 150 } });
    expect(shipped.deadLetters).toBe(0);
    expect(shipped.failedAfterBooking).toBeGreaterThan(0);
    expect(shipped.lookups.found).toBeGreaterThanOrEqual(shipped.failedAfterBooking);
    // A repeated mail without a fault inside its step would be found.
    expect(divergencesOf({ ...shipped, interruptedMails: [] }).join()).toMatch(/mails 2/);
  });

  test('without them, rows and bookings are repeated', async () => {
    const shipped = await shipOrders({ ...small, withoutSteps: true });
    expect(shipped.rows.length).toBeGreaterThan(180);
    expect(shipped.bookings.length).toBeGreaterThan(180);
    expect(divergencesOf(shipped).join()).toMatch(/rows 2, bookings 2/);
  });
});
