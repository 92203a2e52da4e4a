import { inTime, pause, whenOver } from '../core/clock.ts';
import { ConfigurationError, warnOnce } from '../core/errors.ts';
import { defaultLeaseMillis, expiryEpochSeconds } from '../core/lease.ts';
import { isNamed } from '../foreign-errors/thrown.ts';
import { keyHash } from '../message/key.ts';
import { type OnceEvent, type OnceEventType, publish } from '../observe/events.ts';
import { noteDenial } from '../store/denial.ts';
import type { CallLimit } from '../store/port.ts';
import { deadlineOf, type InvocationContext } from './deadline.ts';
import type { EngineInvocation, EngineSettings, Invocation, Settings, Work } from './delivery.ts';
import type { Gate } from './gate.ts';
import { Pace } from './pace.ts';
import { loadSqsSdk, patientSqs } from './patient-sqs.ts';
import type { QueueFacts } from './queues.ts';

/** The longest a call may hang. */
const longestCallMillis = 5_000;

export function openInvocation(
  settings: Settings,
  queueOf: (queueArn: string) => QueueFacts,
  context: InvocationContext | undefined,
  gate: Gate,
  batchSize: number,
): Invocation {
  const engine = openEngineInvocation(settings, context);
  // A lookup is remembered for the whole process, so it goes on; only this invocation stops waiting for it.
  const untilOutOfTime =
    <Answer>(ask: () => Promise<Answer | undefined>) =>
    () =>
      inTime(ask(), engine.outOfTime, undefined);
  return {
    ...engine,
    settings,
    gate,
    pace: new Pace(engine.deadline, batchSize),
    queueOf(queueArn) {
      const { url, deadLetterQueueUrl, maxReceiveCount, times, ownPolicy } = queueOf(queueArn);
      return {
        url: untilOutOfTime(url),
        deadLetterQueueUrl: untilOutOfTime(deadLetterQueueUrl),
        maxReceiveCount: untilOutOfTime(maxReceiveCount),
        times: untilOutOfTime(times),
        ownPolicy: untilOutOfTime(ownPolicy),
      };
    },
    queueForAnswer: queueOf,
    deliveries: [],
    firsts: new Map(),
    line: [],
    late: new Map(),
    fatal: undefined,
  };
}

/** The part of an invocation that consumer and receiver share. */
export function openEngineInvocation(
  settings: EngineSettings,
  context: InvocationContext | undefined,
): EngineInvocation {
  refuseDurable(context);
  const deadline = deadlineOf(context, settings.store.ambient);
  const { reserve, remainingMillis } = deadline;
  if (!deadline.hasRoom()) {
    warnOnce(
      'time',
      `an invocation had only ${Math.floor(remainingMillis())} ms left when it got here, and nothing starts with less than ${reserve.startMillis} ms; give the function a longer timeout, or look for what takes the time before`,
    );
  }
  const controller = new AbortController();
  const { promise: outOfTime, resolve } = Promise.withResolvers<void>();
  const expire = () => {
    controller.abort();
    resolve();
  };
  const stop = Promise.withResolvers<void>();
  // One timer, set anew: most invocations end before the first of these.
  let cancel = deadline.whenLeft(deadline.wholeMillis / 2, () => {
    loadSqsSdk();
    cancel = deadline.whenLeft(reserve.abortMillis, () => {
      stop.resolve();
      cancel = deadline.whenLeft(reserve.answerMillis, expire);
    });
  });
  return {
    settings,
    deadline,
    sqs: () => patientSqs(settings.sqs, settings.store.ambient, longestCallMillis),
    outOfTime,
    signal: controller.signal,
    whenToStop: (task) => whenOver(stop.promise, task),
    expire,
    close: () => cancel(),
  };
}

/**
 * A durable function is run again from its beginning after each wait. The second run would find the claim of the
 * first, take it for another worker's, and return the message as in flight.
 */
function refuseDurable(context: object | undefined): void {
  const execution: unknown = Reflect.get(context ?? {}, 'executionContext');
  if (typeof execution !== 'object' || execution === null || !('durableExecutionArn' in execution)) return;
  throw new ConfigurationError(
    'a durable function starts again from its beginning after each wait, and would find its own claim; claim in an ordinary function, and start the durable one from it (docs/durable-functions.md)',
  );
}

