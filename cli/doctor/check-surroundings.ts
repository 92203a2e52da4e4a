import { type Facts, type RightFacts, type Seen, seen } from './facts.ts';
import { error, type Finding, unseen, warning } from './finding.ts';
import { retrySeconds } from './outage.ts';

/** The function itself, what its role may do, and what could not be checked. */
export function checkSurroundings(facts: Facts): Finding[] {
  return [...checkFunction(facts), ...checkRights(facts), ...checkUnseen(facts)];
}

function checkFunction(facts: Facts): Finding[] {
  if (facts.function.status === 'missing') {
    return [
      error('function-missing', {
        what: 'the function does not exist',
        why: 'nobody handles messages',
        fix: 'check its name, the Region and the account',
      }),
    ];
  }
  const { runtime, isDurable } = seen(facts.function) ?? {};
  if (isDurable) {
    return [
      error('function-durable', {
        what: 'the function is a durable function',
        why: 'it starts again from its beginning after each wait and would find its own claim: every invocation fails',
        fix: 'claim in an ordinary function, and start the durable one from it with a DurableExecutionName',
      }),
    ];
  }
  const version = Number(/^nodejs(\d+)\.x$/.exec(runtime ?? '')?.[1] ?? Number.NaN);
  if (!(version < 22)) return [];
  return [
    error('runtime-too-old', {
      what: `the function's runtime is ${runtime}`,
      why: 'sqs-once needs Node 22 or newer, and AWS no longer updates this one',
      fix: 'nodejs24.x',
    }),
  ];
}

function checkRights(facts: Facts): Finding[] {
  const refused = seen(facts.rights)?.filter(({ allowed }) => !allowed) ?? [];
  const needed = refused.filter(({ action }) => !batchActions.includes(action));
  const forBatches = refused.filter(({ action }) => batchActions.includes(action));
  const findings = needed.map((right) => missingRight(right, facts));
  const [first] = forBatches;
  if (first === undefined) return findings;
  const actions = forBatches.map(({ action }) => action).join(', ');
  return [
    ...findings,
    warning('batch-right-missing', {
      what: `the function's role may not ${actions} on ${first.resource.split(/[:/]/).at(-1)}`,
      why: 'messages are claimed one by one instead of together: up to ten times as many requests',
      fix: `allow ${actions} on ${first.resource}`,
    }),
  ];
}

function missingRight({ action, resource }: RightFacts, facts: Facts): Finding {
  const what = `the function's role may not ${action} on ${resource.split(/[:/]/).at(-1)}`;
  const why = rightIsFor[action] ?? 'the function needs it';
  const fix = `allow ${action} on ${resource}; a boundary or an organisation's policy may refuse it too`;
  if (!['sqs:ChangeMessageVisibility', 'sqs:GetQueueUrl'].includes(action))
    return error('right-missing', { what, why, fix });
  // Retries work without these rights. With them our backoff applies, which can be shorter than the visibility timeout.
  const wouldShortenRetries =
    retrySeconds({ ...facts, rights: { status: 'seen', part: [] } }) < retrySeconds(facts);
  const first = wouldShortenRetries ? 'give the option backoff: false to keep these waits, then ' : '';
  return warning('right-missing', { what, why, fix: first + fix });
}

/** Rights of later versions than the first: without them the runtime sends each claim by itself. */
const batchActions: readonly string[] = [
  'dynamodb:PartiQLInsert',
  'dynamodb:PartiQLUpdate',
  'dynamodb:BatchGetItem',
];

const rightIsFor: Readonly<Record<string, string>> = {
  'sqs:ReceiveMessage': 'Lambda reads the queue with this role',
  'sqs:DeleteMessage': 'Lambda acknowledges with this role',
  'sqs:GetQueueAttributes': "Lambda asks for it, and the function reads the queue's retry policy with it",
  'sqs:GetQueueUrl': 'no variable has its URL; unless your code gives it, nothing can be parked',
  'sqs:ChangeMessageVisibility': 'without it every failed message waits for the whole visibility timeout',
  'sqs:SendMessage':
    'without it nothing can be parked: poison comes back until SQS moves it, without a reason',
  'dynamodb:PutItem': 'a claim is a PutItem: without it every invocation fails',
  'dynamodb:UpdateItem': 'an outcome is an UpdateItem: without it work is done and cannot be recorded',
  'dynamodb:GetItem': 'without it an unclear answer of the table cannot be looked up',
  'dynamodb:ConditionCheckItem': 'a transaction of an attempt may need it',
};

/** What could not be checked is said, so that silence means health. */
function checkUnseen(facts: Facts): Finding[] {
  const fn = seen(facts.function);
  const table = seen(facts.table);
  const parts: readonly (readonly [part: string, name: string, look: Seen<unknown> | undefined])[] = [
    ['mapping', 'the event source mapping', facts.mapping],
    ['queue', 'the queue', facts.queue],
    ['deadLetterQueue', 'the dead-letter queue', facts.deadLetterQueue],
    ['function', 'the function', facts.function],
    ['variables', "the function's variables", fn?.environment],
    ['concurrency', "the function's reserved concurrency", fn?.reservedConcurrency],
    ['table', 'the claim table', facts.table],
    ['ttl', "the claim table's TTL", table?.ttl],
    ['backups', "the claim table's backups", table?.restorable],
    ['alarms', 'the alarms', facts.alarms],
    ['rights', "the role's rights", facts.rights],
  ];
  return parts.flatMap(([part, name, look]) =>
    look?.status === 'unseen' ? [unseen(part, name, look.why)] : [],
  );
}
