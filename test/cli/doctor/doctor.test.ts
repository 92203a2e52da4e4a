// The doctor finds what is wrong with a consumer, says so once, and touches nothing.
import { readdirSync, readFileSync } from 'node:fs';
import { CreateTableCommand, UpdateTimeToLiveCommand } from '@aws-sdk/client-dynamodb';
import { SendMessageCommand } from '@aws-sdk/client-sqs';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { reportText } from '../../../cli/commands/doctor.ts';
import { checkUp } from '../../../cli/doctor/check-up.ts';
import { variableNames } from '../../../cli/doctor/check-variables.ts';
import { lookAtConsumers, type Named } from '../../../cli/doctor/consumers.ts';
import type { Facts } from '../../../cli/doctor/facts.ts';
import type { Finding } from '../../../cli/doctor/finding.ts';
import { survivedOutage } from '../../../cli/doctor/outage.ts';
import { type LocalAws, startLocalAws } from '../../../testing/aws/local-aws.ts';
import { admit, allowingCloudWatch, type Deployment, healthy, type World } from './hospital.ts';

let aws: LocalAws;
let world: World;
let patients = 0;

beforeAll(async () => {
  aws = await startLocalAws();
  world = { sqs: aws.sqs(), dynamo: aws.dynamo() };
  await aws.createClaimTable('claims');
  await aws.createTable('orders', 'orderId');
  await aws.createTable('never-forgets', 'claim');
  await aws.createTable('forgets-by-date', 'claim');
  await world.dynamo.send(
    new UpdateTimeToLiveCommand({
      TableName: 'forgets-by-date',
      TimeToLiveSpecification: { AttributeName: 'date', Enabled: true },
    }),
  );
  await world.dynamo.send(
    new CreateTableCommand({
      TableName: 'sorted',
      AttributeDefinitions: [
        { AttributeName: 'claim', AttributeType: 'S' },
        { AttributeName: 'at', AttributeType: 'N' },
      ],
      KeySchema: [
        { AttributeName: 'claim', KeyType: 'HASH' },
        { AttributeName: 'at', KeyType: 'RANGE' },
      ],
      BillingMode: 'PAY_PER_REQUEST',
    }),
  );
});

afterAll(() => aws?.stop());

async function factsOf(
  spoil: (deployment: Deployment) => void = () => {},
  named: Named = {},
): Promise<Facts> {
  patients += 1;
  const id = `patient-${patients}`;
  const deployment = healthy(id, 'claims');
  spoil(deployment);
  const clients = await admit(world, id, deployment);
  const isFifo = deployment.queue.FifoQueue === 'true';
  const asked = Object.keys(named).length > 0 ? named : { queue: isFifo ? `${id}.fifo` : id };
  const [patient] = await lookAtConsumers(clients, asked);
  if (patient === undefined) throw new Error('there is no patient');
  return patient.facts;
}

async function findingsOf(...given: Parameters<typeof factsOf>): Promise<readonly Finding[]> {
  return checkUp(await factsOf(...given));
}

const variables = (deployment: Deployment) => deployment.fn.Environment.Variables;

test('a healthy consumer has no findings', async () => {
  expect(await findingsOf()).toEqual([]);
});

test('a command that fixes the table names it', async () => {
  const [finding] = await findingsOf((d) => Object.assign(d, { protected: false }));
  expect(finding?.fix).toMatch(
    /^aws dynamodb update-table --table-name [\w.-]+ --deletion-protection-enabled$/,
  );
});

test('a consumer is found by its function, its stack or the stack around that as well', async () => {
  expect(await findingsOf(undefined, { function: 'pay' })).toEqual([]);
  expect(await findingsOf(undefined, { stack: 'Shop' })).toEqual([]);
  expect(await findingsOf(undefined, { stack: 'Outer' })).toEqual([]);
});

test('a stack that cannot be looked at is told of by the option that names it', async () => {
  const asked = lookAtConsumers(
    {
      ...(await admit(world, 'patient-of-no-stack', healthy('patient-of-no-stack', 'claims'))),
      cloudFormation: {
        send: async () => {
          throw new Error('getaddrinfo ENOTFOUND cloudformation.us-east-1.amazonaws.com');
        },
      },
    },
    { stack: 'Shop' },
  );
  await expect(asked).rejects.toThrow(
    /^--stack is Shop, which cannot be looked at \(Error: getaddrinfo ENOTFOUND .*\); give the name of a stack that is there/,
  );
});

