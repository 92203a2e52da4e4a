import { isFifoArn } from '../../lib/message/record.ts';
import type { Facts, FunctionFacts, MappingFacts, Variables } from './facts.ts';
import { seen, variablesOf } from './facts.ts';
import { error, type Finding, warning } from './finding.ts';

/** The event source mapping, and whether the function knows what it does. */
export function checkMapping(facts: Facts): Finding[] {
  if (facts.mapping.status === 'missing') {
    return [
      error('mapping-missing', {
        what: 'no event source mapping joins the queue and the function',
        why: 'no function reads the queue, and its messages expire',
        fix: 'create one with FunctionResponseTypes: ReportBatchItemFailures',
      }),
    ];
  }
  const mapping = seen(facts.mapping);
  if (mapping === undefined) return [];
  const fn = seen(facts.function);
  return [
    ...checkState(mapping),
    ...checkResponses(mapping, variablesOf(facts.function)),
    ...checkConcurrency(mapping, fn),
    ...checkFifoBatches(mapping),
    ...checkOtherFunctions(mapping),
  ];
}

function checkState({ state }: MappingFacts): Finding[] {
  if (!/^Disabl/.test(state)) return [];
  return [
    error('mapping-disabled', {
      what: `the event source mapping is ${state.toLowerCase()}`,
      why: 'no function reads the queue, and its messages expire',
      fix: 'aws lambda update-event-source-mapping --uuid UUID --enabled, or Enabled: true in its stack',
    }),
  ];
}

function checkResponses(
  { partialResponses, batchSize }: MappingFacts,
  variables: Variables | undefined,
): Finding[] {
  const told = variables?.SQS_ONCE_PARTIAL_RESPONSES;
  const what = 'the event source mapping does not report batch item failures';
  const loss = 'Lambda deletes the whole batch: failed and running messages are lost';
  const enable = 'set FunctionResponseTypes to ReportBatchItemFailures';
  if (!partialResponses && told === 'true') {
    const why = `SQS_ONCE_PARTIAL_RESPONSES is true, so ${loss}`;
    const fix = batchSize === 1 ? 'set SQS_ONCE_PARTIAL_RESPONSES to false' : enable;
    return [error('partial-responses-off', { what, why, fix })];
  }
  // A failed invocation then returns only the message that failed.
  if (batchSize === 1) return [];
  const cost = 'one failure brings the whole batch back, so every message of it costs another receive';
  const tell = 'set SQS_ONCE_PARTIAL_RESPONSES to true once all SQS mappings of the function report failures';
  if (!partialResponses && told !== 'false') {
    const why = variables ? cost : `SQS_ONCE_PARTIAL_RESPONSES could not be read; if it is true, ${loss}`;
    return [warning('partial-responses-off', { what, why, fix: `${enable}; ${tell}` })];
  }
  if (partialResponses && variables !== undefined && told !== 'true') {
    return [
      warning('partial-responses-unused', {
        what: `the mapping reports batch item failures, and SQS_ONCE_PARTIAL_RESPONSES is ${told ?? 'not set'}`,
        why: `unless your code gives partialResponses: true, ${cost}`,
        fix: tell,
      }),
    ];
  }
  return [];
}

function checkConcurrency({ maxConcurrency }: MappingFacts, fn: FunctionFacts | undefined): Finding[] {
  const reserved = fn && seen(fn.reservedConcurrency);
  if (reserved === undefined || (maxConcurrency !== undefined && maxConcurrency <= reserved)) return [];
  const fix = concurrencyFix(reserved, maxConcurrency);
  if (reserved === 0) {
    return [
      error('reserved-zero', {
        what: 'the function has a reserved concurrency of 0',
        why: 'Lambda starts no invocation, so no message is processed',
        fix,
      }),
    ];
  }
  const bound =
    maxConcurrency === undefined ? 'no maximum concurrency' : `a maximum concurrency of ${maxConcurrency}`;
  return [
    warning('reserved-without-maximum', {
      what: `the function has ${reserved} reserved executions and the mapping ${bound}`,
      why: 'Lambda reads more messages than the function may start; those lose receives without being tried',
      fix,
    }),
  ];
}

/** MaximumConcurrency is at least 2, so a smaller reservation has to be raised. */
function concurrencyFix(reserved: number, maxConcurrency: number | undefined): string {
  if (reserved >= 2) return `set ScalingConfig.MaximumConcurrency to at most ${reserved}`;
  const also = maxConcurrency === undefined ? ' and set ScalingConfig.MaximumConcurrency to 2' : '';
  return `raise the reserved concurrency to at least ${maxConcurrency ?? 2}${also}, or delete the reservation`;
}

/** Lambda accepted such a mapping with pollers and a window. Without either, nothing says that it will next time. */
function checkFifoBatches(mapping: MappingFacts): Finding[] {
  const { queueArn, batchSize, batchingWindowSeconds, hasProvisionedPollers } = mapping;
  if (!isFifoArn(queueArn) || batchSize <= 10 || (hasProvisionedPollers && batchingWindowSeconds > 0))
    return [];
  return [
    warning('fifo-batch-size', {
      what: `the mapping asks for batches of ${batchSize} from a FIFO queue`,
      why: 'Lambda gives more than 10 only with provisioned pollers and a batching window, and not in every Region',
      fix: 'set BatchSize to 10, or set ProvisionedPollerConfig and MaximumBatchingWindowInSeconds',
    }),
  ];
}

function checkOtherFunctions({ otherFunctions }: MappingFacts): Finding[] {
  if (otherFunctions.length === 0) return [];
  return [
    warning('queue-shared', {
      what: `the queue is also read by ${otherFunctions.map((arn) => arn.split(':function:').at(-1)).join(', ')}`,
      why: 'each message reaches only one of the functions',
      fix: 'delete the event source mapping that is no longer needed, or give each function a queue of its own',
    }),
  ];
}
