import type { Batches, BatchStatement } from '../../../lib/store/batching.ts';
import type { ClaimStore } from '../../../lib/store/port.ts';
import * as product from '../engine.ts';
import type { Engine } from '../world/world.ts';
import { withStrangeRefusals, zombies } from './statements.ts';
import { overTable, type Twin } from './twin.ts';

/** The engine over calls that change on their way. */
function overBatches(changed: (write: Batches['write']) => Batches['write']): Engine {
  return {
    ...product,
    batchedClaims: (store, batches) =>
      product.batchedClaims(store, { ...batches, write: changed(batches.write) }),
  };
}

/** Calls whose sender takes one kind of error of a statement for done. */
export const deafTo =
  (code: string) =>
  (send: Batches['write']): Batches['write'] =>
  async (statements, signal) => {
    const answers = await send(statements, signal);
    return answers.map((answer) => (answer?.Code === code ? undefined : answer));
  };

/** Calls whose settles compare less. */
export const comparingLess =
  (names: readonly string[]) =>
  (send: Batches['write']): Batches['write'] =>
  (statements, signal) =>
    send(
      statements.map((one) => (isRetry(one) ? one : relaxed(one, names))),
      signal,
    );

const isRetry = ({ Statement }: BatchStatement) => Statement.includes(`SET "status"='leased'`);

/** The engine over retries that change on their way. */
function overRetries(changed: (retry: BatchStatement) => BatchStatement): Engine {
  return overBatches(
    (send) => (statements, signal) =>
      send(
        statements.map((one) => (isRetry(one) ? changed(one) : one)),
        signal,
      ),
  );
}

function relaxed({ Statement, Parameters }: BatchStatement, names: readonly string[]): BatchStatement {
  const [change = '', where] = Statement.split(' WHERE ');
  if (where === undefined) return { Statement, Parameters };
  const tests = where.split(' AND ');
  const isKept = (test: string) => !names.some((name) => test.startsWith(`"${name}"`));
  const compared = tests.filter((test) => test.endsWith('?'));
  const first = Parameters.length - compared.length;
  return {
    Statement: `${change} WHERE ${tests.filter(isKept).join(' AND ')}`,
    Parameters: Parameters.filter((_, place) => place < first || isKept(compared[place - first] ?? '')),
  };
}

const together = {
  batching: true,
  form: 'each message',
  claim: 'first',
  messages: 5,
  batchSize: 4,
} as const;

/** Outcomes that are ready in the same moments. */
const inStep = { ...together, inStep: true, transactions: false, transitions: false } as const;

/** Worlds in which only that goes wrong which is said to. */
const quiet = {
  natures: { poison: 0, killer: 0, failing: 0, unparseable: 0, unreadable: 0, forged: 0 },
  habits: { throws: 0, retriesLater: 0, crashes: 0, ignoresSignal: 0, slow: 0, readsSlowly: 0 },
  rates: { lostRequest: 0, throttled: 0, conflict: 0, slow: 0, crash: 0, freeze: 0, invokeLost: 0 },
} as const;

/** Processes that outlive their lease, and then record several outcomes at once. */
const sleepers = {
  ...inStep,
  ...zombies,
  ...quiet,
  fifo: false,
  keys: 'message-id',
  lease: 'deadline',
  timeoutSeconds: 4,
  visibilityFactor: 1,
  maxAttempts: 4,
  messages: 8,
  followUps: 0,
  habits: { ...quiet.habits, ignoresSignal: 80, slow: 60 },
  rates: { ...quiet.rates, freeze: 6, deliveredTwice: 40 },
} as const;

/** Batches that fail together and come back together, often to two workers. */
const retried = {
  ...inStep,
  ...quiet,
  fifo: false,
  messages: 8,
  batchSize: 8,
  workers: 3,
  maxAttempts: 4,
  habits: { ...quiet.habits, throws: 80 },
  rates: { ...quiet.rates, deliveredTwice: 60, lateCopy: 60 },
  faults: 200,
} as const;

