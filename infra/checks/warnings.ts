import type { IQueue } from 'aws-cdk-lib/aws-sqs';
import { durationInWords } from '../../lib/core/duration.ts';
import { processWide } from '../../lib/core/process-wide.ts';
import { runAtSynth, warn } from '../at-synth.ts';
import type { IdempotentConsumerProps } from '../consumer-props.ts';
import { mappingSettings, mappingWithoutPartialResponses } from '../mapping.ts';
import { longestQueueRetentionSeconds } from '../redelivery-window.ts';
import {
  functionBehind,
  functionResource,
  functionSettings,
  known,
  knownSeconds,
  longestFunctionTimeoutSeconds,
  queueSettings,
} from './settings.ts';
import { leastMaxReceiveCount, leastVisibilityTimeoutSeconds } from './sums.ts';
import { type ConsumerParts, windowOf } from './wiring.ts';

/** Says at synth what cannot be checked, and what works but will surprise. Each can be acknowledged by its id. */
export function warnOf(parts: ConsumerParts, props: IdempotentConsumerProps): void {
  const { construct } = parts;
  // These depend on the mapping, which the user may add later.
  runAtSynth(construct, () => {
    warn(construct, 'foreignQueue', foreignQueue(parts, props));
    warn(construct, 'foreignFunction', foreignFunction(parts));
  });
  warn(construct, 'sharedQueue', sharedQueue(parts));
  warn(construct, 'foreignDeadLetterQueue', foreignDeadLetterQueue(parts));
  warn(construct, 'oldRuntime', oldRuntime(parts));
  warn(construct, 'largeFifoBatches', largeFifoBatches(parts, props));
  warn(construct, 'effectKeyLifetime', effectKeyLifetime(parts, props));
  warn(construct, 'deadLetterTimeLeft', deadLetterTimeLeft(parts));
}

function foreignQueue(parts: ConsumerParts, props: IdempotentConsumerProps): string | undefined {
  if (queueSettings(parts.queue) !== undefined) return undefined;
  const functionTimeoutSeconds =
    functionSettings(parts.function)?.timeoutSeconds ?? longestFunctionTimeoutSeconds;
  const { batchSize, batchingWindowSeconds = 0 } = mappingSettings(parts);
  const visibility = leastVisibilityTimeoutSeconds({ functionTimeoutSeconds, batchingWindowSeconds });
  const check = `the queue ${parts.queue.node.path} is not part of this app: check that its visibility timeout is at least ${visibility} s`;
  if (parts.deadLetterQueue === undefined) {
    return `${check}. If it has a dead-letter queue, give that as deadLetterQueue, so that the function may park messages there`;
  }
  const maxAttempts = known(props.maxAttempts);
  const least = leastMaxReceiveCount({ fifo: parts.queue.fifo, maxAttempts, batchSize });
  const receives = maxAttempts === undefined ? '' : `, its maxReceiveCount at least ${least}`;
  const told =
    props.maxReceiveCount === undefined
      ? '; and give maxReceiveCount as it is set there, so that the last delivery is parked with its reason'
      : '';
  return `${check}${receives} and its redrive policy names ${parts.deadLetterQueue.node.path}${told}`;
}

/** Which consumer reads a queue, the first where there are several. */
const readers = processWide('queue readers', () => new WeakMap<IQueue, ConsumerParts>());

function sharedQueue(parts: ConsumerParts): string | undefined {
  const first = readers.get(parts.queue);
  if (first === undefined) readers.set(parts.queue, parts);
  if (first === undefined) return undefined;
  return (
    `${first.construct.node.path} reads the queue ${parts.queue.node.path} too, and each message reaches only one of the two: ` +
    'give each consumer a queue of its own, and let an SNS topic fill both (docs/recipes.md)'
  );
}

