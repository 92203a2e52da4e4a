import type { Context, SQSEvent } from 'aws-lambda';
import { expect, test, vi } from 'vitest';
import { handler } from './handler.ts';

const event = { Records: [{ messageId: '1', body: '{"id":"a"}' }] } as SQSEvent;

test.each([
  [200, []],
  [500, [{ itemIdentifier: '1' }]],
])('the status %i gives the failures %j', async (status, batchItemFailures) => {
  vi.stubGlobal('fetch', async () => new Response(null, { status }));
  expect(await handler(event, {} as Context, () => {})).toEqual({ batchItemFailures });
});
