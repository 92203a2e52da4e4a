import { randomUUID } from 'node:crypto';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest';
import { type ClaimRow, refOf } from '../../lib/core/words.ts';
import { type Batches, batchedClaims } from '../../lib/store/batching.ts';
import { claimStore } from '../../lib/store/claim-store.ts';
import { itemToRow, rowToItem } from '../../lib/store/row.ts';
import { memoryTable } from '../../testing/memory-table/memory-table.ts';
import { ask, claimed, limit, row, settlement } from '../support/claims.ts';
import { handClock } from '../support/hand-clock.ts';
import { failedIds, record } from '../support/records.ts';
import { world } from '../support/rig.ts';
import { keyInBody, plain } from '../support/traffic.ts';
import { type DynamoBench, type LocalDynamo, openDynamoBench, startLocalDynamo } from './dynamo-bench.ts';

let dynamo: LocalDynamo;
let bench: DynamoBench;

beforeAll(async () => {
  dynamo = await startLocalDynamo();
  bench = await openDynamoBench(dynamo, undefined, 1, 'auto');
});

afterAll(async () => {
  await bench.close();
  await dynamo.stop();
});

const keys = (count: number) => Array.from({ length: count }, () => randomUUID());
const askAll = (rowKeys: readonly string[]) => Promise.all(rowKeys.map((rowKey) => ask(bench.store, rowKey)));
const statusesOf = (verdicts: readonly { readonly status: string }[]) => verdicts.map(({ status }) => status);

/** Claims in one call, so that the next thing tried is what the test is about. */
async function claimedTogether(count: number) {
  return Promise.all(keys(count).map((rowKey) => claimed(bench.store, rowKey)));
}

const settleAll = (claims: Awaited<ReturnType<typeof claimedTogether>>) =>
  Promise.all(claims.map((claim) => bench.store.settle(claim, settlement, [], limit)));

let callsBefore = 0;
const callsSince = () => bench.calls() - callsBefore;
const countFromHere = () => {
  callsBefore = bench.calls();
};

beforeEach(countFromHere);

describe('claims of one moment', () => {
  test('ten travel in one call, and each is claimed', async () => {
    expect(statusesOf(await askAll(keys(10)))).toEqual(Array(10).fill('claimed'));
    expect(callsSince()).toBe(1);
  });

  test('twenty-six travel in two calls: one is full, one alone', async () => {
    expect(statusesOf(await askAll(keys(26)))).toEqual(Array(26).fill('claimed'));
    expect(callsSince()).toBe(2);
  });

  test('those that are taken are read together, and what is free is claimed beside them', async () => {
    const [held = '', done = '', ...free] = keys(5);
    await bench.seed(rowToItem(row({ claim: held })));
    await bench.seed(rowToItem(row({ claim: done, status: 'completed', result: '"first"' })));
    const verdicts = await askAll([held, ...free, done]);
    expect(statusesOf(verdicts)).toEqual(['in-flight', 'claimed', 'claimed', 'claimed', 'duplicate']);
    expect(callsSince()).toBe(2);
  });

  test('two of one key never share a call: exactly one wins', async () => {
    const [same = '', ...others] = keys(4);
    const verdicts = await askAll([same, same, ...others]);
    expect(statusesOf(verdicts).sort()).toEqual(['claimed', 'claimed', 'claimed', 'claimed', 'in-flight']);
  });

  test('a lone one goes as a single write', async () => {
    await askAll(keys(1));
    expect(bench.proxy.requests.at(-1)?.target).toContain('PutItem');
  });

  test('a lost reply leaves all of them unavailable, and what landed is given back', async () => {
    const rowKeys = keys(3);
    bench.loseNextReply();
    const tries = await Promise.allSettled(rowKeys.map((rowKey) => ask(bench.store, rowKey)));
    for (const failed of tries) {
      expect(failed).toMatchObject({ status: 'rejected', reason: { name: 'StoreUnavailableError' } });
    }
    const next = await Promise.all(rowKeys.map((rowKey) => claimed(bench.store, rowKey, { maxAttempts: 1 })));
    expect(next.map(({ fence, row: { attempts } }) => [fence, attempts])).toEqual(Array(3).fill([2, 1]));
  });

  test('an echo of our own is recognised: the SDK repeats a call whose reply was lost', async () => {
    const retrying = await openDynamoBench(dynamo, undefined, 3, 'auto');
    retrying.loseNextReply();
    const verdicts = await Promise.all(keys(3).map((rowKey) => ask(retrying.store, rowKey)));
    expect(statusesOf(verdicts)).toEqual(['claimed', 'claimed', 'claimed']);
    await retrying.close();
  });
});

