// `npm run payouts` at a small size.
import { expect, test } from 'vitest';
import { payList } from './payouts/payouts.ts';

test('a list that is sent twice is paid once, through kills and 429s', { timeout: 400_000 }, async () => {
  const result = await payList({ recipients: 105, kills: 2, workers: 3, seed: 7, quick: true });
  expect(result).toMatchObject({ paidOnce: 105, transfers: 105, deadLetters: 0, kills: 2 });
  expect(result.throttled).toBeGreaterThan(0);
  expect(result.lookups).toBeGreaterThanOrEqual(2);
});
