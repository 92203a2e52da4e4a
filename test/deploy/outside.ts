import { randomUUID } from 'node:crypto';
import { type AttributeValue, DynamoDBClient, GetItemCommand, ScanCommand } from '@aws-sdk/client-dynamodb';
import {
  DeleteMessageCommand,
  GetQueueAttributesCommand,
  type Message,
  ReceiveMessageCommand,
  SendMessageBatchCommand,
  SendMessageCommand,
  SQSClient,
} from '@aws-sdk/client-sqs';
import { unmarshall } from '@aws-sdk/util-dynamodb';
import { interruption } from './step.ts';

export type Item = Readonly<Record<string, unknown>>;

/** Tables and queues as anybody with the rights sees them: nothing here knows the product. */
export class Outside {
  readonly queues: SQSClient;
  private readonly database: DynamoDBClient;

  constructor(endpoint: string | undefined) {
    const at = endpoint === undefined ? {} : { endpoint };
    this.database = new DynamoDBClient(at);
    // A stand-in writes a host name into its queue URLs that is not the one it listens on.
    this.queues = new SQSClient({ ...at, useQueueUrlAsEndpoint: endpoint === undefined });
  }

  async send(queueUrl: string, body: string, attributes?: Message['MessageAttributes']): Promise<void> {
    await this.queues.send(
      new SendMessageCommand({ QueueUrl: queueUrl, MessageBody: body, MessageAttributes: attributes }),
    );
  }

  /** Returns the message ids. In a FIFO queue the messages are one group, and SQS drops none as a duplicate. */
  async sendBatch(QueueUrl: string, bodies: readonly string[]): Promise<string[]> {
    const Entries = bodies.map((MessageBody, place) => ({
      Id: String(place),
      MessageBody,
      ...(QueueUrl.endsWith('.fifo') && { MessageGroupId: 'one', MessageDeduplicationId: randomUUID() }),
    }));
    const { Successful = [], Failed } = await this.queues.send(
      new SendMessageBatchCommand({ QueueUrl, Entries }),
    );
    if (Successful.length < bodies.length) throw new Error(`not sent: ${JSON.stringify(Failed)}`);
    return Successful.map(({ MessageId }) => String(MessageId));
  }

  async item(table: string, key: Readonly<Record<string, string>>): Promise<Item | undefined> {
    const Key = Object.fromEntries(Object.entries(key).map(([name, value]) => [name, { S: value }]));
    const command = new GetItemCommand({ TableName: table, Key, ConsistentRead: true });
    const { Item } = await this.database.send(command);
    return Item && unmarshall(Item);
  }

  async items(table: string): Promise<Item[]> {
    const { Items = [] } = await this.database.send(
      new ScanCommand({ TableName: table, ConsistentRead: true }),
    );
    return Items.map((item: Record<string, AttributeValue>) => unmarshall(item));
  }

  /** Takes messages out of a queue until they are enough. An empty receive does not mean that the queue is empty. */
  take(queueUrl: string, isEnough: (taken: Message[]) => boolean): Promise<Message[]> {
    const byId = new Map<string | undefined, Message>();
    const takeMore = async (): Promise<Message[]> => {
      for (const message of await this.drain(queueUrl)) byId.set(message.MessageId, message);
      return [...byId.values()];
    };
    return eventually(`messages of ${queueUrl}`, takeMore, isEnough);
  }

  /** Takes every message out of a queue that comes within a second. */
  async drain(queueUrl: string): Promise<Message[]> {
    const taken: Message[] = [];
    for (;;) {
      const answer = await this.queues.send(
        new ReceiveMessageCommand({
          QueueUrl: queueUrl,
          MaxNumberOfMessages: 10,
          WaitTimeSeconds: 1,
          MessageAttributeNames: ['All'],
        }),
      );
      if (!answer.Messages?.length) return taken;
      for (const message of answer.Messages) {
        taken.push(message);
        const { ReceiptHandle } = message;
        await this.queues.send(new DeleteMessageCommand({ QueueUrl: queueUrl, ReceiptHandle }));
      }
    }
  }

  /** Waits until nothing waits and nothing is in flight. Only for the stand-in: on AWS these counts lag by a minute. */
  async untilIdle(queueUrl: string): Promise<void> {
    await eventually(
      'messages left in the queue',
      () => this.messagesIn(queueUrl),
      (left) => left === 0,
    );
  }

  close(): void {
    this.database.destroy();
    this.queues.destroy();
  }

  private async messagesIn(queueUrl: string): Promise<number> {
    const names = ['ApproximateNumberOfMessages', 'ApproximateNumberOfMessagesNotVisible'] as const;
    const command = new GetQueueAttributesCommand({ QueueUrl: queueUrl, AttributeNames: [...names] });
    const { Attributes = {} } = await this.queues.send(command);
    return names.reduce((sum, name) => sum + Number(Attributes[name]), 0);
  }
}

/** Asks until the answer is the one wanted; says the last one when it never comes. */
export async function eventually<Answer>(
  what: string,
  ask: () => Promise<Answer>,
  wanted: (answer: Answer) => boolean,
  withinSeconds = 120,
): Promise<Answer> {
  const end = Date.now() + withinSeconds * 1_000;
  for (;;) {
    interruption.signal.throwIfAborted();
    const answer = await ask();
    if (wanted(answer)) return answer;
    if (Date.now() > end)
      throw new Error(`${what}: still ${JSON.stringify(answer)} after ${withinSeconds} s`);
    await new Promise((resolve) => setTimeout(resolve, 300));
  }
}
