import { Duration } from 'aws-cdk-lib';
import { type Alarm, type IMetric, MathExpression } from 'aws-cdk-lib/aws-cloudwatch';
import type { IFunction } from 'aws-cdk-lib/aws-lambda';
import type { ILogGroup } from 'aws-cdk-lib/aws-logs';
import type { ITopic } from 'aws-cdk-lib/aws-sns';
import type { IQueue } from 'aws-cdk-lib/aws-sqs';
import { Construct } from 'constructs';
import { ConfigurationError, shown } from '../lib/core/errors.ts';
import { describeConsumerAlarms } from './alarm-descriptions.ts';
import { allowAlarms } from './alarm-topic.ts';
import { alarmAt, measuredAlarm, soon } from './alarms.ts';
import { expectProps, type PropNames } from './checks/refuse-props.ts';
import { known } from './checks/settings.ts';
import type { IClaimTable } from './claim-table.ts';
import { warnOfLogLevel } from './function-logs.ts';
import type { ConsumerMetric } from './metrics.ts';
import { outageMetric } from './outage-metric.ts';
import { needsDeadLetterQueue } from './queue-pair.ts';

export interface ConsumerAlarmsProps {
  readonly queue: IQueue;
  readonly deadLetterQueue: IQueue;
  readonly claimTable: IClaimTable;
  readonly function: IFunction;
  /**
   * The log group that the function writes to. It must exist.
   * @default - the function's own
   */
  readonly logGroup?: ILogGroup;
  /**
   * The scope the handler's consumer uses, where it publishes metrics (`emitMetrics()`).
   * @default - only alarms on what AWS itself measures
   */
  readonly metricsScope?: string;
  /**
   * Who is told.
   * @default - nobody: alarms only show
   */
  readonly topic?: ITopic;
  /**
   * How long a consumer with work may finish nothing. Longer than the visibility timeout, so that a message
   * that failed had time to come back and succeed.
   * @default Duration.minutes(15)
   */
  readonly stalledAfter?: Duration;
  /**
   * How many outage errors in five minutes count towards the alarm `outage`, at least 1. It goes off when three such
   * periods fall within an hour. Raise it for a busy queue, where a few such errors are normal.
   * @default 1
   */
  readonly outageThreshold?: number;
}

type Watched = Omit<ConsumerAlarmsProps, 'deadLetterQueue'>;

const alarmsProps: PropNames<ConsumerAlarmsProps> = {
  queue: true,
  deadLetterQueue: true,
  claimTable: true,
  function: true,
  metricsScope: true,
  topic: true,
  stalledAfter: true,
  logGroup: true,
  outageThreshold: true,
};

/** SQS hands out no more once 120,000 messages of a queue are in flight. */
const nearlyAllInFlight = 100_000;

/**
 * The alarms of one consumer, each with a description that says what to do.
 *
 * @example
 * ```ts
 * new ConsumerAlarms(this, 'Alarms', { queue, deadLetterQueue, claimTable, function: fn, topic: onCall });
 * ```
 */
export class ConsumerAlarms extends Construct {
  /**
   * A message is waiting for a person.
   * @throws ConfigurationError when read, if there is no dead-letter queue.
   */
  readonly deadLetters!: Alarm;
  /** There is work and none of it gets done. */
  readonly stalled: Alarm;
  /** Calls of the function fail as a whole and none of its work gets done. */
  readonly crashing: Alarm;
  /** So many messages are in flight that SQS will soon hand out no more. */
  readonly inFlight: Alarm;
  /** DynamoDB refuses claims. */
  readonly tableThrottled: Alarm;
  /** Messages wait for a service that is down. Absent without `metricsScope` and a log group that can be filtered. */
  readonly outage: Alarm | undefined;
  /** With `metricsScope`: a message was parked. */
  readonly parked: Alarm | undefined;
  /** With `metricsScope`: an attempt lost its claim to another one. */
  readonly fencedOut: Alarm | undefined;
  /** With `metricsScope`: work was done and could not be recorded. */
  readonly outcomeUnrecorded: Alarm | undefined;
  /** With `metricsScope`: a message could not be parked. */
  readonly parkFailed: Alarm | undefined;
  /** All of them. */
  readonly all: readonly Alarm[];

