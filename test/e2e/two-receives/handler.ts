import { appendFileSync } from 'node:fs';
import { consumeOnce, type SqsRecord, wrapHandler } from '../../../lib/index.ts';

function work({ body, attributes }: SqsRecord): void {
  if (attributes.ApproximateReceiveCount === '1') process.kill(process.pid, 'SIGKILL');
  appendFileSync(String(process.env.DONE_FILE), `${body}\n`);
}

export const wrapped = wrapHandler({ scope: 'jobs' }, async ({ Records }) => Records.forEach(work));

export const each = consumeOnce({ scope: 'jobs' }, ({ record }) => work(record));
