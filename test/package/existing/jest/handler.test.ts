import type { Context, SQSEvent } from 'aws-lambda';
import { handler } from './handler';

const provider = jest.spyOn(globalThis, 'fetch');
const invoke = () => handler({ Records: [{ body: '{"id":"a"}' }] } as SQSEvent, {} as Context, () => {});

test('sends the invoice', async () => {
  provider.mockResolvedValue(new Response());
  await expect(invoke()).resolves.toBeUndefined();
  expect(provider).toHaveBeenCalledWith(expect.stringMatching(/\/a$/), { method: 'POST' });
});

test('throws when the provider fails', async () => {
  provider.mockResolvedValue(new Response(null, { status: 500 }));
  await expect(invoke()).rejects.toThrow('answered 500');
});
