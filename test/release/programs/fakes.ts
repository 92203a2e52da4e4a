// A program for 0.2.0 that implements our types by hand. It must keep compiling as it is.
import type {
  Attempt,
  ClaimStore,
  Jsonified,
  LoggerLike,
  StateMachine,
  StepOptions,
} from '../../../lib/index.ts';
import type { Sql, SqlInbox } from '../../../lib/sql/index.ts';

export const stepOptions: (StepOptions | undefined)[] = [];

export const attempt: Attempt = {
  number: 2,
  previousAttempt: { claimedAt: new Date() },
  isLast: false,
  signal: new AbortController().signal,
  effectKey: (name) => name,
  async step(_name, work, options) {
    stepOptions.push(options);
    return JSON.parse(JSON.stringify(await work()));
  },
  transaction: { put() {}, update() {}, delete() {}, check() {}, transition() {} },
  followUps: { send() {} },
};

export const prefixed: Attempt = {
  ...attempt,
  step<Result>(name: string, work: () => Result, options?: StepOptions): Promise<Jsonified<Awaited<Result>>> {
    return attempt.step(`shop-${name}`, work, options);
  },
};

const land = async () => ({ status: 'landed' }) as const;

export const store: ClaimStore = {
  ambient: {
    wallMillis: Date.now,
    monotonicMillis: () => performance.now(),
    randomId: () => crypto.randomUUID(),
    chance: Math.random,
    after(millis, task) {
      const timer = setTimeout(task, millis);
      return () => clearTimeout(timer);
    },
  },
  tableName: undefined,
  acquire: async (row, over) => (over?.fence === row.fence ? { status: 'refused', row: over } : land()),
  commit: async () => ({ status: 'rejected', failures: [{ index: 0, item: undefined }] }),
  settle: async () => ({ status: 'failed', error: new Error('no such table') }),
  renew: land,
  timeOut: land,
  release: land,
  park: land,
  markParked: land,
  markSent: land,
  extend: land,
  reopen: land,
  letGo: land,
  read: async (claim) => ({
    claim,
    status: 'completed',
    fence: 1,
    owner: 'a',
    attempts: 1,
    expiresAt: 0,
    firstClaimedAt: 0,
  }),
};

export function withSteps(
  save: (rowKey: string, steps?: string, version?: number) => Promise<void>,
): ClaimStore {
  return {
    ...store,
    recordSteps: ({ rowKey }, { steps, stepsVersion }) => save(rowKey, steps, stepsVersion).then(land),
    replaceSteps: ({ claim }, _owner, { steps }) => save(claim, steps).then(land),
  };
}

export const logger: LoggerLike = { info() {}, warn() {}, error() {} };

export const machine: StateMachine<'open'> = {
  states: ['open'],
  hasCycle: false,
  has: (text) => text === 'open',
  predecessors: () => [],
  reachable: () => false,
};

export const sql: Sql = async (_text, ...values) => values satisfies (string | number)[];

export const inbox: SqlInbox = {
  schema: '',
  once: (own, name, _sql, work) => own.step(name, work),
  purge: async () => 0,
};
