import { adviseReceives, leastVisibilityTimeoutSeconds } from '../../infra/checks/sums.ts';
import { longestQueueRetentionSeconds } from '../../infra/redelivery-window.ts';
import { durationInWords } from '../../lib/core/duration.ts';
import { isToldOf } from './check-variables.ts';
import { type Facts, type QueueFacts, seen, variablesOf } from './facts.ts';
import { error, type Finding, warning } from './finding.ts';
import { givenAttempts, retrySeconds } from './outage.ts';

/** The queue against its function, and the dead-letter queue against the queue. */
export function checkQueues(facts: Facts): Finding[] {
  if (facts.queue.status === 'missing') {
    return [
      error('queue-missing', {
        what: 'the queue does not exist',
        why: 'nothing can arrive',
        fix: 'check its name, the Region and the account',
      }),
    ];
  }
  const queue = seen(facts.queue);
  if (queue === undefined) return [];
  return [
    ...checkVisibility(queue, facts),
    ...checkReceives(queue, facts),
    ...checkDeadLetterQueue(queue, facts),
  ];
}

function checkVisibility(queue: QueueFacts, facts: Facts): Finding[] {
  const fn = seen(facts.function);
  const lease = Number(variablesOf(facts.function)?.SQS_ONCE_LEASE_SECONDS ?? 0);
  const findings: Finding[] = [];
  if (fn !== undefined) {
    const batchingWindowSeconds = seen(facts.mapping)?.batchingWindowSeconds ?? 0;
    const least = leastVisibilityTimeoutSeconds({
      functionTimeoutSeconds: fn.timeoutSeconds,
      batchingWindowSeconds,
    });
    if (queue.visibilityTimeoutSeconds < least) {
      // Lambda refuses to create or update such a mapping, but the queue can be changed afterwards.
      const report = queue.visibilityTimeoutSeconds < fn.timeoutSeconds ? error : warning;
      findings.push(
        report('visibility-too-short', {
          what: `the queue hides a message for ${queue.visibilityTimeoutSeconds} s`,
          why: `6 × the function's timeout of ${fn.timeoutSeconds} s + ${batchingWindowSeconds} s of window is ${least} s; with less, a message can be delivered again while it runs, which uses a receive`,
          fix: `set VisibilityTimeout to at least ${least}`,
        }),
      );
    }
  }
  if (lease > queue.visibilityTimeoutSeconds) {
    findings.push(
      warning('lease-outlives-visibility', {
        what: `SQS_ONCE_LEASE_SECONDS is ${lease}, the visibility timeout ${queue.visibilityTimeoutSeconds} s`,
        why: 'a message that comes back would wait for the claim of a worker that died',
        fix: `give at most ${queue.visibilityTimeoutSeconds}`,
      }),
    );
  }
  return findings;
}

function checkReceives(queue: QueueFacts, facts: Facts): Finding[] {
  if (queue.redrive === undefined) {
    return [
      warning('redrive-missing', {
        what: 'the queue has no redrive policy',
        why: `SQS deletes a message that is still failing after ${durationInWords(queue.retentionSeconds)}; a dead-letter queue would keep it, but also end its retries sooner`,
        fix: "set an alarm on failures in the function's log, so that somebody acts in that time",
      }),
    ];
  }
  const { maxReceiveCount } = queue.redrive;
  return [
    ...checkFewReceives(queue, maxReceiveCount, facts),
    ...checkToldReceives(queue, maxReceiveCount, facts),
  ];
}

function checkFewReceives({ fifo }: QueueFacts, maxReceiveCount: number, facts: Facts): Finding[] {
  const maxAttempts = givenAttempts(variablesOf(facts.function) ?? {});
  const advice = adviseReceives(maxReceiveCount, {
    fifo,
    maxAttempts,
    batchSize: seen(facts.mapping)?.batchSize,
  });
  if (advice === undefined) return [];
  const isGuess = seen(facts.function)?.environment.status === 'unseen';
  const note = isGuess ? ', and SQS_ONCE_MAX_ATTEMPTS could not be read' : '';
  return [
    warning('receives-too-few', {
      what: `the queue's maxReceiveCount is ${maxReceiveCount}${note}`,
      why: `SQS can move messages that were never tried: ${advice.why}`,
      fix: `set maxReceiveCount to ${advice.count}`,
    }),
  ];
}

