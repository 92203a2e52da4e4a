// Each command that `dlq list` suggests works as printed, and together they finish every message.

import { beforeAll, expect, test, vi } from 'vitest';
import type { Attempt } from '../../../lib/api/attempt.ts';
import { LimitExceededError, PoisonMessageError } from '../../../lib/core/errors.ts';
import type { LocalAws } from '../../../testing/aws/local-aws.ts';
import { sharedAws } from '../../support/shared-aws.ts';
import { type Dlq, onCall, parseLines, savedLines } from '../dead-letters/on-call.ts';
import { openRoad } from '../dead-letters/rig.ts';

let aws: LocalAws;
let table: string;
let dlq: Dlq;
beforeAll(async () => {
  aws = await sharedAws();
  table = await aws.createClaimTable();
  dlq = await onCall(aws, table);
});

const timeOut = (): Promise<number> => Promise.reject(new DOMException('no answer', 'TimeoutError'));
let isFixed = false;
const reconcile = async () =>
  isFixed ? { done: true as const, result: 1 } : Promise.reject(new Error('no lookup'));
const unlessFixed = (error: Error) => async () => isFixed || Promise.reject(error);

const failures: Readonly<Record<string, (attempt: Attempt) => Promise<unknown>>> = {
  poison: unlessFixed(new PoisonMessageError('no such currency')),
  limit: unlessFixed(new LimitExceededError('too many writes')),
  result: (attempt) => attempt.step('label', () => 'x'.repeat(70_000)),
  unknown: (attempt) => attempt.step('pay YQ==', timeOut, { atMostOnce: true }),
  reconcilable: (attempt) =>
    attempt.step('courier', timeOut, { atMostOnce: true, reconcile, reconcileAfterSeconds: 0 }),
};

/** As a shell splits them. */
const wordsOf = (command: string) =>
  (command.match(/(?:'[^']*'|\S)+/g) ?? []).map((word) => word.replaceAll("'", ''));

test.each([
  { kinds: ['result'], filters: [] },
  { kinds: ['unknown'], filters: [] },
  { kinds: ['reconcilable'], filters: [] },
  { kinds: ['poison', 'limit', 'result', 'unknown'], filters: ['--contains', '"id"'] },
])('$kinds', async ({ kinds, filters }) => {
  isFixed = false;
  const road = await openRoad(aws, table, {
    work: async (attempt, id) => void (await failures[id]?.(attempt)),
  });
  for (const kind of kinds) await road.send(kind);
  await vi.waitUntil(() => road.drain().then(async () => (await road.left()) === kinds.length), 20_000);
  isFixed = true;
  const { out } = await dlq(['list', road.deadLetters.name, ...filters]);
  const [first] = parseLines(
    (await dlq(['export', road.deadLetters.name, '--contains', String(kinds[0]), '--limit', '1'])).out,
  );
  const filledIn: Record<string, string> = { MESSAGE: first.id, KEY: first.key };

  const suggestions = [
    ...out.matchAll(/(?:add (--step-done .*?=)JSON.*)?npx sqs-once dlq (.*?)(?: > (.*))?$/gm),
  ];
  // What only reads comes first.
  for (const [, flag, command, file] of suggestions.toSorted(
    ([one], [other]) => Number(one.includes('redrive')) - Number(other.includes('redrive')),
  )) {
    const answer = await dlq(
      wordsOf(flag ? `${command} ${flag}1` : `${command}`).map((word) => filledIn[word] ?? word),
    );
    expect({ command, ...answer }).toMatchObject({ code: 0 });
    if (file === undefined) continue;
    expect(out).toContain('keep the lines that have "unknownSteps"');
    const asking = parseLines(answer.out).filter(({ unknownSteps }) => unknownSteps.length > 0);
    filledIn[file] = savedLines(asking.map((line) => ({ ...line, done: true, result: 1 })));
  }
  await road.drain();
  expect(road.completed.toSorted()).toEqual(kinds.toSorted());
  if (kinds.includes('reconcilable')) expect(out).not.toContain('To answer');
  if (filters.length > 0) expect(out).toContain(`--reason poison --contains '"id"'`);
});
