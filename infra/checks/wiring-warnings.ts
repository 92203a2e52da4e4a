import { isDeepStrictEqual } from 'node:util';
import { durationInWords } from '../../lib/core/duration.ts';
import { warn } from '../at-synth.ts';
import type { IdempotentConsumerProps } from '../consumer-props.ts';
import { existingMapping, mappingWithoutPartialResponses } from '../mapping.ts';
import { known, knownSeconds } from './settings.ts';
import { adviseReceives, leastVisibilityTimeoutSeconds } from './sums.ts';
import type { ConsumerParts, Wiring } from './wiring.ts';

/** Warns of settings that work, at a cost. Most queues that exist have one or two. */
export function warnOfWiring(parts: ConsumerParts, props: IdempotentConsumerProps, wiring: Wiring): void {
  const { construct } = parts;
  warn(construct, 'shortVisibility', shortVisibility(wiring));
  warn(construct, 'longLease', longLease(wiring));
  warn(construct, 'fewReceives', fewReceives(wiring));
  warn(construct, 'noRedrivePolicy', noRedrivePolicy(parts, wiring));
  warn(construct, 'otherDeadLetterQueue', otherDeadLetterQueue(parts, wiring));
  warn(construct, 'deadLetterTimeLeft', shortFifoRetention(wiring));
  warn(construct, 'reservedConcurrency', reservedConcurrency(wiring));
  warn(construct, 'noPartialResponses', noPartialResponses(parts, wiring));
  warn(construct, 'ignoredMappingProps', ignoredMappingProps(parts, props, wiring));
}

function shortVisibility(wiring: Wiring): string | undefined {
  const { functionTimeoutSeconds, batchingWindowSeconds, visibilityTimeoutSeconds } = wiring;
  if (functionTimeoutSeconds === undefined || batchingWindowSeconds === undefined) return undefined;
  const least = leastVisibilityTimeoutSeconds({ functionTimeoutSeconds, batchingWindowSeconds });
  if (visibilityTimeoutSeconds === undefined || visibilityTimeoutSeconds >= least) return undefined;
  return (
    `the visibility timeout is ${visibilityTimeoutSeconds} s; give at least ${least} s: ` +
    `6 × the function's timeout of ${functionTimeoutSeconds} s + ${batchingWindowSeconds} s of batching window. ` +
    'Otherwise a message whose batch starts late can be delivered again while it runs, which uses a receive'
  );
}

function longLease({ leaseSeconds = 0, visibilityTimeoutSeconds = Infinity }: Wiring): string | undefined {
  if (leaseSeconds <= visibilityTimeoutSeconds) return undefined;
  return (
    `leaseSeconds is ${leaseSeconds}; give at most ${visibilityTimeoutSeconds}, the queue's visibility timeout: ` +
    'otherwise a retried message waits for the claim of a crashed worker'
  );
}

function fewReceives({ maxReceiveCount, ...limits }: Wiring): string | undefined {
  const advice = maxReceiveCount === undefined ? undefined : adviseReceives(maxReceiveCount, limits);
  return advice && `maxReceiveCount is ${maxReceiveCount}; give ${advice.count}: ${advice.why}`;
}

function noRedrivePolicy({ deadLetterQueue }: ConsumerParts, { redrive }: Wiring): string | undefined {
  if (redrive !== 'missing') return undefined;
  if (deadLetterQueue !== undefined) {
    return (
      `the queue has no redrive policy, so only the function moves messages to ${deadLetterQueue.node.path}. ` +
      'While the function cannot start, they stay in the queue until they expire'
    );
  }
  return (
    'the queue has no dead-letter queue, so a message that keeps failing stays in the queue until SQS deletes it. ' +
    'A dead-letter queue would keep it, but also end its retries sooner'
  );
}

function otherDeadLetterQueue({ deadLetterQueue }: ConsumerParts, { redrive }: Wiring): string | undefined {
  if (redrive !== 'names-another') return undefined;
  return deadLetterQueue === undefined
    ? "the queue's redrive policy names a queue that the construct cannot see; give it as deadLetterQueue, so that the function may park messages there"
    : "deadLetterQueue is not the queue that the source queue's redrive policy names; give the same one, or failed messages are spread over two queues";
}

function shortFifoRetention(wiring: Wiring): string | undefined {
  const { fifo, retentionSeconds = 0, deadLetterRetentionSeconds = Infinity } = wiring;
  if (!fifo || deadLetterRetentionSeconds >= retentionSeconds) return undefined;
  return (
    `the dead-letter queue keeps messages for ${durationInWords(deadLetterRetentionSeconds)}; give at least ` +
    `${durationInWords(retentionSeconds)}, so that there is as much time to repair a message as there was to process it`
  );
}

function reservedConcurrency(wiring: Wiring): string | undefined {
  const { reservedConcurrentExecutions: reserved, maxConcurrency } = wiring;
  if (reserved === undefined || maxConcurrency !== Infinity) return undefined;
  const fix = reserved < 2 ? 'give both at least 2' : `give maxConcurrency from 2 to ${reserved}`;
  return (
    `reservedConcurrentExecutions is ${reserved} without maxConcurrency; ${fix}: ` +
    'otherwise Lambda receives more messages than the function may start, and those count towards maxReceiveCount'
  );
}

function noPartialResponses(parts: ConsumerParts, { batchSize }: Wiring): string | undefined {
  const mapping = mappingWithoutPartialResponses(parts);
  if (mapping === undefined || batchSize === 1) return undefined;
  return (
    `${mapping.node.path} has no reportBatchItemFailures; set it there. Until then one failed message returns its whole batch. ` +
    'Finished messages do not run again, but they use receives and can reach the dead-letter queue'
  );
}

function ignoredMappingProps(
  parts: ConsumerParts,
  props: IdempotentConsumerProps,
  wiring: Wiring,
): string | undefined {
  const mapping = existingMapping(parts);
  if (mapping === undefined) return undefined;
  const ignored = Object.entries({
    batchSize: [known(props.batchSize), wiring.batchSize],
    maxBatchingWindow: [knownSeconds(props.maxBatchingWindow), wiring.batchingWindowSeconds],
    maxConcurrency: [known(props.maxConcurrency), wiring.maxConcurrency],
    provisionedPollers: [props.provisionedPollers, mapping.provisionedPollerConfig],
  })
    .filter(([, [given, kept]]) => given !== undefined && !isDeepStrictEqual(given, kept))
    .map(([name]) => name);
  if (ignored.length === 0) return undefined;
  return `the function keeps its event source mapping ${mapping.node.path}; set ${ignored.join(', ')} there, not on this construct`;
}
