import type { SQSHandler } from 'aws-lambda';
import { type ClaimStore, consumeOnce, PoisonMessageError, stateMachine } from 'sqs-once';
import { sqlInbox } from 'sqs-once/sql';

const machine = stateMachine({ open: ['paid'], paid: ['shipped'], cancelled: [] });

export function createHandler(claims: ClaimStore, book: (orderId: string) => string, queueUrl?: string) {
  return consumeOnce<{ orderId: string }>(
    { scope: 'orders', claims, key: ({ body }) => body.orderId, partialResponses: true },
    async ({ body: { orderId } }, attempt) => {
      if (orderId === 'bad') throw new PoisonMessageError('no such order');
      const trackingId: string = await attempt.step('courier', () => book(orderId));
      attempt.transaction.put({ TableName: 'orders', Item: { orderId, trackingId } });
      attempt.followUps.send({ queueUrl, body: { orderId } });
    },
  );
}

/** With `skipLibCheck`, a declaration that cannot be resolved silently becomes `any`. */
export function checkTypes(claims: ClaimStore): SQSHandler {
  // @ts-expect-error: no such state
  machine.reachable('shipped', 'lost');
  // @ts-expect-error: no such option
  consumeOnce({ scope: 'orders', atempts: 3 }, () => {});
  // @ts-expect-error: no such dialect
  sqlInbox({ dialect: 'oracle' });
  return createHandler(claims, String);
}