test('a queue that is not there is told of, never the health of another', async () => {
  const findings = await findingsOf(undefined, { queue: 'nowhere' });
  expect(findings.filter(({ level }) => level === 'error').map(({ id }) => id)).toEqual(['queue-missing']);
  expect(findings.map(({ id }) => id)).toContain('unseen-mapping');
});

/** A healthy FIFO consumer whose mapping asks for more than ten messages at once. */
function inLargeFifoBatches(d: Deployment): void {
  for (const queue of [d.queue, d.deadLetterQueue]) queue.FifoQueue = 'true';
  d.maxReceiveCount = 50;
  variables(d).SQS_ONCE_MAX_RECEIVE_COUNT = '50';
  variables(d).SQS_ONCE_QUEUE_URL += '.fifo';
  const [alarm] = d.alarms as { Dimensions: { Value: string }[] }[];
  for (const dimension of alarm?.Dimensions ?? []) dimension.Value += '.fifo';
  Object.assign(d.mapping ?? {}, { BatchSize: 500 });
}

const faults: readonly (readonly [id: string, spoil: (deployment: Deployment) => void])[] = [
  ['partial-responses-off', (d) => Object.assign(d.mapping ?? {}, { FunctionResponseTypes: [] })],
  ['mapping-disabled', (d) => Object.assign(d.mapping ?? {}, { State: 'Disabled' })],
  [
    'mapping-missing',
    (d) => {
      d.mapping = undefined;
    },
  ],
  ['visibility-too-short', (d) => Object.assign(d.queue, { VisibilityTimeout: '179' })],
  ['visibility-too-short', (d) => Object.assign(d.mapping ?? {}, { MaximumBatchingWindowInSeconds: 1 })],
  // The function was given Lambda's new limit, its queue was made for the old one.
  ['visibility-too-short', (d) => Object.assign(d.fn, { Timeout: 1_800 })],
  ['lease-outlives-visibility', (d) => Object.assign(variables(d), { SQS_ONCE_LEASE_SECONDS: '181' })],
  [
    'redrive-missing',
    (d) => {
      d.maxReceiveCount = undefined;
    },
  ],
  [
    'receives-too-few',
    (d) => {
      d.maxReceiveCount = 4;
      delete variables(d).SQS_ONCE_MAX_RECEIVE_COUNT;
    },
  ],
  ['receives-too-few', (d) => Object.assign(variables(d), { SQS_ONCE_MAX_ATTEMPTS: '6' })],
  ['receives-disagree', (d) => Object.assign(variables(d), { SQS_ONCE_MAX_RECEIVE_COUNT: '5' })],
  [
    'dead-letter-queues-disagree',
    (d) => Object.assign(variables(d), { SQS_ONCE_DLQ_URL: 'https://sqs.example.com/1/another-dlq' }),
  ],
  ['queue-types-differ', (d) => Object.assign(d.deadLetterQueue, { FifoQueue: 'true' })],
  [
    'dead-letter-retention-too-short',
    (d) => Object.assign(d.deadLetterQueue, { MessageRetentionPeriod: '86400' }),
  ],
  [
    'dead-letter-retention-short',
    (d) => Object.assign(d.deadLetterQueue, { MessageRetentionPeriod: '864000' }),
  ],
  // Two passes of 14 days, but nothing for the visibility timeout.
  ['retention-too-short', (d) => Object.assign(variables(d), { SQS_ONCE_RETENTION_SECONDS: '2419200' })],
  ['retention-too-short', (d) => Object.assign(variables(d), { SQS_ONCE_RETENTION_SECONDS: '86400' })],
  ['table-missing', (d) => Object.assign(variables(d), { SQS_ONCE_TABLE: 'nowhere' })],
  ['table-key', (d) => Object.assign(variables(d), { SQS_ONCE_TABLE: 'orders' })],
  ['table-key', (d) => Object.assign(variables(d), { SQS_ONCE_TABLE: 'sorted' })],
  ['ttl-off', (d) => Object.assign(variables(d), { SQS_ONCE_TABLE: 'never-forgets' })],
  ['ttl-attribute', (d) => Object.assign(variables(d), { SQS_ONCE_TABLE: 'forgets-by-date' })],
  [
    'not-restorable',
    (d) => {
      d.backups = 'DISABLED';
    },
  ],
  ['unseen-backups', (d) => d.refused.push('DescribeContinuousBackups')],
  ['unseen-ttl', (d) => d.refused.push('DescribeTimeToLive')],
  ['unseen-concurrency', (d) => d.refused.push('GetFunctionConcurrency')],
  ['unseen-alarms', (d) => d.refused.push('DescribeAlarms')],
  ['unseen-rights', (d) => d.refused.push('SimulatePrincipalPolicy')],
  [
    'not-protected',
    (d) => {
      d.protected = false;
    },
  ],
  ['right-missing', (d) => d.denied.push('sqs:SendMessage')],
  ['alarm-missing', (d) => d.alarms.pop()],
  ['alarm-tells-nobody', (d) => Object.assign(d.alarms[0] ?? {}, { ActionsEnabled: false })],
  [
    'topic-fifo',
    (d) =>
      Object.assign(d.alarms[0] ?? {}, { AlarmActions: ['arn:aws:sns:us-east-1:000000000000:on-call.fifo'] }),
  ],
  ['topic-missing', (d) => Object.assign(d, { topic: undefined })],
  [
    'topic-refuses-alarm',
    (d) => Object.assign(d, { topic: { Policy: allowingCloudWatch('sns:Subscribe') } }),
  ],
  ['topic-unsubscribed', (d) => d.subscriptions.pop()],
  ['topic-unsubscribed', (d) => Object.assign(d, { subscriptions: [], alarms: [...d.alarms, ...d.alarms] })],
  ['topic-key', (d) => Object.assign(d.topic ?? {}, { KmsMasterKeyId: 'alias/aws/sns' })],
  ['topic-key', (d) => Object.assign(d.key, { KeyManager: 'AWS' })],
  ['topic-key', (d) => Object.assign(d.key, { Enabled: false })],
  ['topic-key', (d) => Object.assign(d.key, { Policy: allowingCloudWatch('kms:Decrypt') })],
  ['unseen-topic', (d) => d.refused.push('GetTopicAttributes')],
  ['unseen-topic-key', (d) => d.refused.push('GetKeyPolicy')],
  ['unseen-subscriptions', (d) => d.refused.push('ListSubscriptionsByTopic')],
  ['fifo-batch-size', inLargeFifoBatches],
  [
    'batch-right-missing',
    (d) => d.denied.push('dynamodb:PartiQLInsert', 'dynamodb:PartiQLUpdate', 'dynamodb:BatchGetItem'),
  ],
  [
    'queue-variable',
    (d) =>
      Object.assign(variables(d), {
        SQS_ONCE_QUEUE_URL: 'https://sqs.example.com/1/renamed-since',
        SQS_ONCE_MAX_RECEIVE_COUNT: '5',
        SQS_ONCE_DLQ_URL: 'https://sqs.example.com/1/another-dlq',
      }),
  ],
  ['variable-refused', (d) => Object.assign(variables(d), { SQS_ONCE_LEASE_SECONDS: '2' })],
  ['variable-refused', (d) => Object.assign(variables(d), { SQS_ONCE_DISABLED: 'true' })],
  ['variable-unknown', (d) => Object.assign(variables(d), { SQS_ONCE_MAX_ATTEMPT: '3' })],
  ['function-durable', (d) => Object.assign(d.fn, { DurableConfig: { ExecutionTimeout: 86_400 } })],
  [
    'queue-shared',
    (d) => {
      d.otherFunction = 'arn:aws:lambda:us-east-1:000000000000:function:pay-before-the-rename';
    },
  ],
  ['runtime-too-old', (d) => Object.assign(d.fn, { Runtime: 'nodejs20.x' })],
  [
    'reserved-without-maximum',
    (d) => {
      d.reserved = 5;
    },
  ],
  [
    'reserved-zero',
    (d) => {
      d.reserved = 0;
    },
  ],
  // `dynamoClaims({ tableName })` needs no variable.
  ['unseen-table', (d) => delete (variables(d) as Partial<Record<string, string>>).SQS_ONCE_TABLE],
];

