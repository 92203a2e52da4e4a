import { Duration } from 'aws-cdk-lib';
import type { Dashboard, Metric, MetricOptions } from 'aws-cdk-lib/aws-cloudwatch';
import type { Grant, IGrantable } from 'aws-cdk-lib/aws-iam';
import type { IFunction } from 'aws-cdk-lib/aws-lambda';
import type { IQueue } from 'aws-cdk-lib/aws-sqs';
import { Construct } from 'constructs';
import { ConfigurationError } from '../lib/core/errors.ts';
import { bundledFunction } from './bundled-function.ts';
import { warnIfLoop } from './checks/follow-up-loop.ts';
import { warnIfUnreachable } from './checks/network.ts';
import { allowLongTimeout } from './checks/outdated-rules.ts';
import { refuseProps } from './checks/refuse-consumer.ts';
import { refuseFunctionSettings } from './checks/refuse-props.ts';
import type { AnyTable } from './checks/refuse-table.ts';
import { refuseWiring } from './checks/refuse-wiring.ts';
import { queueSettings } from './checks/settings.ts';
import { warnOf } from './checks/warnings.ts';
import { type ConsumerParts, wiringOf } from './checks/wiring.ts';
import { warnOfWiring } from './checks/wiring-warnings.ts';
import { ClaimTable, type IClaimTable } from './claim-table.ts';
import { ConsumerAlarms } from './consumer-alarms.ts';
import { ConsumerDashboard } from './consumer-dashboard.ts';
import type { IdempotentConsumerProps } from './consumer-props.ts';
import {
  consumerEnvironment,
  consumerVariables,
  refuseBroughtVariables,
  refuseEnvironment,
  setEnvironment,
} from './environment.ts';
import { ensureMapping } from './mapping.ts';
import { type ConsumerMetric, metricOf } from './metrics.ts';
import { grantCommit, grantRedrive, grantSend } from './permissions.ts';
import { needsDeadLetterQueue, queuePair } from './queue-pair.ts';

/**
 * A consumer that cannot lose a message: source queue, dead-letter queue, claim table, function, their
 * wiring, rights, alarms and a dashboard. It also takes a `queue` and a `function` that exist, with their event source
 * mapping. Synth refuses settings that lose messages or that AWS refuses, and warns of other weak ones.
 *
 * @throws ConfigurationError when the props contradict each other or Lambda's and SQS's limits.
 * @example
 * ```ts
 * const payments = new IdempotentConsumer(this, 'Payments', { entry: 'handlers/capture-payment.ts' });
 * payments.grantSendMessages(checkout);
 * payments.grantCommit(captures);
 * ```
 */
export class IdempotentConsumer extends Construct {
  /** The source queue. */
  readonly queue: IQueue;
  /** @throws ConfigurationError when read, if the `queue` that you gave has no dead-letter queue. */
  readonly deadLetterQueue!: IQueue;
  readonly claimTable: IClaimTable;
  readonly function: IFunction;
  readonly alarms: ConsumerAlarms;
  /** Absent with `dashboard: false`. */
  readonly dashboard: Dashboard | undefined;
  private readonly consumerParts: ConsumerParts & { readonly claimTable: IClaimTable };
  private readonly metricsScope: string | undefined;

