import { type CfnResource, type Duration, Stack, Token } from 'aws-cdk-lib';
import * as lambda from 'aws-cdk-lib/aws-lambda';
import { CfnQueue, type IQueue } from 'aws-cdk-lib/aws-sqs';
import type { IConstruct } from 'constructs';
import { isCfn } from '../older-cdk.ts';

/**
 * The CloudFormation resource under a construct, if it is one we can see. Checks read it and not the props,
 * because aspects, mixins, property injectors and escape hatches change resources after their props were given.
 */
export function resourceOf<Resource extends CfnResource>(
  construct: IConstruct,
  isIt: (child: IConstruct) => child is Resource,
): Resource | undefined {
  const child = construct.node.defaultChild;
  return child !== undefined && isIt(child) ? child : undefined;
}

/** A number, or undefined where CloudFormation will only know it later. */
export function knownNumber(within: IConstruct, value: unknown): number | undefined {
  const resolved: unknown = Stack.of(within).resolve(value);
  return typeof resolved === 'number' ? resolved : undefined;
}

/** A prop's value, or undefined where it is a token. */
export function known<Value extends number | string>(value: Value | undefined): Value | undefined {
  return Token.isUnresolved(value) ? undefined : value;
}

/** A prop's seconds, or undefined where it is a token. */
export function knownSeconds(duration: Duration | undefined): number | undefined {
  return duration === undefined || duration.isUnresolved() ? undefined : duration.toSeconds();
}

/** What a function is set to once everything that changes it has run; undefined where a token hides it. */
export interface FunctionSettings {
  readonly timeoutSeconds: number | undefined;
  /** The longest Lambda lets this function run. */
  readonly longestTimeoutSeconds: number;
  readonly isDurable: boolean;
  readonly reservedConcurrentExecutions: number | undefined;
  readonly environment: Readonly<Record<string, unknown>>;
}

/** The longest a function may run: what is assumed where its timeout cannot be seen. */
export const longestFunctionTimeoutSeconds = 1_800;

/** The same on Lambda Managed Instances, where an event source mapping calls it. */
const longestManagedTimeoutSeconds = 5_400;

/** Lambda's own default, for what a template leaves out. */
const lambdaTimeoutSeconds = 3;

/** The function itself behind an alias or a version, or undefined for one outside this app. */
export function functionBehind(fn: lambda.IFunction): lambda.Function | undefined {
  if (fn instanceof lambda.Alias) return functionBehind(fn.version.lambda);
  if (fn instanceof lambda.Version) return functionBehind(fn.lambda);
  return fn instanceof lambda.Function ? fn : undefined;
}

export function functionResource(fn: lambda.IFunction): lambda.CfnFunction | undefined {
  const behind = functionBehind(fn);
  return behind && resourceOf(behind, isCfn(lambda.CfnFunction));
}

export function functionSettings(fn: lambda.IFunction): FunctionSettings | undefined {
  const resource = functionResource(fn);
  if (resource === undefined) return undefined;
  return {
    timeoutSeconds:
      resource.timeout === undefined ? lambdaTimeoutSeconds : knownNumber(resource, resource.timeout),
    longestTimeoutSeconds:
      resource.capacityProviderConfig === undefined
        ? longestFunctionTimeoutSeconds
        : longestManagedTimeoutSeconds,
    isDurable: resource.durableConfig !== undefined,
    reservedConcurrentExecutions: knownNumber(resource, resource.reservedConcurrentExecutions),
    environment: variablesOf(Stack.of(resource).resolve(resource.environment)),
  };
}

function variablesOf(environment: unknown): Readonly<Record<string, unknown>> {
  if (typeof environment !== 'object' || environment === null || !('variables' in environment)) return {};
  const { variables } = environment;
  return typeof variables === 'object' && variables !== null ? { ...variables } : {};
}

/** What a queue is set to once everything that changes it has run; undefined where a token hides it. */
export interface QueueSettings {
  readonly fifo: boolean;
  readonly retentionSeconds: number | undefined;
  readonly visibilityTimeoutSeconds: number | undefined;
  readonly delaySeconds: number | undefined;
  readonly redrive: RedriveSettings | undefined;
}

export interface RedriveSettings {
  readonly maxReceiveCount: number | undefined;
  /** The same as the template has it, token or not. */
  readonly statedMaxReceiveCount: unknown;
  /** The dead-letter queue's ARN as CloudFormation will see it, for comparing. */
  readonly target: string;
}

/** SQS's own defaults, for what a template leaves out. */
const sqsDefaults = { retentionSeconds: 345_600, visibilityTimeoutSeconds: 30, delaySeconds: 0 };

export function queueResource(queue: IQueue): CfnQueue | undefined {
  return resourceOf(queue, isCfn(CfnQueue));
}

/** The settings of a queue in this app, or undefined for one outside it. */
export function queueSettings(queue: IQueue): QueueSettings | undefined {
  const resource = queueResource(queue);
  if (resource === undefined) return undefined;
  const known = (value: unknown, otherwise: number): number | undefined =>
    value === undefined ? otherwise : knownNumber(resource, value);
  return {
    fifo: queue.fifo,
    retentionSeconds: known(resource.messageRetentionPeriod, sqsDefaults.retentionSeconds),
    visibilityTimeoutSeconds: known(resource.visibilityTimeout, sqsDefaults.visibilityTimeoutSeconds),
    delaySeconds: known(resource.delaySeconds, sqsDefaults.delaySeconds),
    redrive: redriveSettings(resource),
  };
}

function redriveSettings(resource: CfnQueue): RedriveSettings | undefined {
  const policy: unknown = Stack.of(resource).resolve(resource.redrivePolicy);
  if (typeof policy !== 'object' || policy === null) return undefined;
  const { maxReceiveCount, deadLetterTargetArn } = policy as Record<string, unknown>;
  return {
    maxReceiveCount: knownNumber(resource, maxReceiveCount),
    statedMaxReceiveCount: maxReceiveCount,
    target: JSON.stringify(deadLetterTargetArn),
  };
}