describe('retries of one moment', () => {
  const failure = { status: 'released', settledAt: 1, failedWithEvent: true, owner: "it's" } as const;

  async function failedRows(count: number, on = bench, more: object = {}): Promise<ClaimRow[]> {
    const items = keys(count).map((claim) => rowToItem({ ...row({ claim, ...failure }), ...more }));
    for (const item of items) await on.seed(item);
    return items.map(itemToRow);
  }
  const next = ({ claim, fence }: ClaimRow) => row({ claim, fence: fence + 1, owner: 'next', attempts: 2 });
  const retryAll = (rows: readonly ClaimRow[], { store } = bench) =>
    Promise.all(rows.map((over) => store.acquire(next(over), over, limit)));

  test('ten travel in one call, and nothing of the failed attempt is left', async () => {
    const rows = await failedRows(10);
    countFromHere();
    expect(statusesOf(await retryAll(rows))).toEqual(Array(10).fill('landed'));
    expect(callsSince()).toBe(1);
    for (const over of rows) expect(await bench.store.read(over.claim, limit)).toEqual(next(over));
  });

  test('nor is an end time that format 0 wrote for an unknown end', async () => {
    const rows = await failedRows(2, bench, { version: 1, reason: 'end-unknown' });
    await retryAll(rows);
    for (const over of rows) expect(await bench.store.read(over.claim, limit)).toEqual(next(over));
  });

  test.each([{ fence: 9 }, { owner: 'another' }, { status: 'completed' }])(
    'one whose row has %j by now is refused, and changes nothing',
    async (change) => {
      const rows = await failedRows(3);
      const changed = rowToItem({ ...rows[0], ...change });
      await bench.seed(changed);
      expect(statusesOf(await retryAll(rows))).toEqual(['refused', 'landed', 'landed']);
      expect(await bench.item(rows[0]?.claim ?? '')).toEqual(changed);
    },
  );

  test('an echo of our own is recognised', async () => {
    const retrying = await openDynamoBench(dynamo, undefined, 3, 'auto');
    const rows = await failedRows(3, retrying);
    retrying.loseNextReply();
    expect(statusesOf(await retryAll(rows, retrying))).toEqual(Array(3).fill('landed'));
    await retrying.close();
  });

  test('steps can be recorded where earlier ones were cleared', async () => {
    const rows = await failedRows(2, bench, { steps: '[]', stepsVersion: 3 });
    await retryAll(rows);
    for (const over of rows) {
      await bench.store.recordSteps?.(refOf(next(over)), { steps: '[]', stepsVersion: 1 }, limit);
      expect(await bench.store.read(over.claim, limit)).toMatchObject({ stepsVersion: 1 });
    }
  });
});

describe('looks at rows of one moment', () => {
  test('travel in one call, and each tells what stands there, or that nothing does', async () => {
    const [there = '', gone = '', too = ''] = keys(3);
    await bench.seed(rowToItem(row({ claim: there, result: '"one"' })));
    await bench.seed(rowToItem(row({ claim: too, result: '"two"' })));
    countFromHere();
    const seen = await Promise.all([there, gone, too].map((rowKey) => bench.store.read(rowKey, limit)));
    expect(seen.map((one) => one?.result)).toEqual(['"one"', undefined, '"two"']);
    expect(callsSince()).toBe(1);
  });

  test('are all that ten redelivered duplicates cost', async () => {
    const claims = await claimedTogether(10);
    await settleAll(claims);
    countFromHere();
    const again = claims.map(({ rowKey }) => ask(bench.store, rowKey, { receivedBefore: true }));
    expect(statusesOf(await Promise.all(again))).toEqual(Array(10).fill('duplicate'));
    expect(callsSince()).toBe(1);
  });

  test('are gone on with where an answer has room for some of the rows only', async () => {
    const rowKeys = keys(3);
    for (const claim of rowKeys) await bench.seed(rowToItem(row({ claim, status: 'completed' })));
    const [first = '', ...others] = rowKeys;
    bench.proxy.answerNext(200, {
      Responses: { claims: [rowToItem(row({ claim: first, status: 'completed' }))] },
      UnprocessedKeys: { claims: { Keys: others.map((S) => ({ claim: { S } })), ConsistentRead: true } },
    });
    countFromHere();
    const seen = await Promise.all(rowKeys.map((rowKey) => bench.store.read(rowKey, limit)));
    expect(seen.map((one) => one?.claim)).toEqual(rowKeys);
    expect(callsSince()).toBe(2);
  });
});

