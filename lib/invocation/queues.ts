import type {
  GetQueueAttributesCommandOutput,
  GetQueueUrlCommandOutput,
  SQSClient,
} from '@aws-sdk/client-sqs';
import { warnOnce } from '../core/errors.ts';
import { type QueuePolicy, setsOwnPolicy } from '../core/queue-policy.ts';
import { sqsSdk } from './patient-sqs.ts';

/** What is known of a record's queue. Looked up once per queue and process, and only when it is needed. */
export interface QueueFacts {
  url(): Promise<string | undefined>;
  deadLetterQueueUrl(): Promise<string | undefined>;
  /** Receives after which SQS moves the message away by itself. */
  maxReceiveCount(): Promise<number | undefined>;
  times(): Promise<QueueTimes | undefined>;
  /** The queue's policy, if it can be read and takes precedence over our defaults. */
  ownPolicy(): Promise<QueuePolicy | undefined>;
}

interface QueueTimes {
  readonly retentionSeconds: number | undefined;
  readonly visibilitySeconds: number | undefined;
}

/** What options and environment say about queues; the rest is looked up from the record's ARN. */
export interface QueueNames {
  readonly queueUrl: string | undefined;
  readonly deadLetterQueueUrl: string | undefined;
  readonly environment: {
    readonly queueUrl: string | undefined;
    readonly deadLetterQueueUrl: string | undefined;
    readonly maxReceiveCount: number | undefined;
  };
}

/** A lookup that takes longer is given up: a failed message waits for it. */
const patienceMillis = 2_000;

type Sqs = () => Promise<Pick<SQSClient, 'send'>>;

interface RedrivePolicy {
  readonly deadLetterTargetArn?: string;
  readonly maxReceiveCount?: number | string;
}

/** Finds queues by ARN: options first, then the environment where it names this queue, then SQS itself. */
export function createQueues(sqs: Sqs, names: QueueNames): (queueArn: string) => QueueFacts {
  const known = new Map<string, QueueFacts>();
  return (queueArn) => {
    let facts = known.get(queueArn);
    if (facts === undefined) {
      facts = factsOf(queueArn, sqs, names);
      known.set(queueArn, facts);
    }
    return facts;
  };
}

function factsOf(queueArn: string, sqs: Sqs, names: QueueNames): QueueFacts {
  const environment = environmentOf(queueArn, names);
  const url = onceAnswered(
    async () => names.queueUrl ?? environment.queueUrl ?? (await lookUpUrl(sqs, queueArn)),
  );
  const attributes = onceAnswered(() => lookUpAttributes(sqs, url));
  const namedDeadLetterQueue = names.deadLetterQueueUrl ?? environment.deadLetterQueueUrl;
  return {
    url,
    maxReceiveCount: async () =>
      environment.maxReceiveCount ?? positiveInteger((await attributes())?.policy.maxReceiveCount),
    times: attributes,
    async ownPolicy() {
      const deployed = environment.maxReceiveCount;
      const found = deployed === undefined || setsOwnPolicy(deployed) ? await attributes() : undefined;
      if (found === undefined) return undefined;
      const { policy, ...times } = found;
      const maxReceiveCount = deployed ?? positiveInteger(policy.maxReceiveCount) ?? Number.POSITIVE_INFINITY;
      const hasDeadLetterQueue = (namedDeadLetterQueue ?? policy.deadLetterTargetArn) !== undefined;
      return setsOwnPolicy(maxReceiveCount) ? { ...times, maxReceiveCount, hasDeadLetterQueue } : undefined;
    },
    deadLetterQueueUrl: onceAnswered(async () => {
      if (namedDeadLetterQueue !== undefined) return namedDeadLetterQueue;
      const target = (await attributes())?.policy.deadLetterTargetArn;
      return target === undefined ? undefined : lookUpUrl(sqs, target);
    }),
  };
}

/** A function may have two queues, so the environment counts only for the one it names. */
function environmentOf(queueArn: string, { environment }: QueueNames): Partial<QueueNames['environment']> {
  const { queueUrl } = environment;
  return queueUrl !== undefined && namesQueue(queueUrl, queueArn) ? environment : {};
}

function namesQueue(queueUrl: string, queueArn: string): boolean {
  const [account, name] = queueArn.split(':').slice(-2);
  const path = URL.canParse(queueUrl) ? new URL(queueUrl).pathname.split('/').filter(Boolean) : [];
  return path.at(-1) === name && (path.length < 2 || path.at(-2) === account);
}

async function lookUpUrl(sqs: Sqs, arn: string): Promise<string | undefined> {
  const [QueueOwnerAWSAccountId, QueueName] = arn.split(':').slice(-2);
  return ask(
    sqs,
    'GetQueueUrl',
    ({ GetQueueUrlCommand }) => new GetQueueUrlCommand({ QueueName, QueueOwnerAWSAccountId }),
    ({ QueueUrl }: GetQueueUrlCommandOutput) => QueueUrl,
  );
}

async function lookUpAttributes(sqs: Sqs, url: () => Promise<string | undefined>) {
  const QueueUrl = await url();
  if (QueueUrl === undefined) return undefined;
  return ask(
    sqs,
    'GetQueueAttributes',
    ({ GetQueueAttributesCommand }) =>
      new GetQueueAttributesCommand({
        QueueUrl,
        AttributeNames: ['RedrivePolicy', 'MessageRetentionPeriod', 'VisibilityTimeout'],
      }),
    ({ Attributes }: GetQueueAttributesCommandOutput) => ({
      // Some local stand-ins answer an empty text where there is none.
      policy: (JSON.parse(Attributes?.RedrivePolicy || '{}') ?? {}) as RedrivePolicy,
      retentionSeconds: positiveInteger(Attributes?.MessageRetentionPeriod),
      visibilitySeconds: positiveInteger(Attributes?.VisibilityTimeout),
    }),
  );
}

function positiveInteger(given: unknown): number | undefined {
  const value = Number(given);
  return Number.isInteger(value) && value > 0 ? value : undefined;
}

/** Without an answer the toolkit goes on with what it knows; a person is told once. */
async function ask<Answer, Found>(
  sqs: Sqs,
  action: string,
  commandOf: (sdk: Awaited<ReturnType<typeof sqsSdk>>) => unknown,
  read: (answer: Answer) => Found,
): Promise<Found | undefined> {
  try {
    const command = commandOf(await sqsSdk());
    const client = (await sqs()) as { send(command: unknown, options: object): Promise<Answer> };
    return read(await client.send(command, { abortSignal: AbortSignal.timeout(patienceMillis) }));
  } catch (error) {
    const name = error instanceof Error ? error.name : 'an error';
    warnOnce(
      `queues:${action}`,
      `sqs:${action} failed with ${name}; give queueUrl and deadLetterQueueUrl, or the permission to look them up`,
    );
    return undefined;
  }
}

/** Remembers an answer, but not the lack of one. */
function onceAnswered<Answer>(ask: () => Promise<Answer | undefined>): () => Promise<Answer | undefined> {
  let pending: Promise<Answer | undefined> | undefined;
  return async () => {
    pending ??= ask();
    const answer = await pending;
    if (answer === undefined) pending = undefined;
    return answer;
  };
}
