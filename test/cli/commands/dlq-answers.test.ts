// Answers for many messages, and for any step. An answer counts only for the parking that it was given for.
import { setTimeout } from 'node:timers/promises';
import { DeleteMessageCommand } from '@aws-sdk/client-sqs';
import { beforeAll, expect, test, vi } from 'vitest';
import { PoisonMessageError } from '../../../lib/core/errors.ts';
import type { LocalAws } from '../../../testing/aws/local-aws.ts';
import { sharedAws } from '../../support/shared-aws.ts';
import { type Dlq, onCall, parseLines, savedLines } from '../dead-letters/on-call.ts';
import { openRoad, type RoadOptions } from '../dead-letters/rig.ts';
import { shipping } from '../dead-letters/shipping.ts';

let aws: LocalAws;
let table: string;
let dlq: Dlq;
beforeAll(async () => {
  aws = await sharedAws();
  table = await aws.createClaimTable();
  dlq = await onCall(aws, table);
});

async function parked(orders: readonly string[], options: RoadOptions) {
  const road = await openRoad(aws, table, options);
  road.trouble.set('poison', new PoisonMessageError('no such currency'));
  for (const order of orders) {
    await road.send(order);
    await road.drain();
  }
  const { name } = road.deadLetters;
  const exported = async () => parseLines((await dlq(['export', name, '--limit', `${orders.length}`])).out);
  return { road, exported, redrive: ['redrive', name] };
}

const bookings = (effects: readonly string[]) => effects.filter((effect) => effect === 'courier').length;
const allAgain = ['--reason', 'step-unknown', '--step-again', 'courier'];

test('each line of a file answers for its message, and the others stay', async () => {
  const { work, effects } = shipping({ timeouts: 4 });
  const { road, exported, redrive } = await parked(['a', 'b', 'c', 'd'], { work });
  const [a, b, c] = await exported();
  const file = savedLines([
    { ...a, done: true, result: { trackingId: 'private' } },
    { id: 'gone', step: 'courier', done: false },
    { id: b.id, step: 'courier', done: false },
    { ...c, key: 'of another row', done: false },
  ]);
  const before = await road.row(a.key);
  const dryRun = await dlq([...redrive, '--answers', file, '--dry-run', '--json']);
  expect(JSON.parse(dryRun.out)).toMatchObject({ redriven: 2, failed: 1, unmatchedLines: [2] });
  expect({ row: await road.row(a.key), left: await road.left() }).toEqual({ row: before, left: 4 });

  const { code, out } = await dlq([...redrive, '--answers', file]);
  expect(out).toMatch(/line 4 has its id, but another key.*matched nothing: 2\./s);
  expect(out + dryRun.out).not.toContain('private');
  await road.drain();
  expect(effects.slice(8).toSorted()).toEqual(['courier', 'mail T5', 'mail private']);
  expect({ code, left: await road.left() }).toEqual({ code: 2, left: 2 });
});

test('a redrive that many messages refuse for want of an answer says how to answer for all', async () => {
  const { road, redrive } = await parked(['a', 'b', 'poison'], shipping({ timeouts: 2 }));
  const { out } = await dlq(redrive);
  expect(out).toContain(
    `2 messages need an answer. To see how to give them all at once: npx sqs-once dlq list ${road.deadLetters.name}`,
  );
  expect((await dlq([...redrive, '--limit', '1'])).out).not.toContain('all at once');
});

test('the same file or flag does not answer for the call that it caused, even if the old dead letter is left', async () => {
  const { work, effects } = shipping({ timeouts: 2 });
  const { road, exported, redrive } = await parked(['a'], { work });
  const byFile = [...redrive, '--answers', savedLines([{ ...(await exported())[0], done: false }])];
  const first = await dlq(byFile, {
    beforeCall(command) {
      if (command instanceof DeleteMessageCommand) throw new Error('no network');
    },
  });
  expect(first.out).toContain('it was sent, but not deleted here');
  await road.drain();
  for (const args of [byFile, [...redrive, ...allAgain, '--yes']]) {
    expect(await dlq(args)).toMatchObject({ code: 2, out: expect.stringContaining('about an earlier call') });
    await road.drain();
  }
  expect(bookings(effects)).toBe(2);
});

