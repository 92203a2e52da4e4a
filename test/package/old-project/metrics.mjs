import { consumeOnce, emitMetrics } from 'sqs-once';
import { memoryClaims, sqsEvent } from 'sqs-once/testing';

const handler = consumeOnce(
  { scope: 'orders', claims: memoryClaims(), observers: [emitMetrics()] },
  () => {},
);
await handler(sqsEvent([{ body: 1 }]));
