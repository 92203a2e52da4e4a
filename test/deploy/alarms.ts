import assert from 'node:assert/strict';
import {
  CloudWatchClient,
  GetMetricStatisticsCommand,
  SetAlarmStateCommand,
} from '@aws-sdk/client-cloudwatch';
import type { Message } from '@aws-sdk/client-sqs';
import type { Deployment } from './deployment.ts';
import { eventually } from './outside.ts';

/** Sets the alarm off and waits for it at the topic's subscriber. Only AWS judges the policies on the way. */
export async function expectAlarmToArrive(deployment: Deployment): Promise<void> {
  const { Alarm: AlarmName } = deployment.outputs;
  const cloudWatch = new CloudWatchClient();
  try {
    // Only a change of state is published.
    for (const StateValue of ['OK', 'ALARM'] as const) {
      await cloudWatch.send(new SetAlarmStateCommand({ AlarmName, StateValue, StateReason: 'test' }));
    }
  } finally {
    cloudWatch.destroy();
  }
  const isOurs = ({ Body }: Message) => Body?.includes(AlarmName);
  const arrived = (await deployment.take('Pager', (taken) => taken.some(isOurs))).find(isOurs);
  assert.match(arrived?.Body ?? '', /npx sqs-once dlq open /);
}

/** The local AWS stores metric filters and does not run them. */
export async function expectOutageToBeCounted({ outputs }: Deployment): Promise<void> {
  const count = () => sumOfMetric('SqsOnce/Outage', outputs.Queue.split('/').at(-1) ?? '');
  await eventually('outage lines counted', count, (lines) => lines >= 2, 300);
}

/** The sum over the last hour. */
export async function sumOfMetric(
  Namespace: string,
  MetricName: string,
  dimensions?: Record<string, string>,
): Promise<number> {
  const cloudWatch = new CloudWatchClient();
  const command = new GetMetricStatisticsCommand({
    Namespace,
    MetricName,
    Dimensions: dimensions && Object.entries(dimensions).map(([Name, Value]) => ({ Name, Value })),
    StartTime: new Date(Date.now() - 3_600_000),
    EndTime: new Date(),
    Period: 60,
    Statistics: ['Sum'],
  });
  const { Datapoints = [] } = await cloudWatch.send(command).finally(() => cloudWatch.destroy());
  return Datapoints.reduce((total, { Sum = 0 }) => total + Sum, 0);
}
