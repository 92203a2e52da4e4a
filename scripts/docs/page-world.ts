// A bad night, made up: what the pictures in docs/dead-letter-page.md show.
import { ReceiveMessageCommand, type SQSClient } from '@aws-sdk/client-sqs';
import { stepUnknownError } from '../../lib/core/steps.ts';
import { onceAttributeName, readOnceAttribute } from '../../lib/message/once-attribute.ts';
import { type Parked, park } from '../../test/cli/dead-letters/page/letters.ts';
import type { LocalAws } from '../../testing/aws/local-aws.ts';
import type { QueuePair } from '../../testing/aws/queues.ts';

const minute = 60_000;

const order = (number: number) =>
  JSON.stringify({ orderId: `A-${number}`, amount: 1_990 + number, currency: 'EUR' });

const away: readonly Parked[] = Array.from({ length: 46 }, (_, place) => ({
  key: `A-${1_700 + place}`,
  body: order(1_700 + place),
  reason: 'attempts-exhausted',
  error: `GatewayError: no answer from the payment provider for order A-${1_700 + place} after 3000 ms`,
  attempts: 5,
  ageMillis: (150 - 9 * Math.sqrt(place) + ((place * 7) % 13)) * minute,
  ...(place % 9 === 4 ? { claim: 'completed' } : {}),
}));

const letters: readonly Parked[] = [
  ...away,
  ...Array.from(
    { length: 6 },
    (_, place): Parked => ({
      key: `A-${1_760 + place}`,
      body: order(1_760 + place),
      reason: 'step-unknown',
      error: String(stepUnknownError(['courier'])),
      attempts: 1,
      ageMillis: 44 * minute,
      steps: [{ name: 'courier', status: 'started', at: Date.now() - 45 * minute }],
    }),
  ),
  ...['XAU', 'XXX', 'ZZZ'].map(
    (currency, place): Parked => ({
      key: `A-${1_800 + place}`,
      body: JSON.stringify({ orderId: `A-${1_800 + place}`, amount: 4_200, currency }),
      reason: 'poison',
      error: `PoisonMessageError: the currency "${currency}" does not exist`,
      attempts: 1,
      ageMillis: (31 + 22 * place) * minute,
    }),
  ),
  {
    key: 'A-1841',
    body: order(1_841),
    reason: 'abandoned',
    error: 'Error: the worker ended without a result',
    attempts: 1,
    ageMillis: 74 * minute,
  },
];

export interface PageWorld {
  readonly pair: QueuePair;
  readonly tableName: string;
  /** SQS whose messages came when they say they were parked, and not all of them just now. */
  readonly sqs: SQSClient;
}

export async function badNight(aws: LocalAws): Promise<PageWorld> {
  const tableName = await aws.createClaimTable('shop-claims');
  const pair = await aws.createQueuePair({ name: 'payments', maxReceiveCount: 50 });
  await park({ aws, pair, tableName, scope: 'capture-payment' }, letters);
  return { pair, tableName, sqs: agedBy(aws.sqs()) };
}

function agedBy(sqs: SQSClient): SQSClient {
  const send = async (command: object) => {
    const answer: unknown = await sqs.send(command as never);
    if (!(command instanceof ReceiveMessageCommand)) return answer;
    const { Messages = [] } = answer as { Messages?: { Attributes?: object; MessageAttributes?: object }[] };
    for (const { Attributes = {}, MessageAttributes = {} } of Messages) {
      const story = Reflect.get(MessageAttributes, onceAttributeName) as { StringValue?: string } | undefined;
      const parkedAt = readOnceAttribute(story?.StringValue)?.parkedAt;
      if (parkedAt !== undefined) Object.assign(Attributes, { SentTimestamp: String(Math.round(parkedAt)) });
    }
    return answer;
  };
  return new Proxy(sqs, { get: (client, name) => (name === 'send' ? send : Reflect.get(client, name)) });
}
