/** The SDK's SQS client does not delay a cold start, and is there before a failing message needs it. */
import { spawnSync } from 'node:child_process';
import { expect, test, vi } from 'vitest';

const script = `
  import { createRequire } from 'node:module';
  import { setImmediate as turn } from 'node:timers/promises';
  import { consumeOnce } from './lib/index.ts';
  import { memoryClaims } from './testing/memory-claims.ts';
  import { sqsEvent } from './testing/events-for-tests.ts';

  const { cache } = createRequire(import.meta.url);
  const isLoaded = () => Object.keys(cache).some((file) => file.includes('/client-sqs/'));
  const handler = consumeOnce({ scope: 'tea', claims: memoryClaims() }, async ({ body }) => {
    while (body === 'takes long' && !isLoaded()) await turn();
  });
  for (const body of ['takes no time', 'takes long']) {
    const endsAt = Date.now() + 4_000;
    const context = { getRemainingTimeInMillis: () => endsAt - Date.now() };
    const { batchItemFailures } = await handler(sqsEvent([{ body, messageId: body }]), context);
    console.log(body, batchItemFailures.length, isLoaded());
  }`;

test('it is loaded when half of an invocation’s time is over, and not before', () => {
  const args = ['--input-type=module-typescript', '--eval', script];
  const { stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8', timeout: 15_000 });
  expect({ told: stdout.trim().split('\n'), stderr }).toEqual({
    told: ['takes no time 0 false', 'takes long 0 true'],
    stderr: '',
  });
});

test('a function without it is told once what to install', async () => {
  const warn = vi
    .spyOn(console, 'warn')
    .mockClear()
    .mockImplementation(() => {});
  vi.doMock('@aws-sdk/client-sqs', () => {
    throw new Error('there is no such package');
  });
  const { sqsSdk } = await import('../../lib/invocation/patient-sqs.ts');
  await expect(sqsSdk()).rejects.toThrow();
  await expect(sqsSdk()).rejects.toThrow();
  expect(warn.mock.calls).toEqual([[expect.stringContaining('install it')]]);
});