function foreignDeadLetterQueue(parts: ConsumerParts): string | undefined {
  if (parts.deadLetterQueue === undefined || queueSettings(parts.deadLetterQueue) !== undefined)
    return undefined;
  return (
    `the dead-letter queue ${parts.deadLetterQueue.node.path} is not part of this app: check that it keeps messages ` +
    'for 14 days (1209600 s), at least as long as the source queue'
  );
}

function foreignFunction(parts: ConsumerParts): string | undefined {
  if (functionBehind(parts.function) !== undefined) return undefined;
  const rights =
    parts.function.role === undefined
      ? ', let its role read and delete from the queue, read its attributes, send to the dead-letter queue and write claims'
      : '';
  return (
    `the function ${parts.function.node.path} is not part of this app: set its SQS_ONCE_TABLE, SQS_ONCE_QUEUE_URL, ` +
    (parts.deadLetterQueue ? 'SQS_ONCE_DLQ_URL, SQS_ONCE_MAX_RECEIVE_COUNT, ' : '') +
    `SQS_ONCE_RETENTION_SECONDS and SQS_ONCE_PARTIAL_RESPONSES=${mappingWithoutPartialResponses(parts) === undefined} yourself` +
    rights +
    ", and check that 6 × its timeout + the batching window is at most the queue's visibility timeout"
  );
}

function oldRuntime(parts: ConsumerParts): string | undefined {
  const runtime = functionResource(parts.function)?.runtime ?? '';
  const isOld = Number(/^nodejs(\d+)\./.exec(runtime)?.[1]) < 22;
  if (!isOld) return undefined;
  return `the function's runtime is ${runtime}; give Node.js 22 or newer before its handler uses sqs-once, or every invocation fails`;
}

function largeFifoBatches(parts: ConsumerParts, props: IdempotentConsumerProps): string | undefined {
  const batchSize = known(props.batchSize);
  if (!parts.queue.fifo || batchSize === undefined || batchSize <= 10) return undefined;
  return (
    `batchSize is ${batchSize} on a FIFO queue: Lambda takes more than 10 only with provisionedPollers and maxBatchingWindow, ` +
    'since November 2026, and not in every Region at once; if the deployment is refused, give 10'
  );
}

function effectKeyLifetime(parts: ConsumerParts, props: IdempotentConsumerProps): string | undefined {
  const lifetime = knownSeconds(props.effectKeyLifetime);
  const window = windowOf(parts, props);
  if (lifetime === undefined || lifetime >= window.seconds) return undefined;
  return (
    `the provider remembers effect keys for ${durationInWords(lifetime)}, but SQS can deliver a message again for ` +
    `${durationInWords(window.seconds)}: ${window.explanation}. Pass lifetimeSeconds: ${lifetime} to attempt.effectKey: an attempt later than ` +
    'that parks instead of doing the effect twice; look the state up at the provider before you redrive it'
  );
}

const day = 86_400;

function deadLetterTimeLeft(parts: ConsumerParts): string | undefined {
  const source = queueSettings(parts.queue)?.retentionSeconds;
  const deadLetter = parts.deadLetterQueue && queueSettings(parts.deadLetterQueue)?.retentionSeconds;
  // A FIFO message's clock starts anew in the dead-letter queue: it always has all of its time there.
  if (source === undefined || deadLetter === undefined || parts.queue.fifo) return undefined;
  const left = deadLetter - source;
  if (left < 0 || left >= day) return undefined;
  // A shorter retention of the source queue can shorten retries, so it is the last resort.
  const fix =
    source + day <= longestQueueRetentionSeconds
      ? 'give the dead-letter queue a retentionPeriod of 14 days'
      : 'give the source queue a shorter retentionPeriod';
  return (
    `a message that SQS moves on its last day has only ${durationInWords(left)} left in the dead-letter queue: ` +
    `${durationInWords(deadLetter)} there − ${durationInWords(source)} in the queue, because a standard message's age counts from when it was sent; ` +
    fix
  );
}
