import { hasMethods, unknownName } from '../../lib/core/checks.ts';
import { shown } from '../../lib/core/errors.ts';
import type { IdempotentConsumerProps } from '../consumer-props.ts';
import { functionProps, type KnownProps, refuseCommon, refuseShapes } from './refuse-props.ts';
import { refuseReceives } from './refuse-wiring.ts';
import { known, knownSeconds, queueSettings } from './settings.ts';
import { leastMaxReceiveCount, mostReceives } from './sums.ts';

/** Why these props cannot work, before anything is made from them: each the value got and the value allowed. */
export function refuseProps(props: IdempotentConsumerProps): string[] {
  const shapes = refuseShapes(props, consumerProps);
  if (shapes.length > 0) return shapes;
  return [
    ...refuseCommon(props),
    ...refuseQueue(props),
    ...refuseQueueName(props),
    ...refuseReceives(known(props.maxReceiveCount)),
    ...refuseBatches(props),
    ...refuseConcurrency(props),
    ...refuseAttempts(props),
    ...refuseDashboard(props),
  ];
}

const consumerProps: KnownProps<IdempotentConsumerProps> = {
  ...functionProps,
  queue: 'other',
  deadLetterQueue: 'other',
  fifo: 'other',
  queueName: 'other',
  visibilityTimeout: 'duration',
  retentionPeriod: 'duration',
  deliveryDelay: 'duration',
  maxReceiveCount: 'other',
  encryptionKey: 'other',
  deadLetterRetentionPeriod: 'duration',
  batchSize: 'other',
  maxBatchingWindow: 'duration',
  maxConcurrency: 'other',
  provisionedPollers: 'other',
  maxAttempts: 'other',
  claim: 'other',
  batchedClaims: 'other',
  redrives: 'other',
  effectKeyLifetime: 'duration',
  stalledAfter: 'duration',
  outageThreshold: 'other',
  dashboard: 'other',
};

/** Props that say how to make what is given ready-made would be lost in silence. */
const queueProps = [
  'fifo',
  'queueName',
  'visibilityTimeout',
  'retentionPeriod',
  'deliveryDelay',
  'encryptionKey',
  'deadLetterRetentionPeriod',
] as const;

function refuseQueue(props: IdempotentConsumerProps): string[] {
  const { queue } = props;
  if (queue === undefined) return [];
  const seen = queueSettings(queue) !== undefined;
  return [...queueProps, ...(seen ? (['maxReceiveCount'] as const) : [])]
    .filter((name) => props[name] !== undefined)
    .map((name) => `${name} is given beside queue; set it where that queue is made`);
}

/** By such a name the CDK makes the source queue FIFO, and the dead-letter queue and our sums would not know. */
function refuseQueueName(props: IdempotentConsumerProps): string[] {
  const queueName = known(props.queueName);
  if (props.queue || props.fifo === true || queueName?.endsWith('.fifo') !== true) return [];
  return [`queueName is ${JSON.stringify(queueName)} without fifo; give fifo: true, or a name without .fifo`];
}

function refuseBatches(props: IdempotentConsumerProps): string[] {
  const refusals: string[] = [];
  const fifo = props.queue?.fifo ?? props.fifo ?? false;
  const batchSize = known(props.batchSize);
  const windowSeconds = knownSeconds(props.maxBatchingWindow);
  if (fifo && props.maxBatchingWindow !== undefined && props.provisionedPollers === undefined) {
    refusals.push(
      'maxBatchingWindow is given and the queue is FIFO; give provisionedPollers too, or leave the window out: Lambda gathers batches of a FIFO queue only with provisioned pollers',
    );
  }
  if (windowSeconds !== undefined && windowSeconds > 300) {
    refusals.push(
      `maxBatchingWindow is ${windowSeconds} s; give at most 300 s, the longest Lambda gathers a batch`,
    );
  }
  if (batchSize === undefined) return refusals;
  if (!Number.isInteger(batchSize) || batchSize < 1 || batchSize > 10_000) {
    refusals.push(`batchSize is ${batchSize}; give a whole number from 1 to 10000`);
  } else if (batchSize > 10 && (props.maxBatchingWindow === undefined || windowSeconds === 0)) {
    refusals.push(
      `batchSize is ${batchSize} without maxBatchingWindow; give a window of at least 1 s, or at most 10 messages`,
    );
  }
  return refusals;
}

function refuseConcurrency(props: IdempotentConsumerProps): string[] {
  const maxConcurrency = known(props.maxConcurrency);
  const refusals: string[] = [];
  if (
    maxConcurrency !== undefined &&
    (!Number.isInteger(maxConcurrency) || maxConcurrency < 2 || maxConcurrency > 1_000)
  ) {
    const advice =
      maxConcurrency === 1 ? '; for one message at a time use a FIFO queue with a single group' : '';
    refusals.push(
      `maxConcurrency is ${maxConcurrency}; give a whole number from 2 to 1000, as Lambda asks${advice}`,
    );
  }
  const { provisionedPollers = {} } = props;
  const { minimumPollers, maximumPollers } = provisionedPollers;
  const misspelt = unknownName('provisionedPollers', provisionedPollers, [
    'minimumPollers',
    'maximumPollers',
  ]);
  if (misspelt !== undefined) refusals.push(misspelt);
  for (const [name, pollers, most] of [
    ['minimumPollers', known(minimumPollers), 200],
    ['maximumPollers', known(maximumPollers), 10_000],
  ] as const) {
    if (pollers !== undefined && !(Number.isInteger(pollers) && pollers >= 2 && pollers <= most)) {
      refusals.push(`provisionedPollers.${name} is ${pollers}; give a whole number from 2 to ${most}`);
    }
  }
  if (props.provisionedPollers && props.maxConcurrency !== undefined) {
    refusals.push('maxConcurrency and provisionedPollers are both given; give one: Lambda refuses the pair');
  }
  return refusals;
}

function refuseDashboard({ dashboard }: IdempotentConsumerProps): string[] {
  if (['undefined', 'boolean'].includes(typeof dashboard) || hasMethods(dashboard, 'addWidgets')) return [];
  return [`dashboard is ${shown(dashboard)}; give true, false, or a Dashboard of yours`];
}

function refuseAttempts(props: IdempotentConsumerProps): string[] {
  const refusals: string[] = [];
  const maxAttempts = known(props.maxAttempts);
  const redrives = known(props.redrives);
  const least = leastMaxReceiveCount({
    fifo: props.fifo ?? false,
    maxAttempts,
    batchSize: known(props.batchSize),
  });
  if (least > mostReceives && props.queue === undefined && props.maxReceiveCount === undefined) {
    refusals.push(
      `maxAttempts is ${maxAttempts}, which needs a maxReceiveCount of ${least}; give fewer: SQS counts to ${mostReceives}`,
    );
  }
  if (redrives !== undefined && (!Number.isInteger(redrives) || redrives < 0)) {
    refusals.push(`redrives is ${redrives}; give a whole number, at least 0`);
  }
  return refusals;
}