test('messages with the same key take one answer together, and no two', async () => {
  const { work, effects } = shipping();
  const { road, exported, redrive } = await parked(['a', 'a'], { work, key: 'A-17' });
  const again = (await exported()).map(({ id }) => ({ id, step: 'courier', done: false }));
  const two = savedLines([{ ...again[0], done: true, result: 1 }, ...again.slice(1)]);
  expect((await dlq([...redrive, '--answers', two, '--dry-run'])).out).toContain('got a different answer');
  expect(await dlq([...redrive, '--answers', savedLines(again)])).toMatchObject({ code: 0 });
  await road.drain();
  expect({ bookings: bookings(effects), left: await road.left() }).toEqual({ bookings: 2, left: 0 });
});

test('a flag answers for the messages that the question counted', async () => {
  const { work, effects } = shipping({ timeouts: 3 });
  const { road, redrive } = await parked(['a', 'b', 'poison'], { work });
  const args = [...redrive, ...allAgain];
  expect(await dlq(args)).toMatchObject({ code: 1, err: expect.stringContaining('--yes') });
  expect(await dlq(args, { reply: () => false })).toMatchObject({ code: 0, out: 'Nothing was changed.' });
  const reply = vi.fn(async () => {
    await road.send('parked during the question');
    await road.drain();
    return true;
  });
  expect(await dlq(args, { reply })).toMatchObject({
    code: 0,
    out: expect.stringContaining('2 × Step courier runs again.'),
  });
  expect(reply).toHaveBeenCalledExactlyOnceWith('Redrive 2 messages with this answer?');
  await road.drain();
  expect({ bookings: bookings(effects), left: await road.left() }).toEqual({ bookings: 5, left: 2 });
});

test.each([
  [['--contains', 'poison', '--step-done', 'courier=1'], 'does not wait for step "courier"'],
  [[...allAgain, '--step-done', 'mail=1'], 'does not wait for step "mail"'],
  [[...allAgain, '--step-again', 'save'], 'never runs again'],
  [[...allAgain, '--scope', 'another'], 'Nothing to redrive'],
])('%j neither skips nor repeats work that did not ask', async (args, text) => {
  const { road, redrive } = await parked(['a', 'poison'], shipping());
  expect((await dlq([...redrive, ...args, '--yes', '--limit', '1'])).out).toContain(text);
  expect(await road.left()).toBe(2);
});

test('after effect-key-expired, a step that the claim lacks can be called done', async () => {
  const charges: unknown[] = [];
  const { road, exported, redrive } = await parked(['a'], {
    async work(attempt) {
      await setTimeout(5);
      charges.push(
        await attempt.step('charge', () => attempt.effectKey('charge', { lifetimeSeconds: 0.001 })),
      );
    },
    key: 'A-17',
  });
  const [{ id, reason }] = await exported();
  const { out } = await dlq([...redrive, '--message', id, '--step-done', 'charge="ch_1"']);
  expect(out).toContain('only if your code has exactly this name');
  const row = await road.row('A-17');
  expect(row?.stepsFingerprint).toBe(String(row?.fingerprint));
  await road.drain();
  expect({ reason, charges }).toEqual({ reason: 'effect-key-expired', charges: ['ch_1'] });
});

test('a step that is done runs again only after a yes', async () => {
  const { work, effects } = shipping();
  const { road, exported, redrive } = await parked(['a'], { work });
  const args = [...redrive, '--message', (await exported())[0].id, ...allAgain, '--step-again', 'save'];
  expect((await dlq(args)).out).toContain('give --yes');
  expect((await dlq(args, { reply: () => false })).out).toContain('stays done');
  await dlq(args, { reply: (question) => question.startsWith('Step "save" is recorded as done') });
  await road.drain();
  expect(effects).toEqual(['save', 'courier', 'save', 'courier', 'mail T2']);
});