describe('outcomes of one moment', () => {
  test('ten travel in one call, and each row tells its own', async () => {
    const claims = await claimedTogether(10);
    countFromHere();
    expect(statusesOf(await settleAll(claims))).toEqual(Array(10).fill('landed'));
    expect(callsSince()).toBe(1);
    for (const { rowKey } of claims) {
      expect(await bench.item(rowKey)).toMatchObject({ status: { S: 'completed' } });
    }
  });

  test('the row is the same as after a single write', async () => {
    const [alone, ...together] = await claimedTogether(3);
    if (alone === undefined) throw new Error('nothing was claimed');
    await bench.store.settle(alone, settlement, [], limit);
    await settleAll(together);
    const { claim: _, owner: __, ...expected } = (await bench.item(alone.rowKey)) ?? {};
    for (const { rowKey } of together) expect(await bench.item(rowKey)).toMatchObject(expected);
    const names = Object.keys((await bench.item(together[0]?.rowKey ?? '')) ?? {});
    expect(names.sort()).toEqual(['claim', 'owner', ...Object.keys(expected)].sort());
  });

  test('those with steps go as single writes, which remove the steps', async () => {
    const claims = await claimedTogether(2);
    for (const claim of claims)
      await bench.store.recordSteps?.(claim, { steps: '[]', stepsVersion: 1 }, limit);
    countFromHere();
    await Promise.all(
      claims.map((claim) => bench.store.settle(claim, { ...settlement, endsSteps: true }, [], limit)),
    );
    expect(callsSince()).toBe(2);
    for (const { rowKey } of claims) expect(await bench.item(rowKey)).not.toHaveProperty('steps');
  });

  test('a fenced-out one is refused and changes nothing, whoever travels beside it', async () => {
    const claims = await claimedTogether(3);
    const late = { ...(claims[0] as (typeof claims)[number]), fence: 7 };
    const before = await bench.item(late.rowKey);
    expect(statusesOf(await settleAll([late, ...claims.slice(1)]))).toEqual(['refused', 'landed', 'landed']);
    expect(await bench.item(late.rowKey)).toEqual(before);
  });

  test('another owner with the same fence is refused too', async () => {
    const claims = await claimedTogether(2);
    const other = { ...(claims[0] as (typeof claims)[number]), owner: 'somebody else' };
    expect(statusesOf(await settleAll([other, ...claims.slice(1)]))).toEqual(['refused', 'landed']);
  });

  test('an outcome that landed though its reply was lost is recognised as ours', async () => {
    const claims = await claimedTogether(3);
    bench.loseNextReply();
    const tries = await Promise.allSettled(
      claims.map((one) => bench.store.settle(one, settlement, [], limit)),
    );
    expect(tries.every(({ status }) => status === 'rejected')).toBe(true);
    expect(statusesOf(await settleAll(claims))).toEqual(['landed', 'landed', 'landed']);
  });
});

describe('one statement of a call', () => {
  const answerNext = (codes: readonly (string | undefined)[]) =>
    bench.proxy.answerNext(200, {
      Responses: codes.map((Code) => (Code === undefined ? {} : { Error: { Code } })),
    });

  test.each(['ThrottlingError', 'AccessDenied', 'ValidationError', 'TransactionConflict'])(
    'that ends in %s is repeated as the single write',
    async (code) => {
      const claims = await claimedTogether(2);
      answerNext([undefined, code]);
      expect(statusesOf(await settleAll(claims))).toEqual(['landed', 'landed']);
      expect(await bench.item(claims[1]?.rowKey ?? '')).toMatchObject({ status: { S: 'completed' } });
    },
  );

  test('that the answer leaves out is repeated too', async () => {
    const claims = await claimedTogether(2);
    answerNext([undefined]);
    expect(statusesOf(await settleAll(claims))).toEqual(['landed', 'landed']);
  });
});

describe('a call', () => {
  test('that hangs is given up for all of them, when the first has no more time', async () => {
    bench.hangNext();
    const limits = [{ timeoutMillis: 60_000 }, { timeoutMillis: 20 }];
    const waits = limits.map((most) => bench.store.acquire(row({ claim: randomUUID() }), undefined, most));
    for (const wait of waits) await expect(wait).rejects.toMatchObject({ name: 'StoreUnavailableError' });
  });

  test('that is refused as a whole did nothing: each is written by itself', async () => {
    bench.failNext('ValidationException');
    expect(statusesOf(await askAll(keys(2)))).toEqual(['claimed', 'claimed']);
  });

  test('that cannot be reached claims nothing', async () => {
    const rowKeys = keys(2);
    bench.failNext('ThrottlingException');
    const tries = await Promise.allSettled(rowKeys.map((rowKey) => ask(bench.store, rowKey)));
    for (const failed of tries) expect(failed).toMatchObject({ reason: { name: 'StoreUnavailableError' } });
    for (const rowKey of rowKeys) expect(await bench.item(rowKey)).toBeUndefined();
  });
});

