// A program for 0.2.0 that relies on what our types infer. It must keep compiling as it is.
import middy from '@middy/core';
import type { SQSEvent, SQSHandler } from 'aws-lambda';
import { z } from 'zod';
import {
  attemptFor,
  consumeOnce,
  idempotentConsumer,
  isTransient,
  type LambdaReceiver,
  PoisonMessageError,
  receiveOnce,
  type StepOptions,
  stateMachine,
} from '../../../lib/index.ts';
import { type Sql, sqlInbox } from '../../../lib/sql/index.ts';
import { crashAtEveryPoint, sqsEvent } from '../../../testing/index.ts';

declare const sql: Sql;
declare function book(orderId: string): Promise<{ trackingId: string; at: Date }>;

interface OwnStepOptions extends StepOptions {
  readonly label?: string;
}

const schema = z.object({ orderId: z.string() });
const noRepeat: StepOptions = { abandoned: 'park' };
const own: OwnStepOptions = { abandoned: 'run' };

export const consumer: SQSHandler = consumeOnce(
  { scope: 'orders', schema, key: ({ body }) => body.orderId, outage: { when: isTransient } },
  async ({ body }, attempt) => {
    const booking = await attempt.step('courier', () => book(body.orderId), noRepeat);
    const count = await attempt.step<number>('count', () => 1, own);
    const { at } = await sqlInbox({ dialect: 'mysql' }).once(attempt, 'order', sql, () => book(body.orderId));
    if (count > 1) throw new PoisonMessageError(at.trim());
    attempt.transaction.put({ TableName: 'orders', Item: { id: booking.trackingId, at: booking.at.trim() } });
  },
);

export const wholeEvent = middy(async ({ Records }: SQSEvent) => {
  for (const record of Records)
    await attemptFor(record).step('courier', () => book(record.body), { abandoned: 'park' });
}).use(idempotentConsumer({ scope: 'orders' }));

export const receiver: LambdaReceiver = receiveOnce(
  { scope: 'orders', caller: 'public', schema },
  async ({ body }) => ({
    statusCode: 201,
    body: await book(body.orderId),
  }),
);

const machine = stateMachine({ open: ['paid'], paid: ['shipped'], cancelled: [] });
export const ranks: Record<(typeof machine.states)[number], number> = {
  open: 0,
  paid: 1,
  shipped: 2,
  cancelled: 3,
};
// @ts-expect-error: no such state
machine.reachable('open', 'lost');
export const machineOf = <State extends string>(edges: Record<State, readonly State[]>) =>
  stateMachine(edges);
export const loose = stateMachine<Record<string, string[]>>({}).predecessors('any');

export const points: Promise<readonly string[]> = crashAtEveryPoint(({ deliver }) =>
  deliver((claims) => consumeOnce({ scope: 'orders', claims }, () => {}), sqsEvent([{ body: 1 }])),
);
