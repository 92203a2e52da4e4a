import { Aws, Stack } from 'aws-cdk-lib';
import { Alias, CfnEventSourceMapping, type IFunction, Version } from 'aws-cdk-lib/aws-lambda';
import type { IQueue } from 'aws-cdk-lib/aws-sqs';
import type { Construct } from 'constructs';
import { runAtSynth } from './at-synth.ts';
import { allowLargeFifoBatches } from './checks/outdated-rules.ts';
import { functionBehind, functionResource, knownNumber, queueResource } from './checks/settings.ts';
import { defaults } from './checks/sums.ts';
import type { IdempotentConsumerProps } from './consumer-props.ts';
import { isCfn } from './older-cdk.ts';

/** A queue and the function that reads it. */
export interface Reader {
  readonly construct: Construct;
  readonly queue: IQueue;
  readonly function: IFunction;
}

const ourId = 'Messages';

/**
 * Creates the event source mapping, unless the app has one for this queue and function. It is a plain resource, because
 * the CDK's own event source refuses what Lambda has allowed since: more than 2,000 pollers, and FIFO batches above ten.
 */
export function ensureMapping(reader: Reader, props: IdempotentConsumerProps): void {
  const { construct, queue } = reader;
  const { maxBatchingWindow, maxConcurrency, provisionedPollers } = props;
  const mapping = new CfnEventSourceMapping(construct, ourId, {
    functionName: reader.function.functionName,
    eventSourceArn: queue.queueArn,
    functionResponseTypes: ['ReportBatchItemFailures'],
    batchSize: props.batchSize ?? defaults.batchSize,
    ...(maxBatchingWindow && { maximumBatchingWindowInSeconds: maxBatchingWindow.toSeconds() }),
    ...(maxConcurrency !== undefined && { scalingConfig: { maximumConcurrency: maxConcurrency } }),
    ...(provisionedPollers && { provisionedPollerConfig: provisionedPollers }),
  });
  if (queue.fifo && provisionedPollers) allowLargeFifoBatches(mapping);
  // The user's `addEventSource` may come after the construct.
  runAtSynth(construct, () => {
    if (existingMapping(reader) !== undefined) construct.node.tryRemoveChild(ourId);
  });
}

/** The user's own mapping from the queue to the function, or to an alias or a version of it. */
export function existingMapping(reader: Reader): CfnEventSourceMapping | undefined {
  const names = namesOf(reader.function);
  return (
    sqsMappingsOf(reader)
      .filter((mapping) => mapping.node.scope !== reader.construct && readsQueue(mapping, reader.queue))
      // A disabled mapping of another alias is a standby. It neither reads the queue nor conflicts with ours.
      .find(({ enabled, functionName }) => enabled !== false || names.includes(functionName))
  );
}

/** What a mapping is set to; undefined where a token hides it. */
export interface MappingSettings {
  readonly batchSize: number | undefined;
  readonly batchingWindowSeconds: number | undefined;
  /** Infinity where there is no maximum. */
  readonly maxConcurrency: number | undefined;
}

/** The settings of the mapping that will be deployed. */
export function mappingSettings(reader: Reader): MappingSettings {
  const mapping =
    existingMapping(reader) ?? reader.construct.node.children.find(isCfn(CfnEventSourceMapping));
  const within = mapping ?? reader.construct;
  const scaling = Stack.of(within).resolve(mapping?.scalingConfig);
  return {
    batchSize: knownNumber(within, mapping?.batchSize ?? defaults.batchSize),
    batchingWindowSeconds: knownNumber(within, mapping?.maximumBatchingWindowInSeconds ?? 0),
    maxConcurrency:
      scaling?.maximumConcurrency === undefined ? Infinity : knownNumber(within, scaling.maximumConcurrency),
  };
}

/**
 * A mapping that would ignore the function's list of failures, and delete those messages. One is enough to turn partial
 * responses off, whichever queue it reads: the setting holds for the whole function.
 */
export function mappingWithoutPartialResponses(reader: Reader): CfnEventSourceMapping | undefined {
  return sqsMappingsOf(reader).find((mapping) => {
    const types: unknown = Stack.of(mapping).resolve(mapping.functionResponseTypes);
    return !(Array.isArray(types) && types.includes('ReportBatchItemFailures'));
  });
}

/** Names are compared as tokens: once resolved, the resources of two similar stacks look the same. */
function sqsMappingsOf({ construct, function: fn }: Reader): CfnEventSourceMapping[] {
  const app = construct.node.root.node.findAll();
  const behind = functionBehind(fn);
  const aliases = app
    .filter(
      (child): child is IFunction & (Alias | Version) => child instanceof Alias || child instanceof Version,
    )
    .filter((alias) => (behind ? functionBehind(alias) === behind : alias.lambda === fn));
  const names = [fn, behind ?? fn, ...aliases].flatMap(namesOf);
  const fixedName = functionResource(fn)?.functionName;
  const nearbyNames = fixedName === undefined ? names : [...names, fixedName];
  const isOfFunction = (mapping: CfnEventSourceMapping): boolean => {
    const isNamed = (name: string): boolean => `${mapping.functionName}:`.startsWith(`${name}:`);
    // In another stack, which may go to another account, a fixed or imported name can mean another function.
    const isNearby = [Stack.of(fn), Stack.of(construct)].includes(Stack.of(mapping));
    if (!isNearby) return behind !== undefined && names.some(isNamed);
    const mapped = `${nameIn(mapping.functionName)}:`;
    return nearbyNames.some((name) => mapped.startsWith(`${nameIn(name)}:`));
  };
  return app.filter(isCfn(CfnEventSourceMapping)).filter(isOfSqs).filter(isOfFunction);
}

function namesOf(fn: IFunction): string[] {
  const resource = functionBehind(fn) === fn ? functionResource(fn) : undefined;
  return [fn.functionName, fn.functionArn, ...(resource ? [resource.ref, resource.attrArn] : [])];
}

/** The name in a function's ARN, with its alias or version. A token that hides the whole ARN stays as it is. */
function nameIn(nameOrArn: string): string {
  return nameOrArn.replace(/^.*:function:/, '').replace(/:\$LATEST$/, '');
}

/** The ARN is usually a token, but every other source has one of these. */
function isOfSqs(mapping: CfnEventSourceMapping): boolean {
  const { startingPosition, queues, topics, documentDbEventSourceConfig } = mapping;
  return (startingPosition ?? queues ?? topics ?? documentDbEventSourceConfig) === undefined;
}

function readsQueue(mapping: CfnEventSourceMapping, queue: IQueue): boolean {
  const { eventSourceArn = '' } = mapping;
  if (spellsOutQueue(mapping, queue)) return true;
  const resource = queueResource(queue);
  if (resource !== undefined) return [queue.queueArn, resource.attrArn].includes(eventSourceArn);
  // Two imports of one queue have different tokens.
  const resolved = (arn: string): string => JSON.stringify(Stack.of(mapping).resolve(arn));
  return resolved(eventSourceArn) === resolved(queue.queueArn);
}

/** Whether the mapping's ARN was put together from the queue's account and name. */
function spellsOutQueue(mapping: CfnEventSourceMapping, queue: IQueue): boolean {
  const [, , , , account, name] = mapping.eventSourceArn?.split(':') ?? [];
  const resource = queueResource(queue);
  const names = [queue.queueName, resource?.queueName, resource?.attrQueueName];
  const owner = account === Aws.ACCOUNT_ID ? Stack.of(mapping).account : account;
  return name !== undefined && names.includes(name) && owner === queue.env.account;
}
