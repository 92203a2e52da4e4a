import type { StackConsumer } from './consumer.ts';
import { indexesOf, queueSettings } from './seed.ts';
import {
  aliasTypes,
  membersOf,
  queueType,
  type Resource,
  redriveOf,
  resourcesOf,
  type Template,
  tableTypes,
  textOf,
} from './template.ts';

/** Properties that change what a handler sees on AWS, and have no effect locally. */
const unsupported = [
  'StreamSpecification',
  'FilterCriteria',
  'ScalingConfig',
  'ProvisionedPollerConfig',
  'ReservedConcurrentExecutions',
  'Layers',
];

/** Properties that are used locally, if their value is known. */
const settings = [
  ...queueSettings,
  'QueueName',
  'TableName',
  'maxReceiveCount',
  'Timeout',
  'BatchSize',
  'MaximumBatchingWindowInSeconds',
  'FunctionResponseTypes',
];

/** What the template has and the local run has not, as lines for the user. */
export function leftOutOf(template: Template, { fn, mapping }: StackConsumer): readonly string[] {
  const used = [fn, mapping, ...resourcesOf(template, queueType, ...tableTypes)];
  const followed = resourcesOf(template, ...aliasTypes, 'AWS::CDK::Metadata');
  const others = [...template.resources.values()].filter(
    (each) => !used.includes(each) && !followed.includes(each),
  );
  return [
    ...used.flatMap((resource) =>
      leftOutProperties(template, resource).map((line) => `${resource.id}.${line}`),
    ),
    ...[...Map.groupBy(others, ({ type }) => type)].map(
      ([type, resources]) => `${type}: ${idsOf(resources)}`,
    ),
  ];
}

function leftOutProperties(template: Template, resource: Resource): readonly string[] {
  const { properties } = resource;
  return Object.entries({ ...properties, ...membersOf(properties.RedrivePolicy) }).flatMap(
    ([name, value]) => {
      if (unsupported.includes(name)) return `${name}: not supported locally`;
      if (name.endsWith('SecondaryIndexes') && indexesOf(value).length < [value].flat().length)
        return `${name}: an index with a value that exists only on AWS is not created`;
      if (name === 'RedrivePolicy' && !redriveOf(template, resource).target)
        return `${name}: its queue is not in this template`;
      const isUnknown = settings.includes(name) && [value].flat().map(textOf).includes(undefined);
      return isUnknown ? `${name}: its value exists only on AWS, so the default is used` : [];
    },
  );
}

/** A stack has dozens of alarms and policies. */
const mostIds = 3;

function idsOf(resources: readonly Resource[]): string {
  const ids = resources
    .slice(0, mostIds)
    .map(({ id }) => id)
    .join(', ');
  return resources.length > mostIds ? `${ids} and ${resources.length - mostIds} more` : ids;
}
