import type { SQSClient } from '@aws-sdk/client-sqs';
import {
  aFunction,
  type Check,
  type Checks,
  checked,
  checkedScope,
  deployableChecks,
  type Given,
  hasMethods,
  listOf,
} from '../core/checks.ts';
import { ConfigurationError, shown } from '../core/errors.ts';
import { refusedNode } from '../core/node-version.ts';
import type { Observer } from '../observe/events.ts';
import { logTo } from '../observe/log.ts';
import { dynamoClaims } from '../store/dynamo.ts';
import type { ClaimStore } from '../store/port.ts';
import type { EngineSettings } from './delivery.ts';
import { sqsSdk } from './patient-sqs.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

export const longestRetentionSeconds = 5 * 365 * 86_400;

/** The options that consumers and receivers share. */
export const engineChecks = {
  scope: deployableChecks.scope,
  claims: {
    fits: (value) => hasMethods(value, 'acquire', 'settle'),
    give: 'dynamoClaims({ client, tableName }) or memoryClaims()',
  },
  sqs: { fits: (value) => hasMethods(value, 'send'), give: 'an SQSClient' },
  schema: {
    fits: (value) => hasMethods(Object(value)['~standard'], 'validate'),
    give: 'a Standard Schema: zod 4, valibot or arktype',
  },
  parse: aFunction,
  key: aFunction,
  fingerprint: {
    fits: (value) => value === false || typeof value === 'function',
    give: 'a function, or false',
  },
  leaseSeconds: deployableChecks.leaseSeconds,
  observers: listOf(aFunction, 'an array of functions, such as [logTo(console)]'),
} as const satisfies Checks;

interface SharedOptions {
  readonly scope?: string;
  readonly claims?: ClaimStore;
  readonly sqs?: Pick<SQSClient, 'send'>;
  readonly leaseSeconds?: number;
  readonly retentionSeconds?: number;
  readonly observers?: readonly Observer[];
}

/** The settings consumers and receivers share. */
export function engineSettings(
  { scope, claims, sqs, leaseSeconds, retentionSeconds, observers }: SharedOptions,
  environment: Environment,
  defaultRetention: (fifo: boolean) => number,
): EngineSettings {
  const refusal = refusedNode(process.versions.node);
  if (refusal !== undefined)
    throw new ConfigurationError(`this is ${refusal}. On Lambda, choose a newer runtime`);
  if (retentionSeconds !== undefined && leaseSeconds !== undefined && retentionSeconds <= leaseSeconds) {
    throw new ConfigurationError(
      `retentionSeconds is ${retentionSeconds} and leaseSeconds ${leaseSeconds}; keep rows longer than a lease, and longer than SQS can redeliver a message`,
    );
  }
  const store = claims ?? dynamoClaims();
  return {
    scope: checkedScope(scope),
    store,
    sqs: sqsOf(sqs ?? store.sqs, environment),
    leaseMillis: leaseSeconds === undefined ? undefined : leaseSeconds * 1_000,
    retentionMillis: (fifo) => (retentionSeconds ?? defaultRetention(fifo)) * 1_000,
    observers: [...(observers ?? [logTo(console, 'warn')])],
  };
}

/** Options that a deployment may set. The construct derives alarms and limits from those that must agree. */
const variables = [
  { variable: 'SQS_ONCE_CLAIM', option: 'claim', mustAgree: true },
  { variable: 'SQS_ONCE_MAX_ATTEMPTS', option: 'maxAttempts', mustAgree: true },
  { variable: 'SQS_ONCE_LEASE_SECONDS', option: 'leaseSeconds', mustAgree: true },
  { variable: 'SQS_ONCE_RETENTION_SECONDS', option: 'retentionSeconds', mustAgree: false },
  { variable: 'SQS_ONCE_PARTIAL_RESPONSES', option: 'partialResponses', mustAgree: false },
] as const;

/** The options with those that the deployment sets. */
export function withEnvironment(given: Given, environment: Environment, checks: Checks): Given {
  const all: Record<string, unknown> = { ...given };
  for (const { variable, option, mustAgree } of variables) {
    const check = checks[option];
    const value = check && deployed(environment, variable, check);
    if (mustAgree && value !== undefined && given[option] !== undefined && given[option] !== value) {
      throw new ConfigurationError(
        `${option} is ${shown(given[option])} in code and ${shown(value)} in ${variable}; leave it out of the code, or deploy the same value`,
      );
    }
    all[option] ??= value;
  }
  return all;
}

/** The value of a variable, if it is set. Whoever asks for a type has checked it. */
export function deployed<Value>(environment: Environment, name: string, check: Check): Value | undefined {
  const text = environment[name];
  if (text === undefined || text === '') return undefined;
  const isFlag = text === 'true' || text === 'false';
  const value = isFlag ? text === 'true' : Number.isNaN(Number(text)) ? text : Number(text);
  return checked(name, value, check) as Value;
}

function sqsOf(
  given: Pick<SQSClient, 'send'> | undefined,
  environment: Environment,
): () => Promise<Pick<SQSClient, 'send'>> {
  let client = given;
  return async () => {
    if (client !== undefined) return client;
    const { SQSClient } = await sqsSdk();
    // The SDK sends to the host in the queue's URL unless the endpoint is given; a local stand-in's may not resolve.
    const endpoint = environment.AWS_ENDPOINT_URL_SQS ?? environment.AWS_ENDPOINT_URL;
    client ??= new SQSClient(endpoint === undefined ? {} : { endpoint });
    return client;
  };
}
