import { z } from 'zod';
import { consumeOnce } from '../lib/index.ts'; // in your project: 'sqs-once'

const Change = z.object({
  eventId: z.string(),
  id: z.string(),
  customer: z.string(),
  status: z.string(),
  version: z.int(),
});

export const handler = consumeOnce(
  { scope: 'update-subscription', schema: Change, key: ({ body }) => body.eventId },
  async ({ body: change }, attempt) => {
    attempt.transaction.put({
      TableName: process.env.SUBSCRIPTIONS_TABLE,
      Item: change,
      ConditionExpression: 'attribute_not_exists(version) OR version <= :version',
      ExpressionAttributeValues: { ':version': change.version },
      ifFalse: 'reject', // an older event is done: nothing is written or sent
    });
    attempt.followUps.send({ queueUrl: process.env.NOTICES_QUEUE_URL, body: change });
  },
);
