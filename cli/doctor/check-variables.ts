import { consumerSettings } from '../../lib/consumer/settings.ts';
import { unknownName } from '../../lib/core/checks.ts';
import type { ClaimStore } from '../../lib/store/port.ts';
import { type Facts, type QueueFacts, seen, type Variables, variablesOf } from './facts.ts';
import { error, type Finding, warning } from './finding.ts';

/** Variables that the runtime reads. */
export const variableNames = [
  'SQS_ONCE_TABLE',
  'SQS_ONCE_QUEUE_URL',
  'SQS_ONCE_DLQ_URL',
  'SQS_ONCE_RETENTION_SECONDS',
  'SQS_ONCE_MAX_RECEIVE_COUNT',
  'SQS_ONCE_PARTIAL_RESPONSES',
  'SQS_ONCE_MAX_ATTEMPTS',
  'SQS_ONCE_LEASE_SECONDS',
  'SQS_ONCE_CLAIM',
  'SQS_ONCE_DISABLED',
];

/** The function's own variables, against the runtime and the queue it reads. */
export function checkVariables(facts: Facts): Finding[] {
  const variables = variablesOf(facts.function);
  if (variables === undefined) return [];
  const queue = seen(facts.queue);
  return [
    ...checkNames(variables),
    ...checkValues(variables),
    ...checkDisabled(variables),
    ...(queue === undefined ? [] : checkQueueUrl(variables, queue)),
  ];
}

function checkNames(variables: Variables): Finding[] {
  const what = unknownName('the runtime', variables, variableNames)?.replace('no option', 'no variable');
  if (what === undefined) return [];
  return [
    warning('variable-unknown', {
      what,
      why: 'nothing reads it, so the default is in force',
      fix: 'correct its name, or delete it',
    }),
  ];
}

/** Asked of the runtime itself, so that it is refused here exactly when the function would refuse to start. */
function checkValues(variables: Variables): Finding[] {
  const claims = { acquire() {}, settle() {} } as unknown as ClaimStore;
  try {
    consumerSettings({ scope: 'doctor', claims }, variables);
    return [];
  } catch (refusal) {
    return [
      error('variable-refused', {
        what: (refusal as Error).message,
        why: 'the function refuses to start: every invocation fails',
        fix: 'correct the variable, or delete it',
      }),
    ];
  }
}

function checkDisabled({ SQS_ONCE_DISABLED: value }: Variables): Finding[] {
  if (!value || value === 'false') return [];
  return [
    error('variable-refused', {
      what: `SQS_ONCE_DISABLED is ${value}`,
      why: 'it is for unit tests: on Lambda, wrapHandler fails every invocation',
      fix: 'delete the variable',
    }),
  ];
}

function checkQueueUrl(variables: Variables, queue: QueueFacts): Finding[] {
  if (variables.SQS_ONCE_QUEUE_URL === undefined || isToldOf(variables, queue)) return [];
  return [
    warning('queue-variable', {
      what: `SQS_ONCE_QUEUE_URL names ${nameOf(variables.SQS_ONCE_QUEUE_URL)}, and the function reads ${queue.name}`,
      why: 'SQS_ONCE_DLQ_URL and SQS_ONCE_MAX_RECEIVE_COUNT do not count for this queue; the function has to look them up',
      fix: `set it to ${queue.url}; where one function reads several queues, delete all three`,
    }),
  ];
}

/** Whether what the variables say of a queue and its dead-letter queue is about this one. */
export function isToldOf({ SQS_ONCE_QUEUE_URL: url }: Variables, queue: QueueFacts): boolean {
  return url === undefined || nameOf(url) === queue.name;
}

function nameOf(queueUrl: string): string | undefined {
  return queueUrl.split('/').at(-1);
}
