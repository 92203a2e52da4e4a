import { Stack } from 'aws-cdk-lib';
import type { IQueue } from 'aws-cdk-lib/aws-sqs';
import type { IdempotentConsumerProps } from '../consumer-props.ts';
import { type MappingSettings, mappingSettings, type Reader } from '../mapping.ts';
import {
  fullDays,
  longestQueueRetentionSeconds,
  type RedeliveryWindow,
  redeliveryWindow,
  withoutDeadLetterQueue,
} from '../redelivery-window.ts';
import { functionSettings, known, knownSeconds, type QueueSettings, queueSettings } from './settings.ts';

/** A consumer's parts, for whoever reads their settings. */
export interface ConsumerParts extends Reader {
  /** Undefined where a queue of the user's has none, or none that can be seen. */
  readonly deadLetterQueue: IQueue | undefined;
}

/** The consumer's numbers as they stand now. Asked at synth, they are the ones CloudFormation gets. */
export function wiringOf(parts: ConsumerParts, props: IdempotentConsumerProps): Wiring {
  const fn = functionSettings(parts.function);
  const source = queueSettings(parts.queue);
  const deadLetter = parts.deadLetterQueue && queueSettings(parts.deadLetterQueue);
  return {
    fifo: parts.queue.fifo,
    deadLetterFifo: parts.deadLetterQueue?.fifo,
    functionTimeoutSeconds: fn?.timeoutSeconds,
    visibilityTimeoutSeconds: source?.visibilityTimeoutSeconds,
    ...mappingSettings(parts),
    redrive: redriveOf(parts, source),
    maxReceiveCount: source ? source.redrive?.maxReceiveCount : known(props.maxReceiveCount),
    maxAttempts: known(props.maxAttempts),
    retentionSeconds: source?.retentionSeconds,
    deadLetterRetentionSeconds: deadLetter?.retentionSeconds,
    claimRetentionSeconds: knownSeconds(props.retention),
    window: windowOf(parts, props),
    leaseSeconds: known(props.leaseSeconds),
    reservedConcurrentExecutions: fn?.reservedConcurrentExecutions,
  };
}

/** How long SQS can deliver a message again; what cannot be seen is taken as the longest SQS allows. */
export function windowOf(parts: ConsumerParts, props: IdempotentConsumerProps): RedeliveryWindow {
  const source = queueSettings(parts.queue);
  const deadLetter = parts.deadLetterQueue && queueSettings(parts.deadLetterQueue);
  const hasNone = parts.deadLetterQueue === undefined && redriveOf(parts, source) === 'missing';
  return redeliveryWindow({
    retentionSeconds: source?.retentionSeconds ?? longestQueueRetentionSeconds,
    deadLetterRetentionSeconds: deadLetter?.retentionSeconds ?? longestQueueRetentionSeconds,
    fifo: parts.queue.fifo,
    redrives: known(props.redrives) ?? 1,
    ...(hasNone && withoutDeadLetterQueue),
    ...(source?.delaySeconds !== undefined && { delaySeconds: source.delaySeconds }),
    ...(source?.visibilityTimeoutSeconds !== undefined && {
      visibilityTimeoutSeconds: source.visibilityTimeoutSeconds,
    }),
  });
}

/** How long this consumer's claims are kept; what is asked for may be a token. */
export function claimRetentionSeconds(parts: ConsumerParts, props: IdempotentConsumerProps): number {
  return props.retention?.toSeconds() ?? fullDays(windowOf(parts, props).seconds);
}

function redriveOf(parts: ConsumerParts, source: QueueSettings | undefined): Wiring['redrive'] {
  const arnOf = ({ queueArn }: IQueue) => JSON.stringify(Stack.of(parts.queue).resolve(queueArn));
  const expected = parts.deadLetterQueue && arnOf(parts.deadLetterQueue);
  if (expected === arnOf(parts.queue)) return 'names-itself';
  if (source === undefined) return 'unknown';
  if (source.redrive === undefined) return 'missing';
  return source.redrive.target === expected ? 'names-it' : 'names-another';
}

/** A consumer's numbers as CloudFormation will get them; undefined where a token or another app hides one. */
export interface Wiring extends MappingSettings {
  readonly fifo: boolean;
  readonly deadLetterFifo: boolean | undefined;
  readonly functionTimeoutSeconds: number | undefined;
  readonly visibilityTimeoutSeconds: number | undefined;
  /** Whether the source queue's redrive policy names the dead-letter queue. */
  readonly redrive: 'names-it' | 'names-itself' | 'names-another' | 'missing' | 'unknown';
  readonly maxReceiveCount: number | undefined;
  readonly maxAttempts: number | undefined;
  readonly retentionSeconds: number | undefined;
  readonly deadLetterRetentionSeconds: number | undefined;
  readonly claimRetentionSeconds: number | undefined;
  readonly window: RedeliveryWindow;
  readonly leaseSeconds: number | undefined;
  readonly reservedConcurrentExecutions: number | undefined;
}
