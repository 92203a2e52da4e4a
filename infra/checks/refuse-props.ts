import { type Duration, Token } from 'aws-cdk-lib';
import type { IFunction } from 'aws-cdk-lib/aws-lambda';
import { Construct } from 'constructs';
import { deployableChecks, hasMethods, refusalOf, unknownName } from '../../lib/core/checks.ts';
import { ConfigurationError, shown } from '../../lib/core/errors.ts';
import type { BundledFunctionProps } from '../bundled-function.ts';
import { functionSettings, knownSeconds } from './settings.ts';

/** Every prop of a construct by name, and which of them are durations. */
export type KnownProps<Props> = Readonly<Record<keyof Props & string, 'duration' | 'other'>>;

/** What every construct that makes a function takes. */
export const functionProps = {
  entry: 'other',
  function: 'other',
  handler: 'other',
  runtime: 'other',
  timeout: 'duration',
  memorySize: 'other',
  environment: 'other',
  reservedConcurrentExecutions: 'other',
  logRetention: 'other',
  removalPolicy: 'other',
  bundling: 'other',
  logGroup: 'other',
  vpc: 'other',
  vpcSubnets: 'other',
  securityGroups: 'other',
  functionProps: 'other',
  claimTable: 'other',
  leaseSeconds: 'other',
  retention: 'duration',
  metrics: 'other',
  scope: 'other',
  alarmTopic: 'other',
} as const;

/**
 * Why these are no props at all. A program without types hands in whatever it likes, and each of these would end in
 * a TypeError from somewhere inside, which names neither the prop nor what would do.
 */
export function refuseShapes<Props extends { readonly claimTable?: unknown }>(
  props: Props,
  known: KnownProps<Props>,
): string[] {
  if (typeof props !== 'object' || props === null) {
    return [
      `the props are ${shown(props)}; give an object with entry, the file with the handler, or function`,
    ];
  }
  const unknown = unknownName('the construct', props, Object.keys(known));
  if (unknown !== undefined) return [unknown];
  return [
    ...Object.entries<string>(known).flatMap(([name, kind]) => {
      const value: unknown = Reflect.get(props, name);
      if (kind !== 'duration' || value === undefined || hasMethods(value, 'toSeconds')) return [];
      return [
        `${name} is ${shown(value)}; give a Duration, such as Duration.seconds(180), imported from aws-cdk-lib`,
      ];
    }),
    ...refuseBareTable(props.claimTable),
  ];
}

function refuseBareTable(claimTable: unknown): string[] {
  if (claimTable === undefined || hasMethods(claimTable, 'grantClaims')) return [];
  const got = claimTable instanceof Construct ? claimTable.node.path : shown(claimTable);
  return [
    `claimTable is ${got}, which is no claim table; give a ClaimTable, or ClaimTable.fromTable(this, 'Claims', table) for a table of your own`,
  ];
}

/** Every prop by its name: the type-checker sees to it that none is forgotten. */
export type PropNames<Props> = Readonly<Record<keyof Props, true>>;

/**
 * Refuses a misspelt prop, which a program without types would see ignored.
 * @throws ConfigurationError
 */
export function expectProps<Props extends object>(
  of: Construct,
  props: Props,
  names: PropNames<Props>,
): void {
  const unknown = unknownName('the construct', props, Object.keys(names));
  if (unknown !== undefined) throw new ConfigurationError(`[${of.node.path}] ${unknown}`);
}

/** What a consumer and a receiver both take. */
export interface CommonProps extends BundledFunctionProps {
  readonly entry?: string;
  readonly function?: IFunction;
  readonly claimTable?: unknown;
  readonly leaseSeconds?: number;
  readonly retention?: Duration;
  readonly metrics?: boolean;
  readonly scope?: string;
}

/** Why the props that every construct takes cannot work: each the value got and the value allowed. */
export function refuseCommon(props: CommonProps): string[] {
  return [
    ...refuseFunction(props),
    ...refuseFunctionProps(props),
    ...refuseNetwork(props),
    ...refuseLogGroup(props),
    ...refuseRuntime(props),
    ...refuseEnvironmentNames(props),
    ...refuseOptions(props),
    ...refuseLongRetention(props),
    ...refuseMetrics(props),
  ];
}

/** Props that say how to make a function; beside one that is given ready-made they would be lost in silence. */
const propsOfEntry = [
  'handler',
  'runtime',
  'timeout',
  'memorySize',
  'environment',
  'reservedConcurrentExecutions',
  'logRetention',
  'bundling',
  'vpc',
  'vpcSubnets',
  'securityGroups',
  'functionProps',
] as const;

