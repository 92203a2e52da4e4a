import middy from '@middy/core';
import type { SQSEvent, SQSHandler } from 'aws-lambda';

async function sendInvoices({ Records }: SQSEvent): Promise<void> {
  for (const { body } of Records) {
    const response = await fetch(`${process.env.PROVIDER_URL}/${body}`, { method: 'POST' });
    if (!response.ok) throw new Error(`the provider answered ${response.status}`);
  }
}

const consume: SQSHandler = middy(sendInvoices).before(({ event }) => {
  for (const record of event.Records) record.body = JSON.parse(record.body).id;
});

export const handler: SQSHandler = consume;
