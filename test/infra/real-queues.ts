// Settings of consumers that were deployed without sqs-once, for the tests of the construct and of `doctor`.
import fc from 'fast-check';

export interface RealQueue {
  /** Undefined without a dead-letter queue. */
  readonly receives: number | undefined;
  readonly visibility: number;
  readonly timeout: number;
  readonly batch: number;
  readonly partial: boolean;
  readonly fifo?: boolean;
}

export const realQueues: readonly RealQueue[] = [
  { receives: 3, visibility: 300, timeout: 120, batch: 10, partial: true },
  { receives: 3, visibility: 1_800, timeout: 300, batch: 10, partial: true },
  { receives: 3, visibility: 900, timeout: 900, batch: 10, partial: false },
  { receives: 5, visibility: 1_830, timeout: 300, batch: 50, partial: true },
  { receives: undefined, visibility: 30, timeout: 30, batch: 10, partial: true },
  { receives: 2, visibility: 15, timeout: 10, batch: 10, partial: true },
  { receives: 5, visibility: 30, timeout: 5, batch: 10, partial: false },
  { receives: 4, visibility: 60, timeout: 60, batch: 10, partial: false },
  { receives: 8, visibility: 30, timeout: 25, batch: 1, partial: false },
  { receives: 3, visibility: 300, timeout: 300, batch: 1, partial: false },
  { receives: undefined, visibility: 600, timeout: 60, batch: 1, partial: false },
  { receives: 1, visibility: 40, timeout: 30, batch: 1, partial: false, fifo: true },
];

/** Any settings that AWS accepts. */
export const anyQueue: fc.Arbitrary<RealQueue> = fc
  .record({
    receives: fc.oneof(
      fc.constant(undefined),
      fc.integer({ min: 1, max: 5 }),
      fc.integer({ min: 6, max: 20 }),
      fc.integer({ min: 21, max: 1_000 }),
    ),
    visibility: fc.oneof(fc.integer({ min: 1, max: 900 }), fc.integer({ min: 900, max: 43_200 })),
    timeout: fc.integer({ min: 1, max: 900 }),
    batch: fc.constantFrom(1, 2, 10, 500),
    partial: fc.boolean(),
    fifo: fc.boolean(),
  })
  .map((queue) => ({
    ...queue,
    timeout: Math.min(queue.timeout, queue.visibility),
    batch: queue.fifo ? Math.min(queue.batch, 10) : queue.batch,
  }));
