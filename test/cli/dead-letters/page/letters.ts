// Dead letters as the consumer parks them, with their claims, made in bulk: nobody waits for ten thousand failures.
import { randomUUID } from 'node:crypto';
import { BatchWriteItemCommand } from '@aws-sdk/client-dynamodb';
import { SendMessageBatchCommand } from '@aws-sdk/client-sqs';
import type { StepRecord } from '../../../../lib/core/steps.ts';
import type { ClaimRow } from '../../../../lib/core/words.ts';
import { rowKey } from '../../../../lib/message/key.ts';
import {
  type OnceAttribute,
  onceAttributeName,
  onceAttributeText,
} from '../../../../lib/message/once-attribute.ts';
import { rowToItem } from '../../../../lib/store/row.ts';
import type { LocalAws } from '../../../../testing/aws/local-aws.ts';
import type { QueuePair } from '../../../../testing/aws/queues.ts';

export interface Parked {
  readonly key: string;
  readonly body: string;
  readonly reason: string;
  readonly error: string;
  readonly attempts: number;
  /** How long ago it was parked. */
  readonly ageMillis: number;
  /** What became of its work since. @default 'parked' */
  readonly claim?: 'parked' | 'completed';
  readonly steps?: readonly StepRecord[];
}

export interface Place {
  readonly aws: LocalAws;
  readonly pair: QueuePair;
  readonly tableName: string;
  readonly scope: string;
}

/** Puts messages into a dead-letter queue, in their order, and their rows into the claim table. */
export async function park(
  { aws, pair, tableName, scope }: Place,
  letters: readonly Parked[],
): Promise<void> {
  const nowMillis = Date.now();
  const stories = letters.map((letter) => ({ ...letter, parkId: randomUUID(), messageId: randomUUID() }));
  type Story = (typeof stories)[number];

  const attributeOf = (story: Story): OnceAttribute => {
    const [, name = 'Error', message = story.error] = /^(\w+): (.*)$/s.exec(story.error) ?? [];
    const parkedAt = Math.round(nowMillis - story.ageMillis);
    const { reason, attempts, key, parkId, messageId } = story;
    return {
      ...{ v: 1, scope, key, parkId, messageId, reason, attempts, parkedAt, error: { name, message } },
      ...{ receives: attempts, source: pair.queueArn },
      ...{ sentAt: parkedAt - 95_000, firstClaimedAt: parkedAt - 94_200 },
    };
  };
  const rowOf = (story: Story): ClaimRow => {
    const parkedAt = Math.round(nowMillis - story.ageMillis);
    const { reason, attempts, key, parkId, messageId, error, claim = 'parked' } = story;
    return {
      ...{ claim: rowKey(scope, key), status: claim, fence: attempts, owner: 'worker', attempts, version: 1 },
      ...{ expiresAt: Math.ceil(nowMillis / 1_000) + 2_500_000, firstClaimedAt: parkedAt - 94_200 },
      ...{ claimedAt: parkedAt - 800, settledAt: parkedAt, messageId, fingerprint: 'v1:another' },
      ...(claim === 'parked' ? { reason, parkId, parkedAt, parkSent: true, lastError: error } : {}),
      ...(story.steps && { steps: JSON.stringify(story.steps), stepsVersion: 1 }),
    };
  };
  for (let start = 0; start < stories.length; start += 250) {
    const some = stories.slice(start, start + 250);
    const tens = Array.from({ length: Math.ceil(some.length / 10) }, (_, ten) =>
      some.slice(ten * 10, ten * 10 + 10),
    );
    await Promise.all(
      tens.flatMap((ten) => [
        aws.sqs().send(
          new SendMessageBatchCommand({
            QueueUrl: pair.deadLetterQueueUrl,
            Entries: ten.map((story, place) => ({
              Id: String(place),
              MessageBody: story.body,
              MessageAttributes: {
                [onceAttributeName]: {
                  DataType: 'String',
                  StringValue: onceAttributeText(attributeOf(story)),
                },
                tenant: { DataType: 'String', StringValue: 'eu-west' },
              },
            })),
          }),
        ),
        aws.dynamo().send(
          new BatchWriteItemCommand({
            RequestItems: {
              [tableName]: ten.map((story) => ({ PutRequest: { Item: rowToItem(rowOf(story)) } })),
            },
          }),
        ),
      ]),
    );
  }
}