function checkToldReceives(queue: QueueFacts, maxReceiveCount: number, facts: Facts): Finding[] {
  const { SQS_ONCE_MAX_RECEIVE_COUNT: told, ...others } = variablesOf(facts.function) ?? {};
  if (told === undefined || !isToldOf(others, queue) || Number(told) === maxReceiveCount) return [];
  const wouldShortenRetries = retrySeconds(facts, others) < retrySeconds(facts);
  return [
    error('receives-disagree', {
      what: `SQS_ONCE_MAX_RECEIVE_COUNT is ${told}, the queue's maxReceiveCount ${maxReceiveCount}`,
      why: 'the last delivery is not recognised, so a failing message is dead-lettered too early or without its reason',
      fix: wouldShortenRetries
        ? `set maxReceiveCount to ${told}`
        : `set SQS_ONCE_MAX_RECEIVE_COUNT to ${maxReceiveCount}`,
    }),
  ];
}

function checkDeadLetterQueue(queue: QueueFacts, facts: Facts): Finding[] {
  if (queue.redrive === undefined) return [];
  if (facts.deadLetterQueue.status === 'missing') {
    return [
      error('dead-letter-queue-missing', {
        what: `the redrive policy names ${queue.redrive.targetArn}, which does not exist`,
        why: 'messages that cannot succeed are parked nowhere and come back until they expire',
        fix: 'create it, or name another in the redrive policy',
      }),
    ];
  }
  const dead = seen(facts.deadLetterQueue);
  if (dead === undefined) return [];
  return [
    ...checkDeadLetterUrl(queue, dead, facts),
    ...checkTypes(queue, dead),
    ...checkTime(queue, dead),
    ...checkWaiting(dead),
  ];
}

function checkDeadLetterUrl(queue: QueueFacts, dead: QueueFacts, facts: Facts): Finding[] {
  const environment = variablesOf(facts.function) ?? {};
  const url = environment.SQS_ONCE_DLQ_URL;
  if (url === undefined || !isToldOf(environment, queue) || url.split('/').at(-1) === dead.name) return [];
  return [
    warning('dead-letter-queues-disagree', {
      what: `SQS_ONCE_DLQ_URL names ${url.split('/').at(-1)}, the redrive policy ${dead.name}`,
      why: 'failed messages are spread over two queues, and the alarm may watch only one',
      fix: 'name the same queue in both',
    }),
  ];
}

function checkTypes(queue: QueueFacts, dead: QueueFacts): Finding[] {
  if (queue.fifo === dead.fifo) return [];
  const typeOf = ({ fifo }: QueueFacts) => (fifo ? 'FIFO' : 'standard');
  return [
    error('queue-types-differ', {
      what: `the queue is ${typeOf(queue)}, its dead-letter queue ${typeOf(dead)}`,
      why: 'SQS moves messages between queues of one type only',
      fix: `make both ${typeOf(queue)}`,
    }),
  ];
}

function checkTime(queue: QueueFacts, dead: QueueFacts): Finding[] {
  const kept = durationInWords(dead.retentionSeconds);
  if (!queue.fifo && dead.retentionSeconds < queue.retentionSeconds) {
    return [
      error('dead-letter-retention-too-short', {
        what: `the dead-letter queue keeps messages for ${kept}, the queue for ${durationInWords(queue.retentionSeconds)}`,
        why: 'a standard message keeps its clock, so one that was moved late is deleted as it arrives',
        fix: 'set its MessageRetentionPeriod to 1209600, 14 days',
      }),
    ];
  }
  if (dead.retentionSeconds >= longestQueueRetentionSeconds) return [];
  return [
    warning('dead-letter-retention-short', {
      what: `the dead-letter queue keeps messages for ${kept}`,
      why: 'that is how long a person has, less what the message spent in the queue',
      fix: 'set its MessageRetentionPeriod to 1209600, 14 days',
    }),
  ];
}

function checkWaiting({ waiting, name }: QueueFacts): Finding[] {
  if (waiting === 0) return [];
  return [
    warning('dead-letters-waiting', {
      what: `messages wait in ${name}: about ${waiting}`,
      why: 'they expire there, and nothing tries them again by itself',
      fix: `npx sqs-once dlq list ${name}`,
    }),
  ];
}
