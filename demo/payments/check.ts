import { z } from 'zod';
import { isLeftByReading } from '../../cli/chaos/divergences.ts';
import type { Ledger } from '../../cli/chaos/gateway/gateway-process.ts';
import { rowKey } from '../../lib/message/key.ts';
import { scanTable } from '../../testing/aws/local-aws.ts';
import { readQueue } from '../../testing/aws/queues.ts';
import type { Order, Plan } from './plan.ts';
import { type ConsumerName, consumers, type Services, tables } from './setup.ts';

const Capture = z.object({ captureId: z.string(), orderId: z.string(), amountCents: z.number() });
const Balance = z.object({ merchantId: z.string(), balanceCents: z.number() });
const Payment = z.object({ orderId: z.string(), state: z.string() });
const Receipt = z.object({ orderId: z.string(), copies: z.number() });
const ClaimEvidence = z.object({ claim: z.string(), status: z.string(), fence: z.number() });

/** How many messages were parked, and how many of them were redriven. */
export interface RedriveCounts {
  readonly parked: number;
  readonly redriven: number;
}

/** What was found at the end in the gateway's ledger, the tables and the queues. */
export interface Evidence {
  readonly ledger: Ledger;
  readonly captures: readonly z.infer<typeof Capture>[];
  readonly balances: readonly z.infer<typeof Balance>[];
  readonly payments: readonly z.infer<typeof Payment>[];
  readonly receipts: readonly z.infer<typeof Receipt>[];
  readonly claims: readonly z.infer<typeof ClaimEvidence>[];
  readonly redriveCounts: RedriveCounts;
  /** Messages left in a queue or its dead-letter queue. */
  readonly left: Readonly<Record<ConsumerName, { readonly queue: number; readonly deadLetterQueue: number }>>;
}

export async function gatherEvidence(services: Services, redriveCounts: RedriveCounts): Promise<Evidence> {
  const { gateway } = services;
  const left = async (name: ConsumerName) => {
    const { queueUrl, deadLetterQueueUrl } = services.queues[name];
    return {
      queue: await count(services, queueUrl),
      deadLetterQueue: await count(services, deadLetterQueueUrl),
    };
  };
  return {
    ledger: await gateway.ledger(),
    captures: await scanTable(services.aws.dynamo(), tables.captures, (item) => Capture.parse(item)),
    balances: await scanTable(services.aws.dynamo(), tables.balances, (item) => Balance.parse(item)),
    payments: await scanTable(services.aws.dynamo(), tables.payments, (item) => Payment.parse(item)),
    receipts: await scanTable(services.aws.dynamo(), tables.receipts, (item) => Receipt.parse(item)),
    claims: await scanTable(services.aws.dynamo(), tables.claims, (item) => ClaimEvidence.parse(item)),
    redriveCounts,
    left: {
      payments: await left('payments'),
      'payment-events': await left('payment-events'),
      receipts: await left('receipts'),
    },
  };
}

async function count({ aws }: Services, queueUrl: string): Promise<number> {
  return (await readQueue(aws.sqs(), queueUrl)).messages;
}

/**
 * Every difference between what was ordered and what was found, one sentence each. Without claims only the payments are
 * checked.
 */
export function divergences(plan: Plan, evidence: Evidence, withClaims: boolean): string[] {
  const found = [
    ...plan.orders.flatMap((order) => moneyDivergences(order, evidence)),
    ...balanceDivergences(plan, evidence, withClaims),
    ...queueDivergences(evidence),
  ];
  if (!withClaims) return found;
  return [
    ...found,
    ...plan.orders.flatMap((order) => chainDivergences(order, plan, evidence)),
    ...claimDivergences(plan, evidence),
    ...wayBackDivergences(plan, evidence),
  ];
}

function moneyDivergences({ orderId, amountCents }: Order, { ledger, captures }: Evidence): string[] {
  const charges = ledger.charges.filter((charge) => charge.orderId === orderId);
  const rows = captures.filter((capture) => capture.orderId === orderId);
  return [
    ...unless(charges.length === 1, `${orderId} was charged ${times(charges.length)}`),
    ...unless(rows.length === 1, `${orderId} has ${rows.length} captures`),
    ...[...charges, ...rows]
      .filter((amount) => amount.amountCents !== amountCents)
      .map((amount) => `${orderId} costs ${amountCents} and ${amount.amountCents} was taken`),
  ];
}

/** Each run adds to a balance, so a second run shows here even if it left no other trace. */
function balanceDivergences({ orders, refunded }: Plan, { balances }: Evidence, refunds: boolean): string[] {
  const merchantIds = new Set([...orders, ...balances].map(({ merchantId }) => merchantId));
  return [...merchantIds].flatMap((merchantId) => {
    const due = orders
      .filter((order) => order.merchantId === merchantId && !(refunds && refunded.has(order.orderId)))
      .reduce((sum, { amountCents }) => sum + amountCents, 0);
    const paid = balances.find((balance) => balance.merchantId === merchantId)?.balanceCents ?? 0;
    return unless(paid === due, `${merchantId} is due ${due} and has ${paid}`);
  });
}

function queueDivergences({ left }: Evidence): string[] {
  return consumers.flatMap((name) => [
    ...unless(left[name].queue === 0, `${left[name].queue} messages are left in ${name}`),
    ...unless(
      left[name].deadLetterQueue === 0,
      `${left[name].deadLetterQueue} messages are left in the dead-letter queue of ${name}`,
    ),
  ]);
}

function chainDivergences({ orderId }: Order, { refunded }: Plan, evidence: Evidence): string[] {
  const state = evidence.payments.find((payment) => payment.orderId === orderId)?.state;
  const wanted = refunded.has(orderId) ? 'refunded' : 'captured';
  const copies = evidence.receipts.find((receipt) => receipt.orderId === orderId)?.copies ?? 0;
  const calls = evidence.ledger.callsByOrder[orderId] ?? 0;
  const claim = rowKey('capture-payment', orderId);
  const fence = evidence.claims.find((row) => row.claim === claim)?.fence ?? 0;
  return [
    ...unless(state === wanted, `the payment of ${orderId} is ${state}, not ${wanted}`),
    ...unless(copies === 1, `the receipt of ${orderId} was sent ${times(copies)}`),
    ...unless(calls <= fence, `${orderId} ran ${times(calls)} under ${fence} claims`),
  ];
}

function claimDivergences({ voidedLate }: Plan, { claims }: Evidence): string[] {
  const rejected = claims.filter(({ status }) => status === 'rejected').length;
  return [
    ...claims
      .filter((row) => row.status !== 'completed' && row.status !== 'rejected' && !isLeftByReading(row))
      .map(({ claim, status }) => `the claim ${claim} is ${status} in the end`),
    ...unless(
      rejected === voidedLate.size,
      `${voidedLate.size} events were out of order and ${rejected} rejected`,
    ),
  ];
}

function wayBackDivergences({ poison }: Plan, { redriveCounts }: Evidence): string[] {
  const { parked, redriven } = redriveCounts;
  return [
    ...unless(parked === poison.size, `${poison.size} orders were poison and ${parked} were parked`),
    ...unless(redriven === parked, `${parked} messages were parked and ${redriven} redriven`),
  ];
}

function times(count: number): string {
  return count === 1 ? 'once' : `${count} times`;
}

function unless(holds: boolean, divergence: string): string[] {
  return holds ? [] : [divergence];
}
