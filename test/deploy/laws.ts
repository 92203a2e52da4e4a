import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { promisify } from 'node:util';
import type { Message } from '@aws-sdk/client-sqs';
import { expectAlarmToArrive } from './alarms.ts';
import type { Deployment } from './deployment.ts';
import { eventually, type Item } from './outside.ts';

/** A law of the deployed consumer and the way to see it. */
export type Law = readonly [sentence: string, see: (deployment: Deployment) => Promise<void>];

/** What holds of the consumer as it was first deployed, with two attempts a message. */
export const lawsOfTheFirstDeployment: readonly Law[] = [
  [
    "the function uses the SDK of Lambda's runtime",
    async (deployment) => {
      await deployment.deliver({ orderId: 'first-sdk', behave: 'note-sdk' });
      assert.deepEqual(await deployment.noted('sdk:'), ['installed']);
    },
  ],
  [
    'a message sent three times is handled once and captured in the same transaction as its claim',
    async (deployment) => {
      await deployment.deliver({ orderId: 'thrice' }, { orderId: 'thrice' });
      await deployment.deliver({ orderId: 'thrice' });
      await settled(deployment, 'thrice', 'completed');
      assert.equal(await deployment.runs('thrice'), 1);
      assert.ok(await deployment.capture('thrice'));
    },
  ],
  [
    'a handler that throws once succeeds at its second attempt',
    async (deployment) => {
      await deployment.deliver({ orderId: 'stumbles', behave: 'throw-once' });
      const claim = await settled(deployment, 'stumbles', 'completed');
      assert.equal(claim.attempts, 2);
      assert.equal(await deployment.runs('stumbles'), 2);
    },
  ],
  [
    'a handler that always throws is tried as often as the construct says, then its message is parked with the reason',
    async (deployment) => {
      await deployment.deliver({ orderId: 'hopeless', behave: 'throw' });
      await settled(deployment, 'hopeless', 'parked');
      assert.equal(await deployment.runs('hopeless'), 2);
      assert.equal(await deployment.capture('hopeless'), undefined);
      assert.deepEqual(await parkedReasons(deployment), ['attempts-exhausted']);
    },
  ],
  [
    'poison is parked at once, whether it throws or cannot be read',
    async (deployment) => {
      await deployment.deliver({ orderId: 'poisonous', behave: 'poison' }, 'not JSON at all');
      await settled(deployment, 'poisonous', 'parked');
      assert.equal(await deployment.runs('poisonous'), 1);
      assert.deepEqual((await parkedReasons(deployment, 2)).sort(), ['no-key', 'poison']);
    },
  ],
  [
    'follow-ups of completed messages are sent, those of others are not',
    async (deployment) => {
      const ordersOf = (sent: Message[]) => new Set(sent.map(({ Body }) => JSON.parse(Body ?? '{}').orderId));
      const sent = await deployment.take('Receipts', (taken) => ordersOf(taken).size >= 2);
      assert.deepEqual([...ordersOf(sent)].sort(), ['stumbles', 'thrice']);
    },
  ],
  [
    'an outage uses no attempt',
    async (deployment) => {
      await deployment.deliver({ orderId: 'waits', behave: 'down-twice' });
      const claim = await settled(deployment, 'waits', 'completed');
      assert.equal(claim.attempts, 1);
      assert.equal(await deployment.runs('waits'), 3);
    },
  ],
  [
    'a parked message keeps its text and binary attributes, whose unused value may be null in the event',
    async (deployment) => {
      const body = JSON.stringify({ orderId: 'labelled', behave: 'poison' });
      await deployment.outside.send(deployment.outputs.Queue, body, {
        text: { DataType: 'String', StringValue: 'kept' },
        bytes: { DataType: 'Binary', BinaryValue: Uint8Array.of(0, 255) },
      });
      const [parked] = await parkedMessages(deployment);
      const { text, bytes } = parked?.MessageAttributes ?? {};
      assert.equal(text?.StringValue, 'kept');
      assert.deepEqual([...(bytes?.BinaryValue ?? [])], [0, 255]);
    },
  ],
  [
    'a parked message runs again after sqs-once dlq redrive',
    async (deployment) => {
      await deployment.deliver({ orderId: 'redriven', behave: 'poison-once' });
      await settled(deployment, 'redriven', 'parked');
      const { Queue, DeadLetterQueue, Claims } = deployment.outputs;
      const command = ['cli/main.ts', 'dlq', 'redrive', DeadLetterQueue, '--table', Claims];
      // The stand-in cannot list the sources of a dead-letter queue.
      if (process.env.AWS_ENDPOINT_URL) command.push('--to', Queue);
      await promisify(execFile)(process.execPath, command);
      await settled(deployment, 'redriven', 'completed');
      assert.equal(await deployment.runs('redriven'), 2);
    },
  ],
  [
    'DynamoDB takes claims and results as batched statements',
    async (deployment) => {
      // Lambda may spread ten messages over ten invocations.
      const deliverTen = async (): Promise<string[]> => {
        const ids = Array.from({ length: 10 }, () => randomUUID());
        await deployment.deliver(...ids.map((orderId) => ({ orderId, behave: 'return-at-once' as const })));
        return deployment.noted('batched:');
      };
      await eventually('batched statements', deliverTen, (verbs) => verbs.join() === 'INSERT,UPDATE');
    },
  ],
  ['an alarm arrives through a topic with enforceSSL and a key', expectAlarmToArrive],
];

/** What holds once the stack was deployed again with three attempts a message. */
export const lawsOfTheSecondDeployment: readonly Law[] = [
  [
    'the new code runs, with the SDK of its bundle',
    async (deployment) => {
      const bundledRuns = async (): Promise<number> => {
        await deployment.deliver({ orderId: randomUUID(), behave: 'note-sdk' });
        return deployment.runs('sdk:bundled');
      };
      await eventually('runs of the new code', bundledRuns, (runs) => runs > 0);
    },
  ],
  [
    'a duplicate is answered across deployments',
    async (deployment) => {
      await deployment.deliver({ orderId: 'thrice' });
      assert.equal(await deployment.runs('thrice'), 1);
    },
  ],
  [
    'a changed prop reaches the function',
    async (deployment) => {
      await deployment.deliver({ orderId: 'hopeless-again', behave: 'throw' });
      await settled(deployment, 'hopeless-again', 'parked');
      assert.equal(await deployment.runs('hopeless-again'), 3);
      assert.deepEqual(await parkedReasons(deployment), ['attempts-exhausted']);
    },
  ],
];

async function settled(deployment: Deployment, orderId: string, status: string): Promise<Item> {
  const row = await eventually(
    `the claim of ${orderId}`,
    () => deployment.claim(orderId),
    (claim) => claim?.status === status,
  );
  return row ?? {};
}

function parkedMessages(deployment: Deployment, count = 1): Promise<Message[]> {
  return deployment.take('DeadLetterQueue', (taken) => taken.length >= count);
}

async function parkedReasons(deployment: Deployment, count = 1): Promise<string[]> {
  const parked = await parkedMessages(deployment, count);
  return parked.map(({ MessageAttributes }) => {
    const story = JSON.parse(MessageAttributes?.['sqs-once']?.StringValue ?? '{}');
    return String(story.reason);
  });
}
