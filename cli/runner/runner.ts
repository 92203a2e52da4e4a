import { setTimeout as sleep } from 'node:timers/promises';
import { expectWithin } from '../../lib/core/checks.ts';
import { isFifoArn } from '../../lib/message/record.ts';
import type { Report, StepMessage } from '../../testing/aws/events.ts';
import type { LocalAws } from '../../testing/aws/local-aws.ts';
import { type QueueState, readQueue } from '../../testing/aws/queues.ts';
import { findHandler } from './handler-file.ts';
import { runBatch } from './invocation.ts';
import { type Duplicate, Poller } from './poller.ts';
import type { WorkerProgram } from './worker.ts';
import { WorkerSlot } from './worker-slot.ts';

/** A Lambda function behind a queue, on this machine. Workers are named by number, from 0. */
export interface Runner {
  /** Sends a signal to a worker's process and everything it started; a fresh process takes its place. */
  kill(worker: number, signal?: NodeJS.Signals): void;
  /** Pauses a worker and its timeout, like a sandbox that is frozen and continues after its lease. */
  pause(worker: number): void;
  resume(worker: number): void;
  /** Sends a message to the code in a worker's process, which receives it with `process.on('message')`. */
  tell(worker: number, message: StepMessage): void;
  /** Resolves when the queue is empty and no worker is busy. */
  drained(signal?: AbortSignal): Promise<void>;
  /** Stops polling, waits for running invocations, and ends the workers. */
  stop(): Promise<void>;
}

const drainCheckMillis = 50;

/**
 * Runs a Lambda handler behind an SQS queue by the rules of an event source mapping: a poller here, and
 * worker processes that load the real handler module. It deletes what the handler does not list as failed,
 * and leaves everything else to the queue's visibility timeout.
 * @throws Error when the handler cannot be found or loaded; RangeError for an option AWS would refuse.
 * @example
 * const runner = await startRunner({ aws, queueUrl, handler: 'handlers/orders.handler', workers: 4 });
 * await runner.drained();
 * await runner.stop();
 */
export async function startRunner(options: RunnerOptions): Promise<Runner> {
  const { queueUrl } = options;
  const sqs = options.aws.sqs();
  const queue = await readQueue(sqs, queueUrl);
  const settings = settleOptions(options, queue);
  const { program, report } = settings;
  const mapping = { ...settings, sqs, queueUrl, queueArn: queue.arn };
  const slots = await openSlots(settings.workers, (number) => new WorkerSlot(number, program, report));
  const poller = new Poller(mapping);
  let working = 0;

  async function keepBusy(slot: WorkerSlot): Promise<void> {
    for (let batch = await poller.take(); batch !== undefined; batch = await poller.take()) {
      working += 1;
      await runBatch(mapping, slot, batch).finally(() => {
        working -= 1;
      });
    }
  }

  const busy = Promise.all(slots.map(keepBusy));
  return {
    kill: (worker, signal = 'SIGKILL') => slotOf(slots, worker).kill(signal),
    pause: (worker) => slotOf(slots, worker).pause(),
    resume: (worker) => slotOf(slots, worker).resume(),
    tell: (worker, message) => slotOf(slots, worker).tell(message),
    async drained(signal) {
      for (;;) {
        const { messages } = await readQueue(sqs, queueUrl);
        if (messages === 0 && working === 0 && !poller.pending) return;
        await sleep(drainCheckMillis, undefined, signal ? { signal } : {});
      }
    },
    async stop() {
      poller.stop();
      for (const slot of slots) slot.retire();
      await busy;
      await Promise.all(slots.map((slot) => slot.stop()));
    },
  };
}

/** All workers with the handler loaded, or none left. */
async function openSlots(count: number, open: (number: number) => WorkerSlot): Promise<WorkerSlot[]> {
  const slots = Array.from({ length: count }, (_, number) => open(number));
  try {
    await Promise.all(slots.map((slot) => slot.loaded()));
    return slots;
  } catch (error) {
    await Promise.all(slots.map((slot) => slot.stop()));
    throw error;
  }
}

function slotOf(slots: readonly WorkerSlot[], worker: number): WorkerSlot {
  const slot = slots[worker];
  if (slot === undefined) throw new RangeError(`worker is ${worker}; give 0 to ${slots.length - 1}`);
  return slot;
}