/** Tells observers and instruments of a piece of work. */
export function tell(work: Work, type: OnceEventType, more?: Partial<OnceEvent>): void {
  const { queueArn, tenant, trace, messageId } = work;
  const { observers, scope } = work.invocation.settings;
  publish(observers, type, () => ({
    type,
    scope,
    keyHash: keyHash(work.toldAs ?? work.rowKey),
    messageId,
    ...(queueArn !== undefined ? { queue: queueArn.slice(queueArn.lastIndexOf(':') + 1) } : {}),
    ...(tenant !== undefined ? { tenant } : {}),
    ...(trace !== undefined ? { trace } : {}),
    ...more,
  }));
}

/** One call to the table, below the lease and within the invocation's time. */
export function callLimit({ deadline }: EngineInvocation, mostMillis = longestCallMillis): CallLimit {
  const left = deadline.remainingMillis() - deadline.reserve.answerMillis;
  return { timeoutMillis: Math.max(50, Math.min(mostMillis, longestCallMillis, left)) };
}

/** Where no deadline is known, an outcome is tried to be recorded for this long. */
const patienceMillis = 60_000;

export type Unavailable = { readonly status: 'unavailable'; readonly error: Error };

/**
 * Writes what must be written: tried again, with growing pauses, until it landed or was refused or the time
 * is up. The request is the same every time, so a try that landed unnoticed is recognised.
 *
 * @param keptMillis the part of the invocation's time that retries must leave over
 */
export async function persist<Landing>(
  invocation: EngineInvocation,
  write: (limit: CallLimit) => Promise<Landing>,
  keptMillis = invocation.deadline.reserve.answerMillis,
): Promise<Landing | Unavailable> {
  const { deadline, settings } = invocation;
  const { ambient } = settings.store;
  const startedAt = ambient.monotonicMillis();
  // A write that begins inside the kept time may use it.
  const isEarly = deadline.remainingMillis() > keptMillis;
  const usableMillis = () =>
    deadline.remainingMillis() - (isEarly ? keptMillis : deadline.reserve.answerMillis);
  for (let most = 50; ; most = Math.min(most * 2, 2_000)) {
    try {
      return await write(callLimit(invocation, usableMillis()));
    } catch (error) {
      const left = Math.min(usableMillis(), startedAt + patienceMillis - ambient.monotonicMillis());
      const wait = most * (0.5 + ambient.chance() / 2);
      if (!isNamed(error, 'StoreUnavailableError') || left <= wait) {
        noteDenial(settings.store, error);
        return { status: 'unavailable', error: error as Error };
      }
      await pause(ambient, wait);
    }
  }
}

/** Work for the answer itself: it may go on when everything else had to end, but not to the very end. */
export async function beforeTheEnd(
  { settings, deadline }: EngineInvocation,
  work: (signal: AbortSignal) => Promise<void>,
): Promise<void> {
  const { promise: over, resolve } = Promise.withResolvers<void>();
  const controller = new AbortController();
  const end = () => {
    controller.abort();
    resolve();
  };
  const cancelEnd = deadline.whenLeft(deadline.reserve.lastCallMillis, end);
  const cancelPatience = settings.store.ambient.after(longestCallMillis, end);
  try {
    await Promise.race([work(controller.signal), over]);
  } finally {
    cancelEnd();
    cancelPatience();
  }
}

/** The lease of a claim taken now: to the end of the invocation, or a short one that a heartbeat renews. */
export function leaseMillisNow({ settings, deadline }: EngineInvocation): number {
  if (settings.leaseMillis !== undefined) return settings.leaseMillis;
  return deadline.known ? Math.max(0, deadline.remainingMillis()) + 1_000 : defaultLeaseMillis;
}

/** Until when a row touched now is kept, in epoch seconds. */
export function expiryOf({ invocation: { settings }, fifoGroup }: Work, nowMillis: number): number {
  return expiryEpochSeconds(nowMillis, settings.retentionMillis(fifoGroup !== undefined));
}
