// npm run build && node test/e2e/dead-letters/answers.ts [exported] [answered] [bytes, up to 100000]
// Exports dead letters and answers for some from a file, behind the strict SQS and in a heap of 128 MB. Then it answers
// for as many again, with a kill half-way. A real consumer runs meanwhile, and every step is counted.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import { eachOf } from '../../../cli/dead-letters/batches.ts';
import type { Attempt } from '../../../lib/api/attempt.ts';
import { startLocalAws } from '../../../testing/aws/local-aws.ts';
import { park } from '../../cli/dead-letters/page/letters.ts';
import { openRoad } from '../../cli/dead-letters/rig.ts';
import { startStrictAws } from './strict-aws.ts';

const [exported = 5_000, answered = 1_000, bytes = 4_000] = process.argv.slice(2).map(Number);
const bodyOf = (id: string) => JSON.stringify({ id, note: 'x'.repeat(bytes) });
const orders = Array.from({ length: 2 * answered }, (_, place) => String(place));
const effects: string[] = [];
const called = new Set<string>();
/** The first call for each order times out. The courier has booked every second one all the same. */
const wasBooked = (order: string) => Number(order) % 2 === 0;

async function ship(attempt: Attempt, order: string): Promise<void> {
  function book(): string {
    if (called.has(order) || wasBooked(order)) effects.push(`book ${order}`);
    if (called.has(order)) return `T${order}`;
    called.add(order);
    throw new DOMException('the courier did not answer', 'TimeoutError');
  }
  const trackingId = await attempt.step('courier', book, { atMostOnce: true });
  await attempt.step('mail', () => void effects.push(`mail ${order} ${trackingId}`));
}

async function until(isTrue: () => boolean): Promise<void> {
  const signal = AbortSignal.timeout(400_000);
  while (!isTrue()) await setTimeout(20, undefined, { signal });
}

function startDlq(env: NodeJS.ProcessEnv, ...args: string[]) {
  const startedAt = performance.now();
  const program = spawn(process.execPath, ['--max-old-space-size=128', 'dist/cli/main.js', 'dlq', ...args], {
    env,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const ended = Promise.all([text(program.stdout), once(program, 'close')]).then(([out, [code]]) => {
    console.log(
      `${args[0]}: exit code ${code} after ${((performance.now() - startedAt) / 1_000).toFixed(1)} s`,
    );
    return { out, code };
  });
  return { program, ended };
}

const folder = mkdtempSync(join(tmpdir(), 'sqs-once-answers-'));

function writeAnswers(lines: readonly { readonly body: string }[]): string {
  const answers = lines.map((line) => {
    const order = JSON.parse(line.body).id;
    return JSON.stringify({
      ...line,
      ...(wasBooked(order) ? { done: true, result: `T${order}` } : { done: false }),
    });
  });
  const file = join(folder, 'answers.jsonl');
  writeFileSync(file, answers.join('\n'));
  return file;
}

const aws = await startLocalAws();
const stops: (() => unknown)[] = [() => rmSync(folder, { recursive: true }), () => aws.stop()];
try {
  console.log(`Parking ${exported} messages of ${bytes} bytes …`);
  const tableName = await aws.createClaimTable();
  const road = await openRoad(aws, tableName, { work: ship });
  await eachOf(orders, (order) => road.send(order, { body: bodyOf(order) }));
  await road.drain();
  const story = {
    reason: 'poison',
    error: 'Error: no such currency',
    attempts: 1,
    ageMillis: 0,
    body: bodyOf('other'),
  };
  const others = Array.from({ length: exported - orders.length }, (_, place) => ({
    ...story,
    key: `A-${place}`,
  }));
  await park({ aws, pair: road, tableName, scope: road.scope }, others);
  const strict = await startStrictAws(aws, road, { order: 'random' });
  stops.push(strict.stop);
  const env = { ...strict.env, AWS_EC2_METADATA_DISABLED: 'true', SQS_ONCE_TABLE: tableName };
  const queue = road.deadLetters.name;

  const { out, code } = await startDlq(env, 'export', queue).ended;
  const lines = out
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line));
  assert.deepEqual([code, lines.length, strict.counts().visible], [0, exported, exported]);
  const unknown = lines.filter(({ unknownSteps }) => unknownSteps.includes('courier'));

  const redrive = (file: string) => startDlq(env, 'redrive', queue, '--answers', file);
  const whole = await redrive(writeAnswers(unknown.slice(0, answered))).ended;
  console.log(whole.out);
  assert.equal(whole.code, 0);
  await road.drain();

  stops.push(road.consume());
  const file = writeAnswers(unknown.slice(answered));
  const left = () => strict.counts().visible + strict.counts().inFlight - others.length;
  const killed = redrive(file);
  await until(() => left() <= answered / 2);
  killed.program.kill('SIGKILL');
  console.log(`Killed with ${left()} to go. Waiting until its messages are visible again …`);
  await until(() => strict.counts().inFlight === 0);
  console.log((await redrive(file).ended).out);
  await until(() => road.completed.length >= orders.length);
  await road.drain();

  assert.deepEqual(
    effects.toSorted(),
    orders.flatMap((order) => [`book ${order}`, `mail ${order} T${order}`]).toSorted(),
  );
  assert.deepEqual([left(), await road.left(), strict.denied], [0, 0, []]);
  console.log(`Each of ${orders.length} orders has one booking and one mail.`);
} finally {
  for (const stop of stops.toReversed()) await stop();
}
