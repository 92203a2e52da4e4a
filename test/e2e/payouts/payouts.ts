// The recipe "Pay a long list" in real worker processes, which are killed while they call the bank.
import { join } from 'node:path';
import { fastBackoff } from '../../../cli/local/fast-backoff.ts';
import { onceEnvironment } from '../../../cli/runner/environment.ts';
import { type Runner, startRunner } from '../../../cli/runner/runner.ts';
import { startLocalAws } from '../../../testing/aws/local-aws.ts';
import { readQueue } from '../../../testing/aws/queues.ts';
import { type Death, startBank, type Transfer } from './bank.ts';

export interface PayoutPlan {
  readonly recipients: number;
  readonly kills: number;
  /** Stands for `maxConcurrency`. */
  readonly workers: number;
  readonly seed: number;
  /** Cuts the waits to a second, and kills only after a payment: "not paid" takes a minute to count. */
  readonly quick?: boolean;
}

const timeoutSeconds = 12;

/** Sends a list twice and waits until the queue is empty. Once for each process, because the sender keeps its client. */
export async function payList(plan: PayoutPlan) {
  const list = Array.from({ length: plan.recipients }, (_, place) => ({
    recipientId: `recipient ${place}`,
    amountCents: 100 + place,
  }));
  const workerOf = new Map<string, number>();
  let runner: Runner | undefined;
  let kills = 0;

  function disturb(recipientId: string): Death | undefined {
    const dueAt = (kills / plan.kills) * plan.recipients * 0.8;
    const worker = workerOf.get(recipientId);
    if (worker === undefined || kills === plan.kills || bank.ledger.transfers.length < dueAt)
      return undefined;
    runner?.kill(worker);
    kills += 1;
    return plan.quick || kills % 2 === 0 ? 'after paying' : 'before paying';
  }

  const aws = await startLocalAws();
  const bank = await startBank(plan.seed, disturb);
  try {
    const queues = await aws.createQueuePair({
      name: 'payouts',
      visibilityTimeoutSeconds: timeoutSeconds + 3,
      maxReceiveCount: 50,
    });
    Object.assign(process.env, aws.env, { PAYOUTS_QUEUE_URL: queues.queueUrl });
    const { sendPayouts } = await import('../../../handlers/send-payouts.ts');
    await sendPayouts('december', list);
    await sendPayouts('december', list);

    const shortenWaits = plan.quick ? fastBackoff(aws.sqs(), queues.queueUrl) : undefined;
    runner = await startRunner({
      aws,
      queueUrl: queues.queueUrl,
      handler: join(import.meta.dirname, '../../../handlers/pay-recipient.handler'),
      workers: plan.workers,
      timeoutSeconds,
      env: { ...onceEnvironment(await aws.createClaimTable(), queues), BANK_URL: bank.url },
      onEvent(event) {
        shortenWaits?.(event);
        if (event.type !== 'delivered') return;
        for (const { record } of event.deliveries)
          workerOf.set(JSON.parse(record.body).recipientId, event.worker);
      },
    });
    // Far more than it takes, so that a run that is stuck ends all the same.
    await runner.drained(AbortSignal.timeout(300_000 + plan.recipients * 300));

    const { transfers, throttled, lookups, callTimesMillis } = bank.ledger;
    return {
      paidOnce: countPaidOnce(list, transfers),
      transfers: transfers.length,
      deadLetters: (await readQueue(aws.sqs(), queues.deadLetterQueueUrl)).messages,
      kills,
      throttled,
      lookups,
      mostCallsPerSecond: countBusiestSecond(callTimesMillis),
    };
  } finally {
    await runner?.stop();
    bank.stop();
    await aws.stop();
  }
}

type Payout = Pick<Transfer, 'recipientId' | 'amountCents'>;

function countPaidOnce(list: readonly Payout[], transfers: readonly Payout[]): number {
  const paid = Map.groupBy(transfers, ({ recipientId }) => recipientId);
  return list.filter(({ recipientId, amountCents }) => {
    const [first, second] = paid.get(recipientId) ?? [];
    return first?.amountCents === amountCents && second === undefined;
  }).length;
}

function countBusiestSecond(timesMillis: readonly number[]): number {
  const seconds = Map.groupBy(timesMillis, (millis) => Math.floor(millis / 1_000));
  return Math.max(...[...seconds.values()].map(({ length }) => length));
}
