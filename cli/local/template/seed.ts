import {
  type AttributeDefinition,
  CreateTableCommand,
  type KeySchemaElement,
  type LocalSecondaryIndex,
  UpdateTimeToLiveCommand,
} from '@aws-sdk/client-dynamodb';
import { CreateQueueCommand, SetQueueAttributesCommand } from '@aws-sdk/client-sqs';
import type { LocalAws } from '../../../testing/aws/local-aws.ts';
import { readQueue } from '../../../testing/aws/queues.ts';
import {
  isTrue,
  listOf,
  membersOf,
  queueType,
  type Resource,
  redriveOf,
  resourcesOf,
  type Template,
  tableTypes,
  textOf,
} from './template.ts';

/** A queue that was created. */
export interface SeededQueue {
  readonly url: string;
  readonly arn: string;
}

/** A template's queues and tables, created locally. */
export interface SeededStack {
  readonly queues: ReadonlyMap<string, SeededQueue>;
  /** Names by logical id. */
  readonly tables: ReadonlyMap<string, string>;
}

export const queueSettings = [
  'VisibilityTimeout',
  'MessageRetentionPeriod',
  'MaximumMessageSize',
  'DelaySeconds',
  'FifoQueue',
  'ContentBasedDeduplication',
];

/**
 * Creates every queue and table of a template. Each keeps the name that the template gives it, because code may use that
 * directly. The others are named by their logical id.
 *
 * @throws Error that names the resource which the local service refuses
 */
export async function seedStack(aws: LocalAws, template: Template): Promise<SeededStack> {
  const queues = new Map<string, SeededQueue>();
  for (const queue of resourcesOf(template, queueType)) {
    queues.set(queue.id, await seedQueue(aws, queue).catch(refuse(queue)));
  }
  for (const queue of resourcesOf(template, queueType)) {
    const { target, maxReceiveCount } = redriveOf(template, queue);
    if (target === undefined) continue;
    const RedrivePolicy = JSON.stringify({
      deadLetterTargetArn: queues.get(target.id)?.arn,
      maxReceiveCount,
    });
    const command = new SetQueueAttributesCommand({
      QueueUrl: queues.get(queue.id)?.url,
      Attributes: { RedrivePolicy },
    });
    await aws.sqs().send(command).catch(refuse(queue));
  }
  const tables = new Map<string, string>();
  for (const table of resourcesOf(template, ...tableTypes)) {
    tables.set(table.id, await seedTable(aws, table).catch(refuse(table)));
  }
  return { queues, tables };
}

function refuse({ id }: Resource): (cause: Error) => never {
  return (cause) => {
    throw new Error(`${id} of the template cannot be created: ${cause.message}`, { cause });
  };
}

async function seedQueue(aws: LocalAws, { id, properties }: Resource): Promise<SeededQueue> {
  const Attributes: Record<string, string> = {};
  for (const name of queueSettings) {
    const value = textOf(properties[name]);
    if (value !== undefined) Attributes[name] = value.toLowerCase();
  }
  const QueueName = textOf(properties.QueueName) ?? `${id}${isTrue(properties.FifoQueue) ? '.fifo' : ''}`;
  const { QueueUrl: url = '' } = await aws.sqs().send(new CreateQueueCommand({ QueueName, Attributes }));
  return { url, arn: (await readQueue(aws.sqs(), url)).arn };
}

/** The indexes whose name, keys and projection are known. Their capacity is left out, because the local table has none. */
export function indexesOf(written: unknown): LocalSecondaryIndex[] {
  return listOf(written).flatMap((index) => {
    const { IndexName, KeySchema, Projection } = membersOf(index);
    const { ProjectionType = 'KEYS_ONLY', NonKeyAttributes = [] } = membersOf(Projection);
    const keyNames = [KeySchema].flat().map((key) => membersOf(key).AttributeName);
    const values = [IndexName, keyNames, ProjectionType, NonKeyAttributes].flat();
    if (values.map(textOf).includes(undefined)) return [];
    const projected = { ProjectionType, ...(ProjectionType === 'INCLUDE' && { NonKeyAttributes }) };
    return { IndexName, KeySchema, Projection: projected } as LocalSecondaryIndex;
  });
}

/** Creates a table with its keys, indexes and TTL, without streams. Returns its name. */
async function seedTable(aws: LocalAws, { id, properties }: Resource): Promise<string> {
  // A table's name has at least three characters.
  const TableName = textOf(properties.TableName) ?? id.padEnd(3, '_');
  const keys = listOf(properties.KeySchema) as KeySchemaElement[];
  const globalIndexes = indexesOf(properties.GlobalSecondaryIndexes);
  const localIndexes = indexesOf(properties.LocalSecondaryIndexes);
  const indexKeys = [...globalIndexes, ...localIndexes].flatMap(({ KeySchema = [] }) => KeySchema);
  const attributes = listOf(properties.AttributeDefinitions) as AttributeDefinition[];
  await aws.dynamo().send(
    new CreateTableCommand({
      TableName,
      KeySchema: keys,
      AttributeDefinitions: attributes.filter(({ AttributeName }) =>
        [...keys, ...indexKeys].some((key) => key.AttributeName === AttributeName),
      ),
      ...(globalIndexes.length > 0 && { GlobalSecondaryIndexes: globalIndexes }),
      ...(localIndexes.length > 0 && { LocalSecondaryIndexes: localIndexes }),
      BillingMode: 'PAY_PER_REQUEST',
    }),
  );
  const ttl = membersOf(properties.TimeToLiveSpecification);
  const AttributeName = textOf(ttl.AttributeName);
  if (!isTrue(ttl.Enabled) || AttributeName === undefined) return TableName;
  const TimeToLiveSpecification = { AttributeName, Enabled: true };
  await aws.dynamo().send(new UpdateTimeToLiveCommand({ TableName, TimeToLiveSpecification }));
  return TableName;
}
