import * as Sentry from '@sentry/aws-serverless';
import type { SQSBatchResponse, SQSEvent } from 'aws-lambda';

async function sendNotices({ Records }: SQSEvent): Promise<SQSBatchResponse> {
  const failures = await Promise.all(
    Records.map(async ({ body, messageId }) => {
      const response = await fetch(`${process.env.PROVIDER_URL}/${JSON.parse(body).id}`, { method: 'POST' });
      return response.ok ? [] : [{ itemIdentifier: messageId }];
    }),
  );
  return { batchItemFailures: failures.flat() };
}

const consume = Sentry.wrapHandler(sendNotices);

export const handler = consume;