describe('a single fault is found', () => {
  test.each(faults)('%s', async (id, spoil) => {
    const ids = (await findingsOf(spoil)).map((finding) => finding.id);
    expect(ids).toContain(id);
    // What hangs together may be told together; nothing else is.
    const consequences = ['mapping-missing', 'redrive-missing', 'table-key', 'queue-types-differ'];
    if (!consequences.includes(id))
      expect(ids.filter((one) => one !== 'ttl-off' || id === 'ttl-off')).toEqual([id]);
  });
});

test.each([
  [
    0,
    undefined,
    'raise the reserved concurrency to at least 2 and set ScalingConfig.MaximumConcurrency to 2',
  ],
  [0, 5, 'raise the reserved concurrency to at least 5'],
  [1, 2, 'raise the reserved concurrency to at least 2'],
  [5, 6, 'set ScalingConfig.MaximumConcurrency to at most 5'],
])('%s reserved executions and a maximum of %s: the fix can be applied', async (reserved, maximum, fix) => {
  const [finding] = await findingsOf((d) => {
    d.reserved = reserved;
    Object.assign(d.mapping ?? {}, { ScalingConfig: { MaximumConcurrency: maximum } });
  });
  expect(finding?.fix.replace(', or delete the reservation', '')).toBe(fix);
});

