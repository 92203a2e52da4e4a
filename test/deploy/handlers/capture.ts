import {
  type BatchExecuteStatementInput,
  type BatchExecuteStatementOutput,
  DynamoDBClient,
} from '@aws-sdk/client-dynamodb';
import { SQSClient } from '@aws-sdk/client-sqs';
import middy from '@middy/core';
import {
  dynamoClaims,
  emitMetrics,
  idempotentConsumer,
  isTransient,
  logTo,
  PoisonMessageError,
} from '../../../lib/index.ts';
import { rightsFor } from '../rights-for.ts';
import { count, noteSdk, notingAcknowledged } from './evidence.ts';

/** What a message asks the handler to do, so that one deployment shows every way a message can go. */
export interface Order {
  readonly orderId: string;
  readonly behave?:
    | 'throw'
    | 'throw-once'
    | 'poison'
    | 'poison-once'
    | 'down-twice'
    | 'return-at-once'
    | 'note-sdk';
}

const { CAPTURES = '', RECEIPTS = '' } = process.env;

const database = recorded(new DynamoDBClient());
const queues = recorded(new SQSClient());

const orders = idempotentConsumer<Order>({
  scope: 'capture',
  key: ({ body }) => body.orderId,
  claims: dynamoClaims({ client: database }),
  sqs: queues,
  observers: [logTo(console), emitMetrics()],
  outage: { when: isTransient },
  // The check should not wait for a patient retry.
  backoff: { minSeconds: 1, factor: 1 },
});

const capture = middy()
  .before(({ event }) => noteNulls(event))
  .use(orders)
  .handler(
    orders.eachMessage(async ({ body: { orderId, behave } }, attempt) => {
      // Results share a call only if they are ready in the same moment, and have no transaction.
      if (behave === 'return-at-once') return undefined;
      if (behave === 'note-sdk') return noteSdk();
      const runs = await count(orderId);
      if (behave === 'down-twice' && runs <= 2) throw Object.assign(new Error('asked for'), { status: 503 });
      if (behave === 'poison' || (behave === 'poison-once' && runs === 1))
        throw new PoisonMessageError('asked for');
      if (behave === 'throw' || (behave === 'throw-once' && attempt.number === 1))
        throw new Error('asked for');
      attempt.transaction.put({
        TableName: CAPTURES,
        Item: { orderId, effect: attempt.effectKey('capture') },
      });
      attempt.followUps.send({ queueUrl: RECEIPTS, body: { orderId } });
      return { orderId };
    }),
  );

export const handler = notingAcknowledged(capture);

async function noteNulls(event: unknown): Promise<void> {
  for (const [, field] of JSON.stringify(event).matchAll(/"(\w+)":null/g)) await count(`null:${field}`);
}

/** Only statements that DynamoDB took: after a refusal the product falls back to single writes, and all else would pass. */
async function noteStatements(
  { Statements = [] }: BatchExecuteStatementInput,
  { Responses = [] }: BatchExecuteStatementOutput,
): Promise<void> {
  for (const [place, { Statement = '' }] of Statements.entries()) {
    if (Responses[place] && !Responses[place].Error) await count(`batched:${Statement.split(' ')[0]}`);
  }
}

/** A client that notes each call as the right it needs, so that the check can hold the role against them. */
function recorded<Client extends Listening>(client: Client): Client {
  client.middlewareStack.add(
    (next, { commandName = '' }) =>
      async (args) => {
        const rights = rightsFor(commandName.replace(/Command$/, ''), args.input);
        for (const right of rights) await count(`used:${right}`);
        const answer = await next(args);
        await noteStatements(args.input, answer.output);
        return answer;
      },
    { step: 'initialize', name: 'noteTheRight' },
  );
  return client;
}

/** The part of an SDK client that both have in one type. */
interface Listening {
  readonly middlewareStack: {
    add(
      middleware: (next: Next, context: { readonly commandName?: string }) => Next,
      options: { readonly step: 'initialize'; readonly name: string },
    ): void;
  };
}

// biome-ignore lint/suspicious/noExplicitAny: the two clients' stacks differ in types that play no part here
type Next = (args: { input: any }) => Promise<any>;
