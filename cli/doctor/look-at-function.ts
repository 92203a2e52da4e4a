import {
  type EnvironmentResponse,
  type EventSourceMappingConfiguration,
  GetFunctionConcurrencyCommand,
  GetFunctionConfigurationCommand,
  ListEventSourceMappingsCommand,
} from '@aws-sdk/client-lambda';
import { type Clients, lookAt } from './clients.ts';
import type { FunctionFacts, MappingFacts, Seen } from './facts.ts';

/** A function by its name or ARN. */
export function lookAtFunction({ lambda }: Clients, nameOrArn: string): Promise<Seen<FunctionFacts>> {
  return lookAt(async () => {
    const configuration = await lambda.send(new GetFunctionConfigurationCommand({ FunctionName: nameOrArn }));
    const concurrency = new GetFunctionConcurrencyCommand({ FunctionName: withoutAlias(nameOrArn) });
    return {
      name: configuration.FunctionName ?? nameOrArn,
      timeoutSeconds: configuration.Timeout ?? 3,
      runtime: configuration.Runtime,
      isDurable: configuration.DurableConfig !== undefined,
      roleArn: configuration.Role,
      reservedConcurrency: await lookAt(
        async () => (await lambda.send(concurrency)).ReservedConcurrentExecutions,
      ),
      environment: lookAtVariables(configuration.Environment),
    };
  });
}

/** Where the caller may not use the function's key, Lambda answers with an error in place of the variables. */
function lookAtVariables({
  Variables = {},
  Error: failure,
}: EnvironmentResponse = {}): FunctionFacts['environment'] {
  if (failure !== undefined) {
    const why = `Lambda could not decrypt them (${failure.ErrorCode}); check that its key is enabled and that you have kms:Decrypt on it`;
    return { status: 'unseen', why };
  }
  const ours = Object.entries(Variables).filter(([name]) => name.startsWith('SQS_ONCE_'));
  return { status: 'seen', part: Object.fromEntries(ours) };
}

/** A function's name or ARN without its alias or version. */
function withoutAlias(nameOrArn: string): string {
  return /^(?:.*:function:)?[^:]*/.exec(nameOrArn)?.[0] ?? nameOrArn;
}

interface Asked {
  readonly queueArn?: string | undefined;
  readonly functionName?: string | undefined;
}

/** The mappings between queues and functions, as far as they are named. A function without one stands for its aliases. */
export async function mappingsOf(clients: Clients, asked: Asked): Promise<readonly MappingFacts[]> {
  const found = await listMappings(clients, asked);
  const { queueArn, functionName } = asked;
  if (found.length > 0 || functionName === undefined) return found;
  const ending = functionName.includes(':function:') ? functionName : `:function:${functionName}`;
  const all = await listMappings(clients, { queueArn });
  return all.filter((mapping) => withoutAlias(mapping.functionName).endsWith(ending));
}

async function listMappings({ lambda }: Clients, asked: Asked): Promise<readonly MappingFacts[]> {
  const found: MappingFacts[] = [];
  let Marker: string | undefined;
  do {
    const page = await lambda.send(
      new ListEventSourceMappingsCommand({
        ...(asked.queueArn !== undefined ? { EventSourceArn: asked.queueArn } : {}),
        ...(asked.functionName !== undefined ? { FunctionName: asked.functionName } : {}),
        ...(Marker !== undefined ? { Marker } : {}),
      }),
    );
    found.push(...(page.EventSourceMappings ?? []).filter(isOfSqs).map(mappingFacts));
    Marker = page.NextMarker;
  } while (Marker !== undefined);
  return found;
}

function isOfSqs({ EventSourceArn = '' }: EventSourceMappingConfiguration): boolean {
  return EventSourceArn.split(':')[2] === 'sqs';
}

export function mappingFacts(mapping: EventSourceMappingConfiguration): MappingFacts {
  return {
    queueArn: mapping.EventSourceArn ?? '',
    functionName: mapping.FunctionArn ?? '',
    state: mapping.State ?? 'unknown',
    batchSize: mapping.BatchSize ?? 10,
    batchingWindowSeconds: mapping.MaximumBatchingWindowInSeconds ?? 0,
    partialResponses: (mapping.FunctionResponseTypes ?? []).includes('ReportBatchItemFailures'),
    maxConcurrency: mapping.ScalingConfig?.MaximumConcurrency,
    hasProvisionedPollers: mapping.ProvisionedPollerConfig !== undefined,
    otherFunctions: [],
  };
}
