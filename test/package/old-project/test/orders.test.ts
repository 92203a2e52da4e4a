import { DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { ReceiveMessageCommand, SQSClient } from '@aws-sdk/client-sqs';
import { dynamoClaims } from 'sqs-once';
import { sqsEvent } from 'sqs-once/testing';
import { createHandler } from '../src/orders';

const { QUEUE_ARN: eventSourceARN = '', RECEIPTS_URL, AWS_ENDPOINT_URL_SQS } = process.env;

test.each(['auto', false] as const)('orders run once with batching %s', async (batching) => {
  const book = jest.fn(() => 'T1');
  const claims = dynamoClaims({ client: new DynamoDBClient({}), tableName: 'claims', batching });
  const handler = createHandler(claims, book, RECEIPTS_URL);
  const { Records } = sqsEvent(
    [`A-${batching}`, `B-${batching}`, 'bad'].map((orderId) => ({ body: { orderId } })),
  );
  const event = { Records: Records.map((record) => ({ ...record, eventSourceARN })) };

  expect(await handler(event)).toEqual({ batchItemFailures: [] });
  expect(await handler(event)).toEqual({ batchItemFailures: [] });

  expect(book).toHaveBeenCalledTimes(2);
  const receive = new ReceiveMessageCommand({
    QueueUrl: RECEIPTS_URL,
    MaxNumberOfMessages: 10,
    VisibilityTimeout: 600,
  });
  const { Messages } = await new SQSClient({ endpoint: AWS_ENDPOINT_URL_SQS }).send(receive);
  expect(Messages).toHaveLength(2);
});
