import { Duration } from 'aws-cdk-lib';
import type { IFunction } from 'aws-cdk-lib/aws-lambda';
import { type IQueue, Queue, QueueEncryption, type QueueProps } from 'aws-cdk-lib/aws-sqs';
import type { Construct } from 'constructs';
import { ConfigurationError } from '../lib/core/errors.ts';
import { functionSettings, known, knownSeconds, longestFunctionTimeoutSeconds } from './checks/settings.ts';
import { leastMaxReceiveCount, leastVisibilityTimeoutSeconds } from './checks/sums.ts';
import type { IdempotentConsumerProps } from './consumer-props.ts';

/** Ten times the attempts a message gets: room for receives that are no attempts. */
const usualMaxReceiveCount = 50;

export interface QueuePair {
  readonly queue: IQueue;
  readonly deadLetterQueue: IQueue | undefined;
}

/** The two queues: yours where given, made where not. */
export function queuePair(scope: Construct, props: IdempotentConsumerProps, fn: IFunction): QueuePair {
  if (props.queue) return { queue: props.queue, deadLetterQueue: deadLetterQueueOf(props.queue, props) };
  const deadLetterQueue = props.deadLetterQueue ?? madeDeadLetterQueue(scope, props);
  return { queue: madeQueue(scope, props, fn, deadLetterQueue), deadLetterQueue };
}

/** None is made for a queue that has none: parking there would end retries that now last until the message expires. */
function deadLetterQueueOf(queue: IQueue, props: IdempotentConsumerProps): IQueue | undefined {
  return props.deadLetterQueue ?? (queue instanceof Queue ? queue.deadLetterQueue?.queue : undefined);
}

/** Makes reading a member an error that names the cause. Its public type cannot become optional without breaking programs. */
export function needsDeadLetterQueue<Owner extends Construct>(
  owner: Owner,
  member: keyof Owner & string,
): void {
  Object.defineProperty(owner, member, {
    enumerable: false,
    get: () => {
      throw new ConfigurationError(
        `[${owner.node.path}] there is no ${member}, because the queue has no dead-letter queue that can be seen; give the prop deadLetterQueue`,
      );
    },
  });
}

function madeDeadLetterQueue(scope: Construct, props: IdempotentConsumerProps): Queue {
  return new Queue(scope, 'DeadLetterQueue', {
    ...sharedProps(props),
    // A standard queue's clock keeps running in the dead-letter queue, so only the longest leaves a person time.
    retentionPeriod: props.deadLetterRetentionPeriod ?? Duration.days(14),
  });
}

function madeQueue(
  scope: Construct,
  props: IdempotentConsumerProps,
  fn: IFunction,
  deadLetterQueue: IQueue,
): Queue {
  return new Queue(scope, 'Queue', {
    ...sharedProps(props),
    visibilityTimeout: props.visibilityTimeout ?? derivedVisibilityTimeout(props, fn),
    retentionPeriod: props.retentionPeriod ?? Duration.days(4),
    deadLetterQueue: {
      queue: deadLetterQueue,
      maxReceiveCount: props.maxReceiveCount ?? derivedMaxReceiveCount(props),
    },
    ...(props.queueName !== undefined && { queueName: props.queueName }),
    ...(props.deliveryDelay && { deliveryDelay: props.deliveryDelay }),
  });
}

function sharedProps(props: IdempotentConsumerProps): QueueProps {
  return {
    enforceSSL: true,
    ...(props.encryptionKey
      ? { encryption: QueueEncryption.KMS, encryptionMasterKey: props.encryptionKey }
      : { encryption: QueueEncryption.SQS_MANAGED }),
    ...(props.fifo === true && { fifo: true }),
  };
}

function derivedVisibilityTimeout(props: IdempotentConsumerProps, fn: IFunction): Duration {
  const functionTimeoutSeconds = functionSettings(fn)?.timeoutSeconds ?? longestFunctionTimeoutSeconds;
  const batchingWindowSeconds = props.maxBatchingWindow ? (knownSeconds(props.maxBatchingWindow) ?? 300) : 0;
  return Duration.seconds(leastVisibilityTimeoutSeconds({ functionTimeoutSeconds, batchingWindowSeconds }));
}

function derivedMaxReceiveCount(props: IdempotentConsumerProps): number {
  const least = leastMaxReceiveCount({
    fifo: props.fifo ?? false,
    maxAttempts: known(props.maxAttempts),
    batchSize: known(props.batchSize),
  });
  return Math.max(usualMaxReceiveCount, least);
}