describe('a table that takes no batches', () => {
  let denied: DynamoBench;
  // A process is told once, and this file is one process.
  let warnings = '';

  beforeEach(async () => {
    vi.spyOn(console, 'warn').mockImplementation((text) => {
      warnings += text;
    });
    denied = await openDynamoBench(dynamo, undefined, 1, 'auto');
  });
  afterEach(() => denied.close());

  const claimAll = (rowKeys = keys(3)) => Promise.all(rowKeys.map((rowKey) => ask(denied.store, rowKey)));

  test.each(['AccessDeniedException', 'ValidationException', 'UnknownOperationException'])(
    'says %s once, gets single writes for good, and one line says what to grant',
    async (refusal) => {
      denied.failNext(refusal);
      expect(statusesOf(await claimAll())).toEqual(Array(3).fill('claimed'));
      const before = denied.calls();
      expect(statusesOf(await claimAll())).toEqual(Array(3).fill('claimed'));
      expect(denied.calls() - before).toBe(3);
      expect(warnings).toContain('grant dynamodb:PartiQLInsert');
    },
  );

  test('after it took some gets more: one call that is refused for its form proves nothing', async () => {
    await claimAll();
    denied.failNext('ValidationException');
    await claimAll();
    const before = denied.calls();
    await claimAll();
    expect(denied.calls() - before).toBe(1);
  });

  test('without the right to read together costs one refused request, not one for each batch', async () => {
    const taken = keys(3);
    await claimAll(taken);
    denied.proxy.answerNext(400, { __type: 'AccessDeniedException' }, ({ target }) =>
      target.endsWith('BatchGetItem'),
    );
    const inFlight = Array(3).fill('in-flight');
    expect(statusesOf(await claimAll(taken))).toEqual(inFlight);
    const before = denied.proxy.requests.length;
    expect(statusesOf(await claimAll(taken))).toEqual(inFlight);
    const targets = denied.proxy.requests.slice(before).map(({ target }) => target.split('.')[1]);
    expect(targets).toEqual(['BatchExecuteStatement', 'PutItem', 'PutItem', 'PutItem']);
    expect(warnings).toContain('and BatchGetItem on the claim table');
  });
});

test('claims that are written as completed travel in one call too', async () => {
  const rows = keys(10).map((claim) => row({ claim, status: 'completed' }));
  const landings = await Promise.all(rows.map((one) => bench.store.commit(one, undefined, [], limit)));
  expect(statusesOf(landings)).toEqual(Array(10).fill('landed'));
  expect(callsSince()).toBe(1);
});

test('the last outcome waits for nobody', async () => {
  const { ambient } = handClock();
  const memory = memoryTable({ keys: { claims: ['claim'] } });
  const write: Batches['write'] = () => Promise.reject(new Error('it is alone'));
  const store = batchedClaims(claimStore(memory, 'claims', ambient), { write, read: async () => [] });
  const last = await claimed(store, 'last');
  // Time stands still, so what waits for company would wait for ever.
  expect(await store.settle(last, settlement, [], limit)).toEqual({ status: 'landed' });
});

test('nothing is written by itself once the time of its call is over', async () => {
  const clock = handClock();
  const memory = memoryTable({ keys: { claims: ['claim'] } });
  const late: Batches['write'] = async (statements) => {
    // The process was frozen, and so was its timer.
    clock.jump({ monotonic: 10_000 });
    return statements.map(() => ({ Code: 'ThrottlingError' }));
  };
  const single = claimStore(memory, 'claims', clock.ambient);
  const store = batchedClaims(single, { write: late, read: async () => [] });
  const tries = keys(2).map((claim) => store.acquire(row({ claim }), undefined, { timeoutMillis: 5_000 }));
  for (const tried of tries) await expect(tried).rejects.toMatchObject({ name: 'StoreUnavailableError' });
  expect(memory.items('claims')).toEqual([]);
});

test('a keyed batch that was received often costs at most twice the calls of a fourth delivery', async () => {
  const deliver = plain(world({ sqs: { maxReceiveCount: 50 } }), () => 'done', {
    ...keyInBody,
    claims: bench.store,
  });
  const sentAt = new Date(bench.store.ambient.wallMillis());
  const calls = [];
  for (const receives of [4, 5, 6]) {
    countFromHere();
    expect(failedIds(await deliver(keys(10).map((id) => record(id, { receives, sentAt }))))).toEqual([]);
    calls.push(callsSince());
  }
  expect(calls).toEqual([3, 5, 6]);
});
