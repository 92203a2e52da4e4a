import { Lazy, Stack, Token, Tokenization } from 'aws-cdk-lib';
import type { IFunction, Function as LambdaFunction } from 'aws-cdk-lib/aws-lambda';
import { processWide } from '../lib/core/process-wide.ts';
import { functionBehind, functionSettings, queueSettings } from './checks/settings.ts';
import { type ConsumerParts, claimRetentionSeconds } from './checks/wiring.ts';
import type { IClaimTable } from './claim-table.ts';
import type { IdempotentConsumerProps } from './consumer-props.ts';
import { mappingWithoutPartialResponses } from './mapping.ts';

/** What the runtime reads from its environment. */
export type Environment = Readonly<Record<`SQS_ONCE_${string}`, string>>;

/** A value that is only settled at synth, when nothing can change the queues any more; may be a token even then. */
function atSynth(value: () => unknown): string {
  const produce = (): unknown => {
    const now = value();
    return typeof now === 'number' ? asText(now) : now;
  };
  return Token.asString(Lazy.uncachedAny({ produce }));
}

export function asText(number: number): string {
  return Tokenization.stringifyNumber(number);
}

/** What constructs of ours set on each function, to be told from what the function brought along. */
const setHere = processWide('variables set by constructs', () => new WeakMap<LambdaFunction, Set<string>>());

/** Sets the variables, where the function is part of this app. */
export function setEnvironment(fn: IFunction, environment: Environment): void {
  const behind = functionBehind(fn);
  if (behind === undefined) return;
  const names = setHere.get(behind) ?? new Set();
  setHere.set(behind, names);
  for (const [name, value] of Object.entries(environment)) {
    behind.addEnvironment(name, value);
    names.add(name);
  }
}

/**
 * Why the runtime would go by numbers that the construct never saw: the function brought them in variables of its
 * own, and the sums behind queues and retention were made without them.
 */
export function refuseBroughtVariables(
  fn: IFunction,
  props: Readonly<Record<`SQS_ONCE_${string}`, string>>,
): string[] {
  const behind = functionBehind(fn);
  const brought = functionSettings(fn)?.environment ?? {};
  if (behind === undefined) return [];
  return Object.entries(props)
    .filter(([name]) => brought[name] !== undefined && !setHere.get(behind)?.has(name))
    .map(
      ([name, prop]) =>
        `the function's environment sets ${name}; leave it out there and give the prop ${prop} here, because the queue's limits are computed from it`,
    );
}

/** Why the function would not find its own queue: somebody set the variables anew, most likely a second consumer. */
export function refuseEnvironment(fn: IFunction, environment: Environment): string[] {
  const behind = functionBehind(fn);
  const settings = functionSettings(fn);
  if (behind === undefined || settings === undefined) return [];
  // Resolved where the function lives: seen from another stack the same queue has another name.
  const expected = (value: string): string => JSON.stringify(Stack.of(behind).resolve(value));
  const foreign = Object.entries(environment)
    .filter(([name, value]) => JSON.stringify(settings.environment[name]) !== expected(value))
    .map(([name]) => name);
  if (foreign.length === 0) return [];
  return [
    `another construct uses this function too and has changed its ${foreign.join(', ')}; one function serves one queue. ` +
      'Give this construct a function of its own: pass entry instead of function, or create a second function from the same code',
  ];
}

/** What a consumer's function is told about its surroundings. */
export function consumerEnvironment(
  parts: ConsumerParts & { readonly claimTable: IClaimTable },
  props: IdempotentConsumerProps,
): Environment {
  return {
    SQS_ONCE_TABLE: parts.claimTable.table.tableName,
    SQS_ONCE_QUEUE_URL: parts.queue.queueUrl,
    ...(parts.deadLetterQueue && { SQS_ONCE_DLQ_URL: parts.deadLetterQueue.queueUrl }),
    SQS_ONCE_RETENTION_SECONDS: atSynth(() => claimRetentionSeconds(parts, props)),
    SQS_ONCE_PARTIAL_RESPONSES: atSynth(() => String(mappingWithoutPartialResponses(parts) === undefined)),
    ...maxReceiveCount(parts, props),
    ...(props.maxAttempts !== undefined && { SQS_ONCE_MAX_ATTEMPTS: asText(props.maxAttempts) }),
    ...(props.leaseSeconds !== undefined && { SQS_ONCE_LEASE_SECONDS: asText(props.leaseSeconds) }),
    ...(props.claim !== undefined && { SQS_ONCE_CLAIM: props.claim }),
  };
}

/** Which prop says what the runtime reads from a variable that is not always set here. */
export const consumerVariables = {
  SQS_ONCE_MAX_RECEIVE_COUNT: 'maxReceiveCount',
  SQS_ONCE_MAX_ATTEMPTS: 'maxAttempts',
  SQS_ONCE_LEASE_SECONDS: 'leaseSeconds',
  SQS_ONCE_CLAIM: 'claim',
} as const satisfies Environment;

/** Left out where a queue outside this app hides it: a wrong number would let poison vanish without its reason. */
function maxReceiveCount(parts: ConsumerParts, props: IdempotentConsumerProps): Environment {
  if (queueSettings(parts.queue) !== undefined) {
    const stated = (): unknown => queueSettings(parts.queue)?.redrive?.statedMaxReceiveCount;
    return { SQS_ONCE_MAX_RECEIVE_COUNT: atSynth(stated) };
  }
  return props.maxReceiveCount === undefined
    ? {}
    : { SQS_ONCE_MAX_RECEIVE_COUNT: asText(props.maxReceiveCount) };
}