  constructor(scope: Construct, id: string, props: IdempotentConsumerProps) {
    super(scope, id);
    const refusals = refuseProps(props);
    if (refusals.length > 0) throw new ConfigurationError(`[${this.node.path}] ${refusals.join('\n')}`);

    this.claimTable =
      props.claimTable ??
      new ClaimTable(this, 'Claims', props.removalPolicy && { removalPolicy: props.removalPolicy });
    this.function = this.functionOf(props);
    const pair = queuePair(this, props, this.function);
    this.queue = pair.queue;
    if (pair.deadLetterQueue) this.deadLetterQueue = pair.deadLetterQueue;
    else needsDeadLetterQueue(this, 'deadLetterQueue');
    this.consumerParts = { construct: this, ...pair, function: this.function, claimTable: this.claimTable };
    this.metricsScope = props.metrics === true ? props.scope : undefined;

    ensureMapping(this.consumerParts, props);
    this.grantWork();
    const environment = consumerEnvironment(this.consumerParts, props);
    setEnvironment(this.function, environment);

    this.alarms = new ConsumerAlarms(this, 'Alarms', { ...this.watched(), ...this.alarmOptions(props) });
    this.dashboard =
      props.dashboard === false
        ? undefined
        : new ConsumerDashboard(this, 'Dashboard', {
            ...this.watched(),
            alarms: this.alarms,
            ...(typeof props.dashboard === 'object' && { dashboard: props.dashboard }),
          }).dashboard;

    warnOf(this.consumerParts, props);
    warnIfUnreachable(this, this.function, 'DynamoDB');
    warnIfUnreachable(this, this.function, 'SQS');
    allowLongTimeout(this.function);
    this.node.addValidation({
      validate: () => {
        // Only now have all aspects run.
        const wiring = wiringOf(this.consumerParts, props);
        warnOfWiring(this.consumerParts, props, wiring);
        return [
          ...refuseFunctionSettings(this.function),
          ...refuseWiring(wiring),
          ...refuseEnvironment(this.function, environment),
          ...refuseBroughtVariables(this.function, consumerVariables),
        ];
      },
    });
  }

  /** Lets somebody send messages to the consumer. */
  grantSendMessages(grantee: IGrantable): Grant {
    if (grantee.grantPrincipal === this.function.grantPrincipal) warnIfLoop(this.consumerParts, this.queue);
    return grantSend(this.queue, grantee);
  }

  /**
   * Lets the handler send follow-ups to another queue (`attempt.followUps`). Synth warns if they can come back to this
   * consumer: Lambda stops such a chain after about 16 invocations.
   */
  grantFollowUps(queue: IQueue): Grant {
    warnIfLoop(this.consumerParts, queue);
    return grantSend(queue, this.function);
  }

  /**
   * Lets a person or a job read, redrive and drop dead letters, and answer for a step (`sqs-once dlq`).
   *
   * @throws ConfigurationError if there is no dead-letter queue.
   */
  grantRedrive(grantee: IGrantable): Grant {
    return grantRedrive(this, grantee);
  }

  /** Lets the handler write to a table of yours in the claim's transaction (`attempt.transaction`). */
  grantCommit(table: AnyTable): Grant {
    return grantCommit(table, this.function);
  }

  /**
   * One of the metrics `emitMetrics()` publishes; by default the sum over five minutes.
   *
   * @throws ConfigurationError without `metrics: true` and `scope`.
   */
  metric(name: ConsumerMetric, options?: MetricOptions): Metric {
    return metricOf({ function: this.function, ...this.measured() }, name, options);
  }

  private functionOf(props: IdempotentConsumerProps): IFunction {
    if (props.function) return props.function;
    return bundledFunction(this, 'Function', props.entry ?? '', props);
  }

  /**
   * The function may park into the dead-letter queue and never send to the source queue: a message put off by
   * sending it anew would lose its receive count, and Lambda's loop detection would drop it.
   */
  private grantWork(): void {
    // A function imported by its name has no role to add rights to; the warning says which it needs.
    if (this.function.role === undefined) return;
    this.queue.grantConsumeMessages(this.function);
    this.claimTable.grantClaims(this.function);
    if (this.consumerParts.deadLetterQueue) grantSend(this.deadLetterQueue, this.function);
  }

  private measured() {
    return this.metricsScope === undefined ? {} : { metricsScope: this.metricsScope };
  }

  private watched() {
    const { queue, deadLetterQueue, claimTable } = this.consumerParts;
    return { queue, deadLetterQueue, claimTable, function: this.function, ...this.measured() };
  }

  private alarmOptions(props: IdempotentConsumerProps) {
    return {
      stalledAfter: props.stalledAfter ?? stalledAfter(this.queue),
      ...(props.alarmTopic && { topic: props.alarmTopic }),
      ...(props.logGroup && { logGroup: props.logGroup }),
      ...(props.outageThreshold !== undefined && { outageThreshold: props.outageThreshold }),
    };
  }
}

/** Longer than a failed message stays away, so that its next try had time to succeed. */
function stalledAfter(queue: IQueue): Duration {
  const visibilitySeconds = queueSettings(queue)?.visibilityTimeoutSeconds ?? 0;
  const minutes = Math.ceil(visibilitySeconds / 60) + 5;
  return Duration.minutes(Math.max(15, minutes));
}