  constructor(
    scope: Construct,
    id: string,
    props: Omit<ConsumerAlarmsProps, 'deadLetterQueue'> & { readonly deadLetterQueue?: IQueue | undefined },
  ) {
    super(scope, id);
    expectProps(this, props, alarmsProps);
    const { queue, deadLetterQueue, claimTable, stalledAfter = Duration.minutes(15) } = props;
    const most = { statistic: 'Maximum', ...soon };
    const atOnce = (alarmId: string, metric: IMetric, description: string, threshold = 1): Alarm =>
      alarmAt(this, alarmId, { metric, threshold, description, topic: props.topic });
    const measured = (name: ConsumerMetric, description: string): Alarm | undefined =>
      measuredAlarm(this, name, props, description);

    if (props.topic) allowAlarms(this, props.topic);
    const advice = describeConsumerAlarms(props);
    const waiting = deadLetterQueue?.metricApproximateNumberOfMessagesVisible(most);
    const deadLetters = waiting && atOnce('DeadLetters', waiting, advice.deadLetters);
    if (deadLetters) this.deadLetters = deadLetters;
    else needsDeadLetterQueue(this, 'deadLetters');
    this.stalled = atOnce('Stalled', stalledMetric(props, stalledAfter), advice.stalled);
    this.crashing = atOnce('Crashing', crashingMetric(props, stalledAfter), advice.crashing);
    const inFlight = queue.metricApproximateNumberOfMessagesNotVisible(most);
    this.inFlight = atOnce('InFlight', inFlight, advice.inFlight, nearlyAllInFlight);
    const throttled = claimTable.metricThrottledWrites(soon);
    this.tableThrottled = atOnce('TableThrottled', throttled, advice.tableThrottled);
    this.outage = outageAlarm(this, props, advice.outage);

    this.parked = measured('Parked', advice.parked);
    this.fencedOut = measured('FencedOut', advice.fencedOut);
    this.outcomeUnrecorded = measured('OutcomeUnrecorded', advice.outcomeUnrecorded);
    this.parkFailed = measured('ParkFailed', advice.parkFailed);
    warnOfLogLevel(this, props);
    this.all = [
      ...[deadLetters, this.stalled, this.crashing, this.inFlight, this.tableThrottled],
      ...[this.parked, this.fencedOut, this.outcomeUnrecorded, this.parkFailed, this.outage],
    ].filter((alarm) => alarm !== undefined);
  }
}

/**
 * One burst of errors heals by itself and wakes nobody. The window is an hour because a waiting message is retried
 * only a few times an hour: with a shorter one, the alarm of a quiet queue would go on and off.
 */
function outageAlarm(scope: Construct, props: Watched, description: string): Alarm | undefined {
  const { outageThreshold: threshold = 1, topic } = props;
  if (known(threshold) !== undefined && !(Number.isInteger(threshold) && threshold >= 1)) {
    throw new ConfigurationError(
      `[${scope.node.path}] outageThreshold is ${shown(threshold)}; give a whole number, at least 1`,
    );
  }
  const metric = outageMetric(scope, props);
  const periods = { datapointsToAlarm: 3, evaluationPeriods: 12 };
  return metric && alarmAt(scope, 'Outage', { metric, threshold, periods, description, topic });
}

/**
 * Work is there and none is finished. Age alone cries at every backoff, so deletions count as progress.
 * A disabled mapping shows here.
 */
function stalledMetric(props: Watched, period: Duration): MathExpression {
  return new MathExpression({
    label: 'stalled',
    expression: `IF(deleted < 1 AND age > ${period.toSeconds()}, 1, 0)`,
    usingMetrics: {
      deleted: props.queue.metricNumberOfMessagesDeleted({ statistic: 'Sum', period }),
      age: props.queue.metricApproximateAgeOfOldestMessage({ statistic: 'Maximum', period }),
    },
    period,
  });
}

/**
 * Calls fail as a whole and nothing is finished. A standard queue leaves out of its age whatever was received
 * three times, so a function that dies while loading soon shows no age, only errors. An expression of its
 * own, because without calls there are no errors, not even zero, and it must not blind the other.
 */
function crashingMetric(props: Watched, period: Duration): MathExpression {
  return new MathExpression({
    label: 'crashing',
    expression: 'IF(deleted < 1 AND errors > 0, 1, 0)',
    usingMetrics: {
      deleted: props.queue.metricNumberOfMessagesDeleted({ statistic: 'Sum', period }),
      errors: props.function.metricErrors({ statistic: 'Sum', period }),
    },
    period,
  });
}