/** A store that gives a write which was not done in a call as much time again. */
function patient(store: ClaimStore): ClaimStore {
  const again = { timeoutMillis: 5_000 };
  return {
    ...store,
    acquire: (row, over, _, nowMillis) => store.acquire(row, over, again, nowMillis),
    settle: (claim, settlement, writes) => store.settle(claim, settlement, writes, again),
  };
}

/** Claims whose row keys look different to whoever puts them into one call, and are the same in the table. */
function withTwoOfARow(store: ClaimStore, batches: Batches): ClaimStore {
  let copies = 0;
  const plain = (rowKey: string) => rowKey.replace(/ copy \d+$/, '');
  const shared = product.batchedClaims(
    { ...store, commit: (row, ...more) => store.commit({ ...row, claim: plain(row.claim) }, ...more) },
    {
      ...batches,
      write: (statements, signal) =>
        batches.write(
          statements.map(({ Statement, Parameters }) => ({
            Statement,
            Parameters: Parameters.map((value) => (value.S === undefined ? value : { S: plain(value.S) })),
          })),
          signal,
        ),
      // Whose rows refused them the single writes learn.
      read: async () => [],
    },
  );
  return {
    ...shared,
    commit: (row, ...more) => {
      copies += 1;
      return shared.commit({ ...row, claim: `${row.claim} copy ${copies}` }, ...more);
    },
  };
}

/**
 * Guards of claims and outcomes that travel together. Fence and owner are taken out of an outcome together: why one
 * without the other changes nothing in a world, `holder.ts` says.
 */
export const batchingTwins: readonly Twin[] = [
  {
    without: 'the news that somebody has the row',
    engine: () => overBatches(deafTo('DuplicateItem')),
    focus: { ...together, fifo: false, rates: { deliveredTwice: 40 } },
  },
  {
    without: 'the news that one of a call was throttled',
    engine: () => overBatches(deafTo('ThrottlingError')),
    focus: { ...together, rates: { throttled: 15 }, faults: 60 },
  },
  {
    without: 'the echo of a batched claim',
    engine: () => overTable(withStrangeRefusals),
    focus: { ...together, lease: 'deadline', rates: { retriedByClient: 20, lostReply: 25 }, faults: 60 },
  },
  {
    without: 'the news that the claim of a batched outcome is lost',
    engine: () => overBatches(deafTo('ConditionalCheckFailed')),
    focus: sleepers,
  },
  {
    without: 'the holder in a batched outcome',
    engine: () => overBatches(comparingLess(['fence', 'owner'])),
    focus: sleepers,
  },
  {
    without: 'the status in a batched outcome',
    engine: () => overBatches(comparingLess(['status'])),
    focus: {
      ...inStep,
      ...quiet,
      fifo: false,
      messages: 8,
      batchSize: 8,
      followUps: 2,
      rates: { ...quiet.rates, lateCopy: 80 },
      faults: 200,
    },
  },
  {
    without: 'the seen claim in a batched retry',
    engine: () => overRetries((retry) => relaxed(retry, ['fence', 'owner'])),
    focus: retried,
  },
  {
    without: 'a cleared end in a batched retry',
    engine: () =>
      overRetries((retry) => ({ ...retry, Statement: retry.Statement.replace('"settledAt"', '"unread"') })),
    focus: retried,
  },
  {
    without: 'one write for each row in a call',
    engine: () => ({
      ...product,
      batchedClaims: withTwoOfARow,
    }),
    focus: {
      ...inStep,
      claim: 'with-commit',
      workers: 2,
      sharedProcess: true,
      fifo: false,
      maxAttempts: 4,
      rates: { deliveredTwice: 60 },
      faults: 60,
    },
  },
  {
    without: 'one time limit for a shared call and for what is tried after it',
    engine: () => ({
      ...product,
      batchedClaims: (store, batches) => product.batchedClaims(patient(store), batches),
    }),
    focus: {
      ...inStep,
      lease: 'deadline',
      timeoutSeconds: 4,
      habits: { slow: 60 },
      rates: { throttled: 15, slow: 60, freeze: 0 },
      faults: 300,
    },
  },
];
