// L23 with real processes: 2 receives, and a visibility timeout equal to the function's timeout.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startRunner } from '../../cli/runner/runner.ts';
import { type LocalAws, scanTable, startLocalAws } from '../../testing/aws/local-aws.ts';
import { sendAll } from '../../testing/aws/queues.ts';

const timeoutSeconds = 15;
const folder = mkdtempSync(join(tmpdir(), 'two-receives-'));
let aws: LocalAws;

beforeAll(async () => {
  aws = await startLocalAws();
}, 60_000);

afterAll(async () => {
  await aws?.stop();
  rmSync(folder, { recursive: true });
});

test.concurrent.each(['wrapped', 'each'])(
  'ten messages and one kill end as ten done: %s',
  { timeout: 120_000 },
  async (name) => {
    const table = await aws.createClaimTable(name);
    const { queueUrl } = await aws.createQueuePair({
      name,
      visibilityTimeoutSeconds: timeoutSeconds,
      maxReceiveCount: 2,
    });
    const jobs = Array.from({ length: 10 }, (_, place) => `job-${place}`);
    await sendAll(
      aws.sqs(),
      queueUrl,
      jobs.map((MessageBody) => ({ MessageBody })),
    );
    let workersLost = 0;
    const runner = await startRunner({
      aws,
      queueUrl,
      handler: `test/e2e/two-receives/handler.${name}`,
      workers: 1,
      timeoutSeconds,
      env: { SQS_ONCE_TABLE: table, DONE_FILE: join(folder, name) },
      onEvent({ type }) {
        if (type === 'worker-ended') workersLost += 1;
      },
    });
    try {
      await runner.drained();
      expect(workersLost).toBe(1);
    } finally {
      await runner.stop();
    }
    expect(readFileSync(join(folder, name), 'utf8').trim().split('\n').toSorted()).toEqual(jobs);
    const statuses = await scanTable(aws.dynamo(), table, (item) => Object(item).status);
    expect(statuses).toEqual(jobs.map(() => 'completed'));
  },
);
