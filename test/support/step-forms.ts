import type { Attempt } from '../../lib/api/attempt.ts';
import type { ConsumerOptions } from '../../lib/api/options.ts';
import { attemptFor } from '../../lib/consumer/whole-event/attempt-for.ts';
import { wrapHandler } from '../../lib/consumer/whole-event/wrap-handler.ts';
import { readSteps } from '../../lib/core/steps.ts';
import type { ClaimRow } from '../../lib/core/words.ts';
import type { SqsRecord } from '../../lib/message/record.ts';
import { type CrashPoint, crashAfter } from '../../testing/crash-after.ts';
import { deadLetterOf, parkedIn, redriven, storiesIn } from './parking/dead-letters.ts';
import { keyed, receiver } from './receiver-rig.ts';
import { again, failedIds, record } from './records.ts';
import { type Deliver, type Middy, middys, type WorldOptions, wholeEvent, world } from './rig.ts';

export const queueForms = [
  'consumeOnce',
  'eachMessage',
  'whole event',
  'failure list',
  'wrapHandler',
  'perRecord',
] as const;
export const requestForms = ['receiveOnce', 'eachRequest'] as const;
export const forms = [...queueForms, ...requestForms];

export interface Setup extends WorldOptions {
  readonly form?: (typeof forms)[number];
  readonly options?: Partial<ConsumerOptions<never>>;
  readonly timeoutMillis?: number;
}

/** One message or request, which comes back when it is told to, under any form of handler. */
export function stepJob(handler: (attempt: Attempt) => unknown, setup: Setup = {}) {
  const { form = 'consumeOnce', options, timeoutMillis = 10_000 } = setup;
  const w = world({ sqs: { maxReceiveCount: 50 }, ...setup });
  const waitsSeconds: number[] = [];
  let message = record('m1');
  w.sqs.answer('ChangeMessageVisibilityBatch', ({ Entries }) => {
    waitsSeconds.push(Entries[0].VisibilityTimeout);
    return { Successful: Entries };
  });

  function consumer(claims = w.claims): Deliver {
    const all = { ...options, claims };
    if (form === 'consumeOnce' || form === 'eachMessage')
      return w.consumer((_, attempt) => handler(attempt), all, form === 'eachMessage' ? 'Middy 6' : form);
    const handleEvent = async ({ Records }: { Records: SqsRecord[] }) => {
      const batchItemFailures = [];
      for (const one of Records) {
        try {
          await handler(attemptFor(one));
        } catch (error) {
          if (form !== 'failure list') throw error;
          batchItemFailures.push({ itemIdentifier: one.messageId });
        }
      }
      return { batchItemFailures };
    };
    if (form === 'wrapHandler' || form === 'perRecord') {
      const wrapping = { ...w.options(all), perRecord: form === 'perRecord' };
      const lambda = wrapHandler(wrapping, (event: { Records: SqsRecord[] }, _: unknown) =>
        handleEvent(event),
      );
      return (records, context) => lambda({ Records: [...records] }, context);
    }
    return wholeEvent(new Map(middys).get('Middy 7') as Middy, w.options(all), handleEvent, setup.engine);
  }

  async function send(claims = w.claims): Promise<boolean> {
    const context = w.clock.context(timeoutMillis);
    if (form !== 'receiveOnce' && form !== 'eachRequest') {
      const delivered = message;
      message = again(message);
      return failedIds(await consumer(claims)([delivered], context)).length === 0;
    }
    const face = form === 'eachRequest' ? 'Middy 7' : form;
    const ask = receiver(w, async (_, attempt) => void (await handler(attempt)), { face, claims });
    const { status, headers } = await ask(keyed('k'), context);
    if (status >= 400) waitsSeconds.push(Number(headers['retry-after'] ?? 0));
    return status < 400;
  }

  /** Whether it was acknowledged. */
  const deliver = () => w.clock.until(send().catch(() => false));
  const row = () => w.rows()[0] as ClaimRow;

  return {
    w,
    row,
    consumer,
    /** Delivers it once while the clock stands still. */
    send,
    deliver,
    waitsSeconds,
    steps: () => readSteps(row()).map(({ name, status }) => `${name} ${status}`),
    reasons: () => storiesIn(w).map((story) => story?.reason),
    /** Delivers it until it is acknowledged, at most 20 times. */
    async drain() {
      for (let count = 0; count < 20 && !(await deliver()); count += 1)
        await w.clock.pass((waitsSeconds.at(-1) ?? 0) * 1_000);
    },
    async crash(point: CrashPoint) {
      const doomed = crashAfter(point, w.claims);
      await doomed.run(() => send(doomed.claims));
    },
    redrive() {
      const parked = parkedIn(w).at(-1);
      if (parked === undefined) throw new Error('nothing was parked');
      message = redriven(
        deadLetterOf(parked, 'a letter', w.clock.wallMillis()),
        `back-${parkedIn(w).length}`,
      );
    },
  };
}

export type StepJob = ReturnType<typeof stepJob>;

export const ignore = () => {};

export const namesOf = (count: number) => Array.from({ length: count }, (_, place) => `item ${place}`);

export const httpError = (status: number) => Object.assign(new Error(`status ${status}`), { status });