function refuseFunction(props: CommonProps): string[] {
  if (props.entry === undefined && props.function === undefined) {
    return [
      'neither entry nor function is given; give one: entry is the file with the handler, function is one of your own',
    ];
  }
  if (props.function === undefined) return [];
  if (props.claimTable !== undefined && props.removalPolicy !== undefined) {
    return ['removalPolicy is given beside function and claimTable; set it where that table is made'];
  }
  if (props.entry !== undefined) return ['entry and function are both given; give one'];
  return propsOfEntry
    .filter((name) => props[name] !== undefined)
    .map((name) => `${name} is given beside function; set it where that function is made`);
}

function refuseFunctionProps({ functionProps: given = {} }: CommonProps): string[] {
  if (typeof given !== 'object' || given === null) {
    return [`functionProps is ${shown(given)}; give an object with props of NodejsFunction`];
  }
  const isGiven = (name: string): boolean => Reflect.get(given, name) !== undefined;
  if (isGiven('code'))
    return ['functionProps sets code; create the function yourself and give it as function'];
  return Object.keys(functionProps)
    .filter(isGiven)
    .map((name) => `functionProps sets ${name}; give ${name} to the construct itself`);
}

function refuseNetwork(props: CommonProps): string[] {
  const { vpc, securityGroups = [] } = props;
  if (vpc === undefined) {
    return (['vpcSubnets', 'securityGroups'] as const)
      .filter((name) => props[name] !== undefined)
      .map((name) => `${name} is given without vpc; give vpc too`);
  }
  if (!hasMethods(vpc, 'selectSubnets')) {
    return [`vpc is ${shown(vpc)}; give a Vpc, or import one with Vpc.fromLookup`];
  }
  if (Array.isArray(securityGroups) && securityGroups.every((group) => hasMethods(group, 'addEgressRule')))
    return [];
  return [`securityGroups is ${shown(securityGroups)}; give an array of SecurityGroup constructs`];
}

function refuseLogGroup({ logGroup, logRetention }: CommonProps): string[] {
  if (logGroup === undefined) return [];
  if (!hasMethods(logGroup, 'grantWrite')) {
    return [`logGroup is ${shown(logGroup)}; give a LogGroup, or import one with LogGroup.fromLogGroupName`];
  }
  if (logRetention === undefined) return [];
  return ['logRetention is given beside logGroup; set it where that log group is made'];
}

function refuseRuntime({ runtime }: CommonProps): string[] {
  const version = runtime === undefined ? 24 : Number(/^nodejs(\d+)\./.exec(runtime.name)?.[1]);
  if (version >= 22) return [];
  return [`runtime is ${runtime?.name}; give Runtime.NODEJS_24_X, or another Node.js from 22 on`];
}

function refuseEnvironmentNames({ environment = {} }: CommonProps): string[] {
  return Object.keys(environment)
    .filter((name) => name.startsWith('SQS_ONCE_'))
    .map(
      (name) =>
        `environment sets ${name}; leave it out: variables that begin with SQS_ONCE_ are set by the construct`,
    );
}

/** What the runtime would refuse when it starts. */
function refuseOptions(props: CommonProps): string[] {
  return Object.entries(deployableChecks).flatMap(([name, check]) => {
    const value = props[name as keyof CommonProps];
    const isKnown = value !== undefined && !Token.isUnresolved(value);
    return (isKnown && refusalOf(name, value, check)) || [];
  });
}

const mostDays = 5 * 365;

function refuseLongRetention(props: CommonProps): string[] {
  const seconds = knownSeconds(props.retention);
  if (seconds === undefined || seconds <= mostDays * 86_400) return [];
  return [`retention is ${seconds} s; give at most ${mostDays * 86_400} s (5 years)`];
}

function refuseMetrics(props: CommonProps): string[] {
  if (props.metrics !== true || props.scope !== undefined) return [];
  return ['metrics is true without scope; give the scope the handler uses: its metrics carry that name'];
}

/** Why a function cannot do this work, as CloudFormation will get it. */
export function refuseFunctionSettings(fn: IFunction): string[] {
  const settings = functionSettings(fn);
  if (settings === undefined) return [];
  const { timeoutSeconds = 0, longestTimeoutSeconds, isDurable } = settings;
  const refusals: string[] = [];
  if (timeoutSeconds > longestTimeoutSeconds) {
    refusals.push(
      `the function's timeout is ${timeoutSeconds} s; give at most ${longestTimeoutSeconds} s, the longest Lambda lets it run`,
    );
  }
  if (isDurable) {
    refusals.push(
      'the function is a durable function, which starts again from its beginning after each wait and would find its own claim; ' +
        'give an ordinary function, and start the durable one from it with a DurableExecutionName (docs/durable-functions.md)',
    );
  }
  return refusals;
}