test('a table that only --table names is checked, and has to exist', async () => {
  const withoutVariable = (d: Deployment) =>
    void delete (variables(d) as Partial<Record<string, string>>).SQS_ONCE_TABLE;
  const ids = async (table: string) =>
    (await findingsOf(withoutVariable, { function: 'pay', table })).map(({ id }) => id);
  expect(await ids('claims')).toEqual([]);
  expect(await ids('nowhere')).toEqual(['table-missing']);
});

test.each<[Record<string, string | undefined>, string[]]>([
  [{ SQS_ONCE_QUEUE_URL: undefined }, ['queue', 'dlq']],
  [{}, ['dlq']],
  [{ SQS_ONCE_DLQ_URL: 'https://sqs.example.com/000000000000/dead' }, []],
])('with the variables %o, the right to look up a URL is needed for %j', async (more, queues) => {
  const findings = await findingsOf((d) => {
    Object.assign(variables(d), more);
    d.denied.push('sqs:GetQueueUrl');
  });
  const missing = findings.filter(({ id, level }) => id === 'right-missing' && level === 'warning');
  expect(missing.map(({ what }) => (what.endsWith('-dlq') ? 'dlq' : 'queue'))).toEqual(queues);
});

const undecryptable = (d: Deployment) =>
  Object.assign(d.fn, { Environment: { Error: { ErrorCode: 'AccessDeniedException' } } });

test('variables that could not be decrypted are not called unset', async () => {
  const findings = await findingsOf(undecryptable);
  expect(findings.map(({ id }) => id)).toEqual(['unseen-variables', 'unseen-table']);
  expect(findings[0]?.what).toContain('kms:Decrypt');
  expect(JSON.stringify(findings)).not.toContain('not set');
});

test('advice on receives says when it had to guess maxAttempts', async () => {
  const [finding] = await findingsOf((d) => {
    undecryptable(d);
    d.maxReceiveCount = 2;
  });
  expect(finding).toMatchObject({
    id: 'receives-too-few',
    level: 'warning',
    what: expect.stringContaining('could not be read'),
  });
});

test('an exported SQS_ONCE_TABLE counts where neither --table nor the function names one', async () => {
  vi.stubEnv('SQS_ONCE_TABLE', 'orders');
  onTestFinished(() => void vi.unstubAllEnvs());
  const table = (name: string) => ({ table: { part: { name } } });
  expect(await factsOf(undecryptable)).toMatchObject(table('orders'));
  expect(await factsOf(undecryptable, { function: 'pay', table: 'sorted' })).toMatchObject(table('sorted'));
  expect(await factsOf()).toMatchObject(table('claims'));
});