/** Options of {@link startRunner}. */
export interface RunnerOptions {
  /** Where the queue is, and what a worker needs to find it. */
  readonly aws: Pick<LocalAws, 'sqs' | 'env' | 'region'>;
  readonly queueUrl: string;
  /** `path.export` as in a Lambda function's configuration; the ending (`.ts`, `.js`, …) is found. */
  readonly handler: string;
  /**
   * Worker processes, and so invocations at a time; 1 to 64.
   * @default 2
   */
  readonly workers?: number;
  /**
   * How long one invocation may take before its worker is killed, up to 5,400 seconds. At most the queue's
   * visibility timeout, as AWS demands.
   * @default 30
   */
  readonly timeoutSeconds?: number;
  /**
   * Messages in a batch: 1 to 10, up to 10,000 with a batching window on a standard queue.
   * @default 10
   */
  readonly batchSize?: number;
  /**
   * How long to wait for a batch to fill, 0 to 300 seconds; not for FIFO queues.
   * @default 0
   */
  readonly batchingWindowSeconds?: number;
  /**
   * Whether the mapping reads `batchItemFailures`. Without, any answer acknowledges the whole batch.
   * @default true
   */
  readonly reportBatchItemFailures?: boolean;
  /** Environment of the workers, over the parent's and that of `aws`. */
  readonly env?: Readonly<Record<string, string>>;
  /**
   * Which messages are delivered a second time.
   * @default - none
   */
  readonly duplicate?: Duplicate;
  /**
   * Whether workers tell which files the handler imports, as steps `{ imports: file }`. Needs Node.js 22.15.
   * @default false
   */
  readonly tellsImports?: boolean;
  /**
   * Whether a worker is frozen between invocations, as on Lambda. Windows has no signal for that, and ignores it.
   * @default false
   */
  readonly freezes?: boolean;
  /** Is told everything that happens. */
  readonly onEvent?: Report;
}

/** The options with every default in place. */
export interface RunnerSettings {
  readonly workers: number;
  readonly batchSize: number;
  readonly windowMillis: number;
  readonly reportBatchItemFailures: boolean;
  readonly duplicate: Duplicate;
  readonly report: Report;
  readonly program: WorkerProgram;
}

export function settleOptions(options: RunnerOptions, queue: QueueState): RunnerSettings {
  const { workers = 2, timeoutSeconds = 30, batchSize = 10, batchingWindowSeconds = 0 } = options;
  const { reportBatchItemFailures = true } = options;
  const fifo = isFifoArn(queue.arn);
  const windowed = batchingWindowSeconds >= 1 && !fifo;
  expectWithin('workers', workers, 1, 64);
  expectWithin('batchSize', batchSize, 1, windowed ? 10_000 : 10);
  expectWithin('batchingWindowSeconds', batchingWindowSeconds, 0, fifo ? 0 : 300);
  if (!(timeoutSeconds > 0 && timeoutSeconds <= 5_400)) {
    throw new RangeError(`timeoutSeconds is ${timeoutSeconds}; give more than 0 and at most 5400`);
  }
  if (timeoutSeconds > queue.visibilityTimeoutSeconds) {
    throw new RangeError(
      `timeoutSeconds is ${timeoutSeconds} but the queue hides a message for ${queue.visibilityTimeoutSeconds} seconds; give the queue a visibility timeout of at least the function's timeout, better six times as long`,
    );
  }
  return {
    workers,
    batchSize,
    windowMillis: batchingWindowSeconds * 1_000,
    reportBatchItemFailures,
    duplicate: options.duplicate ?? (() => undefined),
    report: options.onEvent ?? (() => {}),
    program: {
      handler: findHandler(options.handler),
      timeoutMillis: timeoutSeconds * 1_000,
      region: options.aws.region,
      tellsImports: options.tellsImports ?? false,
      freezes: options.freezes === true && process.platform !== 'win32',
      env: {
        SQS_ONCE_PARTIAL_RESPONSES: String(reportBatchItemFailures),
        ...options.aws.env,
        ...options.env,
      },
    },
  };
}
