import type { Backoff, ConsumerOptions } from '../api/options.ts';
import {
  aFunction,
  anything,
  type Check,
  type Checks,
  checked,
  checkOptions,
  deployableChecks,
  flag,
  type Given,
  number,
  oneOf,
  whole,
} from '../core/checks.ts';
import { defaultRetentionSeconds } from '../core/duration.ts';
import { ConfigurationError, warnOnce } from '../core/errors.ts';
import type { Settings } from '../invocation/delivery.ts';
import {
  deployed,
  type Environment,
  engineChecks,
  engineSettings,
  longestRetentionSeconds,
  withEnvironment,
} from '../invocation/engine-settings.ts';

const aQueueUrl: Check = {
  fits: (value) => typeof value === 'string' && URL.canParse(value),
  give: "the queue's URL",
};

export const consumerChecks: Checks = {
  ...engineChecks,
  ...deployableChecks,
  queueUrl: aQueueUrl,
  deadLetterQueueUrl: aQueueUrl,
  retentionSeconds: whole(
    60,
    longestRetentionSeconds,
    ': every queue keeps messages for at least 60 seconds',
  ),
  backoff: anything,
  outage: anything,
  concurrency: whole(1, 1_000),
  fifoPoison: oneOf('continue', 'hold'),
  onDuplicate: aFunction,
  abandoned: oneOf('run', 'park'),
  partialResponses: flag,
};

/** Checks a consumer's options against what is possible and against what the construct put into the environment. */
export function consumerSettings<Body>(
  options: ConsumerOptions<Body>,
  environment: Environment = process.env,
  of = 'idempotentConsumer',
): Settings {
  const given = checkOptions(of, options, consumerChecks);
  refuseForgetting(given, environment);
  if (given.outage !== undefined) checkOutage(given.outage);
  const all = withEnvironment(given, environment, consumerChecks) as Partial<ConsumerOptions>;
  const { claim = 'first', abandoned = 'run' } = all;
  if (abandoned === 'park' && claim === 'with-commit') {
    throw new ConfigurationError(
      "abandoned is 'park' and claim is 'with-commit', which claims nothing before the handler runs; give claim: 'first', or leave abandoned out",
    );
  }
  return {
    ...engineSettings(all, environment, defaultRetentionSeconds),
    options: options as ConsumerOptions,
    queues: {
      queueUrl: all.queueUrl,
      deadLetterQueueUrl: all.deadLetterQueueUrl,
      environment: {
        queueUrl: deployed(environment, 'SQS_ONCE_QUEUE_URL', aQueueUrl),
        deadLetterQueueUrl: deployed(environment, 'SQS_ONCE_DLQ_URL', aQueueUrl),
        maxReceiveCount: deployed(environment, 'SQS_ONCE_MAX_RECEIVE_COUNT', whole(1, 1_000)),
      },
    },
    claim,
    abandoned,
    maxAttempts: all.maxAttempts ?? 5,
    backoff: backoffOf(all.backoff),
    queueDecides: {
      waits: all.maxAttempts === undefined && all.backoff === undefined,
      attempts: all.maxAttempts === undefined,
    },
    concurrency: all.concurrency ?? 50,
    fifoPoison: all.fifoPoison ?? 'continue',
    partialResponses: all.partialResponses ?? isListRead(environment),
  };
}

/** The deployed number was computed from the real queues: below it, SQS can still deliver what is forgotten. */
function refuseForgetting({ retentionSeconds }: Given, environment: Environment): void {
  const least = Number(environment.SQS_ONCE_RETENTION_SECONDS ?? 0);
  if (typeof retentionSeconds === 'number' && retentionSeconds < least) {
    throw new ConfigurationError(
      `retentionSeconds is ${retentionSeconds} in code and ${least} in SQS_ONCE_RETENTION_SECONDS, for which SQS can deliver a message; leave it out of the code, or give at least as much`,
    );
  }
}

const outageChecks = {
  when: { ...aFunction, give: 'a function, such as isTransient' },
  maxSeconds: number(1, 1_209_600, ': SQS keeps no message longer'),
};

function checkOutage(outage: unknown): void {
  const { when } = checkOptions('outage', outage, outageChecks, '{ when: isTransient }', 'outage.');
  checked('outage.when', when, outageChecks.when);
}

export const defaultBackoff = { minSeconds: 30, maxSeconds: 900, factor: 3 };

function backoffOf(given: Backoff | false = {}): Required<Backoff> | false {
  if (given === false) return false;
  const minSeconds = given?.minSeconds ?? defaultBackoff.minSeconds;
  const checks = {
    minSeconds: number(0, 43_200),
    maxSeconds: number(minSeconds, 43_200),
    factor: number(1, 10),
  };
  checkOptions('backoff', given, checks, '{ minSeconds, maxSeconds, factor }, or false', 'backoff.');
  const { maxSeconds = Math.max(minSeconds, defaultBackoff.maxSeconds), factor = defaultBackoff.factor } =
    given;
  return { minSeconds, maxSeconds, factor };
}

/**
 * Without `ReportBatchItemFailures`, AWS's default, Lambda ignores the answer and deletes the failed messages. So
 * where nobody says that it is enabled, it is not. Outside Lambda the caller reads the answer itself.
 */
export function isListRead(environment: Environment): boolean {
  if (environment.AWS_LAMBDA_FUNCTION_NAME === undefined) return true;
  warnOnce(
    'partial-responses',
    'cannot tell whether ReportBatchItemFailures is enabled on the event source mapping, so one failed message makes the whole event fail. Enable it, then set SQS_ONCE_PARTIAL_RESPONSES=true.',
  );
  return false;
}
