import { defaults } from '../../infra/checks/sums.ts';
import { defaultBackoff } from '../../lib/consumer/settings.ts';
import {
  type QueuePolicy,
  retriesLeft,
  retryWaitMillis,
  setsOwnPolicy,
} from '../../lib/core/queue-policy.ts';
import { defaultOutageSeconds, survivedOutageMillis } from '../../lib/settle/outage.ts';
import { backoffMillis } from '../../lib/settle/visibility.ts';
import { isToldOf } from './check-variables.ts';
import { type Facts, type QueueFacts, seen, type Variables, variablesOf } from './facts.ts';

/** The longest outage after which no message is parked. Options in the handler's code are taken at their defaults. */
export interface SurvivedOutage {
  readonly withOptionSeconds: number;
  /** How long the retries of a failing message last, at least. */
  readonly withoutOptionSeconds: number;
}

export function survivedOutage(facts: Facts): SurvivedOutage | undefined {
  const queue = seen(facts.queue);
  if (queue === undefined) return undefined;
  const { fifo, retentionSeconds, redrive } = queue;
  const variables = variablesOf(facts.function) ?? {};
  const claimSeconds = Number(variables.SQS_ONCE_RETENTION_SECONDS) || retentionSeconds;
  const hasFewReceives = redrive !== undefined && setsOwnPolicy(redrive.maxReceiveCount);
  const queueSeconds =
    hasFewReceives && givenAttempts(variables) === undefined ? queue.visibilityTimeoutSeconds : 0;
  const millis = survivedOutageMillis({
    maxMillis: defaultOutageSeconds * 1_000,
    minWaitMillis: Math.max(defaultBackoff.minSeconds, queueSeconds) * 1_000,
    factor: defaultBackoff.factor,
    retentionMillis: Math.min(retentionSeconds, claimSeconds) * 1_000,
    maxAttempts: givenAttempts(variables) ?? defaults.maxAttempts,
    maxReceiveCount: redrive?.maxReceiveCount,
    fifo,
  });
  return { withOptionSeconds: Math.floor(millis / 1_000), withoutOptionSeconds: retrySeconds(facts) };
}

export function givenAttempts(variables: Variables): number | undefined {
  return Number(variables.SQS_ONCE_MAX_ATTEMPTS) || undefined;
}

/** The least time from the first try of a failing message to its last, or to its expiry. */
export function retrySeconds(facts: Facts, variables: Variables = variablesOf(facts.function) ?? {}): number {
  const queue = seen(facts.queue);
  if (queue === undefined) return 0;
  const policy = policyOf(queue, variables);
  const maxAttempts = givenAttempts(variables);
  const refused = seen(facts.rights)?.filter(({ allowed }) => !allowed) ?? [];
  const hasUrl = !refused.some(
    ({ action, resource }) => action === 'sqs:GetQueueUrl' && resource === queue.arn,
  );
  const queueDecides = hasUrl && maxAttempts === undefined && setsOwnPolicy(policy.maxReceiveCount);
  const attempts = (queueDecides ? retriesLeft(policy, 0) : maxAttempts) ?? defaults.maxAttempts;
  const tries = Math.min(attempts, policy.maxReceiveCount, queue.redrive?.maxReceiveCount ?? Infinity);
  if (tries === Infinity) return queue.retentionSeconds;

  const maySetWaits = hasUrl && !refused.some(({ action }) => action === 'sqs:ChangeMessageVisibility');
  let ageMillis = 0;
  for (let receives = 1; receives < tries; receives += 1) {
    const ourMillis = backoffMillis(defaultBackoff, receives, 0);
    const waitMillis = queueDecides ? retryWaitMillis(policy, { receives, ageMillis }, ourMillis) : ourMillis;
    ageMillis +=
      maySetWaits && waitMillis !== undefined ? waitMillis : queue.visibilityTimeoutSeconds * 1_000;
  }
  return Math.min(queue.retentionSeconds, Math.floor(ageMillis / 1_000));
}

/** The policy as the function sees it: its variables come first, where they name this queue. */
function policyOf(queue: QueueFacts, variables: Variables): QueuePolicy {
  const told = variables.SQS_ONCE_QUEUE_URL !== undefined && isToldOf(variables, queue) ? variables : {};
  return {
    maxReceiveCount: Number(told.SQS_ONCE_MAX_RECEIVE_COUNT) || queue.redrive?.maxReceiveCount || Infinity,
    hasDeadLetterQueue: queue.redrive !== undefined || told.SQS_ONCE_DLQ_URL !== undefined,
    visibilitySeconds: queue.visibilityTimeoutSeconds,
    retentionSeconds: queue.retentionSeconds,
  };
}
