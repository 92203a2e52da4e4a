// A write with `ifFalse: 'reject'` whose condition is false ends the message: nothing is written, sent, retried or parked.
import { describe, expect, test } from 'vitest';
import type { Attempt, AttemptTransaction } from '../../lib/api/attempt.ts';
import { createTransaction } from '../../lib/handle/transaction.ts';
import { parkedIn } from '../support/parking/dead-letters.ts';
import { keyed, receiver } from '../support/receiver-rig.ts';
import { failedIds, record } from '../support/records.ts';
import { world } from '../support/rig.ts';

const queueUrl = 'https://sqs.us-east-1.amazonaws.com/000000000000/next';
const TableName = 'ledger';
const Key = { id: 'secret-17' };
const never = { TableName, Key: { id: 'absent' }, ConditionExpression: 'attribute_exists(id)' };

const guard = (version: number) =>
  ({
    TableName,
    ConditionExpression: 'attribute_not_exists(version) OR version < :version',
    ExpressionAttributeValues: { ':version': version },
    ifFalse: 'reject',
  }) as const;

const writes = {
  put: ({ put }, version) => put({ ...guard(version), Item: { ...Key, version } }),
  update: ({ update }, version) =>
    update({ ...guard(version), Key, UpdateExpression: 'SET version = :version' }),
  delete: (transaction, version) => transaction.delete({ ...guard(version), Key }),
  check: ({ check }, version) => check({ ...guard(version), Key }),
} satisfies Record<string, (transaction: AttemptTransaction, version: number) => void>;

describe.each(['first', 'with-commit'] as const)("under claim '%s'", (claim) => {
  async function atVersion2() {
    const w = world();
    const deliver = async (id: string, work: (attempt: Attempt) => void) =>
      failedIds(await w.consumer((_: unknown, attempt) => work(attempt), { claim })([record(id)]));
    await deliver('first', ({ transaction }) => writes.put(transaction, 2));
    return { w, deliver };
  }

  test.each(Object.entries(writes))('an older %s is rejected, and a newer one commits', async (_, write) => {
    const { w, deliver } = await atVersion2();
    const before = w.items(TableName);
    const apply =
      (version: number) =>
      ({ transaction, followUps }: Attempt) => {
        transaction.put({ TableName, Item: { id: 'beside' } });
        write(transaction, version);
        followUps.send({ queueUrl, body: 'changed' });
      };

    expect([...(await deliver('old', apply(1))), ...(await deliver('old', apply(1)))]).toEqual([]);
    expect(w.row('old')).toMatchObject({ status: 'rejected', reason: expect.stringContaining('write 1 (') });
    expect(w.row('old')?.reason).not.toContain(Key.id);
    expect(w.seen.of('rejected')).toHaveLength(1);
    expect(w.items(TableName)).toEqual(before);
    expect([...w.seen.of('follow-up-sent'), ...parkedIn(w)]).toEqual([]);

    await deliver('new', apply(3));
    expect(w.items(TableName)).toContainEqual({ id: { S: 'beside' } });
    expect(w.seen.of('follow-up-sent')).toHaveLength(1);
  });

  test.each([
    ['fails a newer event', 3, ['m']],
    ['does not matter to an older event', 1, []],
  ])('another false condition %s', async (_, version, failed) => {
    const { deliver } = await atVersion2();
    const work = ({ transaction }: Attempt) => {
      transaction.check(never);
      writes.put(transaction, version);
    };
    expect(await deliver('m', work)).toEqual(failed);
  });

  test('a commit that is sent twice does not reject its own event', async () => {
    const { w, deliver } = await atVersion2();
    w.faults.intercept(({ purpose, make }) => (purpose === 'commit' ? make().then(make) : make()));
    await deliver('m', ({ transaction, followUps }) => {
      writes.put(transaction, 3);
      followUps.send({ queueUrl, body: 'changed' });
    });
    expect(w.row('m')?.status).toBe('completed');
    expect(w.seen.of('follow-up-sent')).toHaveLength(1);
  });
});

test("an older request gets the handler's answer", async () => {
  const w = world();
  let version = 2;
  const ask = receiver(w, (_, { transaction }) => {
    writes.put(transaction, version--);
    return { statusCode: 202 };
  });
  await ask(keyed('2'));
  expect(await ask(keyed('1'))).toMatchObject({ status: 202 });
  expect(w.items(TableName)).toMatchObject([{ version: { N: '2' } }]);
});

describe('the option', () => {
  const collect = () => createTransaction({ claimTable: 'claims', ensureOpen: () => {} });

  test.each(['reject', undefined] as const)('%s is not sent to DynamoDB', (ifFalse) => {
    const collected = collect();
    collected.face.check({ ...never, ifFalse });
    expect(collected.freeze()).toStrictEqual([
      { ConditionCheck: { ...never, Key: { id: { S: 'absent' } } } },
    ]);
  });

  test.each([
    [{ ifFalse: 'ignore' }, `ifFalse is "ignore"; give 'reject'`],
    [{ ifFalse: null }, 'ifFalse is null'],
    [{ ifFalse: 'reject', ConditionExpression: undefined }, 'needs a ConditionExpression'],
    [{ IfFalse: 'reject' }, 'ifFalse'],
  ])('%j is refused', (wrong, text) => {
    const collected = collect();
    expect(() => collected.face.delete({ ...never, ...wrong } as never)).toThrow(text);
    expect(collected.freeze()).toEqual([]);
  });
});
