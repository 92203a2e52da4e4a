import { consumeOnce, isTransient } from '../lib/index.ts'; // in your project: 'sqs-once'
import { fromPg, pgTransaction, sqlInbox } from '../lib/sql/index.ts'; // in your project: 'sqs-once/sql'
import { connections, insertOrder, pool } from './orders-database.ts';
import { bookCourier, findBooking, NoVanError, Order, sendMail } from './shipping.ts';

const inbox = sqlInbox({ dialect: 'postgres' });

export const handler = consumeOnce(
  {
    scope: 'ship-order',
    schema: Order,
    key: ({ body }) => body.orderId,
    concurrency: connections,
    outage: { when: isTransient },
  },
  async ({ body: order }, attempt) => {
    const { signal } = attempt;

    // The order and its inbox row commit together, so no crash can repeat the insert.
    const orderNumber = await pgTransaction(pool, (client) =>
      inbox.once(attempt, 'save-order', fromPg(client), () => insertOrder(client, order)),
    );

    // A second van is expensive. After a crash or a 502, the next attempt first asks the courier.
    const { trackingId } = await attempt.step('courier', () => bookCourier(order, signal), {
      atMostOnce: true,
      notDone: (error) => error instanceof NoVanError,
      reconcile: async () => {
        const found = await findBooking(order, signal);
        return found ? { done: true, result: found } : { done: false };
      },
      // Well above the time that this courier takes to list a booking.
      reconcileAfterSeconds: 15,
    });

    // A second mail is harmless. A crash inside this step may send it again.
    await attempt.step('mail', () => sendMail(order, { orderNumber, trackingId }, signal));

    return { orderNumber, trackingId };
  },
);
