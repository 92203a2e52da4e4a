import { expect, test } from 'vitest';
import { consumeOnce, isTransient } from '../../lib/index.ts';
import { handClock, memoryClaims, sqsEvent } from '../../testing/index.ts';

const now = new Date('2030-01-01T00:00:00Z');

test.each([
  { header: '600', maxSeconds: 43_200, least: 600, most: 720 },
  { header: 'Tue, 01 Jan 2030 00:10:00 GMT', maxSeconds: 43_200, least: 600, most: 720 },
  { header: '600', maxSeconds: 100, least: 100, most: 100 },
  { header: '9'.repeat(400), maxSeconds: 86_400, least: 36_000, most: 36_000 },
  ...['0', '-600', 'soon', 'Mon, 01 Jan 2029 00:00:00 GMT'].map((header) => ({
    header,
    maxSeconds: 43_200,
    least: 30,
    most: 36,
  })),
])(
  'an outage with Retry-After $header waits $least to $most s',
  async ({ header, maxSeconds, least, most }) => {
    const claims = memoryClaims({ clock: handClock(now) });
    const outage = { when: isTransient, maxSeconds };
    const handler = consumeOnce(
      { scope: 'notify', claims, outage, observers: [], partialResponses: true },
      () => {
        throw new Error('busy', {
          cause: new Response(null, { status: 429, headers: { 'retry-after': header } }),
        });
      },
    );
    await handler(sqsEvent([{ body: {}, sentAt: now }]));
    const seconds = claims.sqs.returned[0]?.visibleInSeconds;
    expect(seconds).toBeGreaterThanOrEqual(least);
    expect(seconds).toBeLessThanOrEqual(most);
  },
);