test.each([
  [50, '345600', '12 hours with the option outage, 10 minutes without'],
  [50, '3600', '54 minutes with the option outage, 10 minutes without'],
  [3, '345600', '18 minutes with the option outage, 6 minutes without'],
])('%s receives and a retention of %s s survive an outage of %s', async (receives, retention, said) => {
  const facts = await factsOf((d) => {
    d.maxReceiveCount = receives;
    variables(d).SQS_ONCE_MAX_RECEIVE_COUNT = String(receives);
    d.queue.MessageRetentionPeriod = retention;
  });
  expect(reportText({ name: 'pay', findings: [], outage: survivedOutage(facts) })).toContain(said);
});

test('large FIFO batches are no fault where the mapping has pollers and a window', async () => {
  const findings = await findingsOf((d) => {
    inLargeFifoBatches(d);
    d.queue.VisibilityTimeout = '190';
    const ProvisionedPollerConfig = { MinimumPollers: 2 };
    Object.assign(d.mapping ?? {}, { ProvisionedPollerConfig, MaximumBatchingWindowInSeconds: 10 });
  });
  expect(findings).toEqual([]);
});

test('the variables that are known are those the runtime reads', () => {
  const sources = readdirSync('lib', { recursive: true, encoding: 'utf8' }).filter((name) =>
    name.endsWith('.ts'),
  );
  const read = sources.flatMap(
    (name) => readFileSync(`lib/${name}`, 'utf8').match(/SQS_ONCE_[A-Z_]+/g) ?? [],
  );
  expect([...new Set(read)].toSorted()).toEqual(variableNames.toSorted());
});

test('ten faults at once are all found, errors first', async () => {
  const planted = [
    'partial-responses-off',
    'mapping-disabled',
    'visibility-too-short',
    'receives-disagree',
    'dead-letter-retention-too-short',
    'retention-too-short',
    'ttl-attribute',
    'not-restorable',
    'right-missing',
    'alarm-missing',
  ];
  const findings = await findingsOf((deployment) => {
    for (const [id, spoil] of faults) if (planted.includes(id)) spoil(deployment);
  });
  expect(findings.map(({ id }) => id).toSorted()).toEqual(planted.toSorted());
  const levels = findings.map(({ level }) => level);
  expect(levels).toEqual(
    levels.toSorted((a, b) => ['error', 'warning'].indexOf(a) - ['error', 'warning'].indexOf(b)),
  );
});

test('parked messages that wait are told', async () => {
  const id = `patient-${patients + 1}`;
  const clients = await admit(world, id, healthy(id, 'claims'));
  await world.sqs.send(
    new SendMessageCommand({ QueueUrl: `${aws.sqsEndpoint}/000000000000/${id}-dlq`, MessageBody: '{}' }),
  );
  const [patient] = await lookAtConsumers(clients, { queue: id });
  patients += 1;
  expect(patient && checkUp(patient.facts).map((finding) => finding.id)).toEqual(['dead-letters-waiting']);
});

test('of the environment, only our own variables are read', async () => {
  const id = `patient-${patients + 1}`;
  patients += 1;
  const [patient] = await lookAtConsumers(await admit(world, id, healthy(id, 'claims')), { queue: id });
  expect(JSON.stringify(patient)).not.toContain('hush');
});

test('what could not be checked is told with the reason, and not as well', async () => {
  const findings = await findingsOf((d) => d.refused.push('DescribeAlarms'));
  const text = reportText({ name: 'pay', findings });
  expect(text).toContain('could not be checked: the alarms: AccessDeniedException: not for you');
  expect(text).toContain('0 errors, 0 warnings, 1 not checked');
});

test('what is read is what, why and fix', async () => {
  const findings = await findingsOf((d) => Object.assign(d.queue, { VisibilityTimeout: '100' }));
  const text = reportText({ name: 'pay', findings });
  expect(text).toContain('the queue hides a message for 100 s');
  expect(text).toContain('fix  set VisibilityTimeout to at least 180');
  expect(text).toContain('0 errors, 1 warning');
});
