import type { SqsBatchResponse } from '../../lib/message/record.ts';
import { drawBelow } from '../../testing/draw.ts';
import { countingClient } from '../clients.ts';
import { freshEvent, redelivered } from '../events.ts';
import { inTurns, type Measure, type Row, rowOf, type Samples } from '../measure.ts';
import { ours } from '../sides/ours.ts';
import { peer } from '../sides/peer.ts';
import { type BatchHandler, receiptWork, type Side } from '../sides/side.ts';
import { startTables } from '../tables.ts';
import { type Workload, waitingWork, workloads } from '../workloads.ts';

const defaultDistanceMillis = 5;
const warmUpRounds = 3;

/** Handlers that wait for a provider, with the table some milliseconds away. */
export const work: Measure = {
  name: 'work',
  async run() {
    await warmUp([ours, peer]);
    const rows: Row[] = [];
    for (const workload of workloads) rows.push(...(await measureWorkload(workload)));
    return rows;
  },
};

/** Until V8 has compiled both sides, as in a function that has run for a while. */
export async function warmUp(sides: readonly Side[]): Promise<void> {
  const tables = await startTables(sides);
  try {
    for (const side of sides) {
      const handler = side.open(tables.client, receiptWork);
      for (let batch = 0; batch < 1_000; batch += 1) await handler(freshEvent(batch % 5 === 0 ? 10 : 1));
    }
  } finally {
    await tables.stop();
  }
}

/** What one batch took. */
interface Taken {
  readonly millis: number;
  readonly cpuMicros: number;
  readonly requests: number;
}

/** The time of a batch, and the processor time and requests of a message. */
export async function measureWorkload(workload: Workload): Promise<readonly Row[]> {
  const { name, rounds } = workload;
  const samplesOf = await sampleWorkload(workload);
  const limit = Array.from({ length: rounds }, (_, round) => limitMillis(workload, round));
  return [
    rowOf('time', 'ms', { ...samplesOf('millis'), limit }, { work: name }),
    rowOf('processor', 'µs', samplesOf('cpuMicros'), { work: name }),
    rowOf('requests', '', samplesOf('requests'), { work: name }),
  ];
}

/** Runs the sides in turns, and returns their samples by figure. */
export async function sampleWorkload(workload: Workload): Promise<(figure: keyof Taken) => Samples> {
  const { name, records, groups, rounds, earlier, distanceMillis = defaultDistanceMillis } = workload;
  const tables = await startTables([ours, peer]);
  const { client, traffic } = countingClient(tables.endpoint, distanceMillis);
  let provider = waitingWork;
  const handlers = new Map(
    Object.entries(workload.sides).map(([side, open]) => [side, open(client, (order) => provider(order))]),
  );

  async function sample(side: string, round: number): Promise<Taken> {
    const handler = handlers.get(side) as BatchHandler;
    let event = freshEvent(records, groups, workTimes(workload, round));
    if (earlier !== undefined) {
      provider = earlier === 'done' ? receiptWork : () => Promise.reject(new Error('503'));
      await handler(event);
      provider = waitingWork;
      event = redelivered(event);
    }
    traffic.requests = 0;
    const cpuBefore = process.cpuUsage();
    const startedAt = performance.now();
    const { batchItemFailures } = (await handler(event)) as SqsBatchResponse;
    const millis = performance.now() - startedAt;
    const { user, system } = process.cpuUsage(cpuBefore);
    if (batchItemFailures.length > 0) throw new Error(`${side} failed messages of "${name}"`);
    return { millis, cpuMicros: (user + system) / records, requests: traffic.requests / records };
  }

  try {
    await inTurns([...handlers.keys()], warmUpRounds, sample);
    const taken = await inTurns([...handlers.keys()], rounds, sample);
    return (figure) =>
      Object.fromEntries(Object.entries(taken).map(([side, all]) => [side, all.map((one) => one[figure])]));
  } finally {
    client.destroy();
    await tables.stop();
  }
}

/** How long each message's work takes: the same for all sides of a round. */
function workTimes(
  { records, workMillis: [least, most] = [20, 80] }: Workload,
  round: number,
): readonly number[] {
  return Array.from(
    { length: records },
    (_, place) => least + drawBelow(round, 'work', String(place), most - least + 1),
  );
}

/** The slowest handler and two round trips. In one FIFO group every message takes that, and a duplicate needs one look. */
export function limitMillis(workload: Workload, round: number): number {
  const { groups, earlier, distanceMillis = defaultDistanceMillis } = workload;
  if (earlier === 'done') return distanceMillis;
  const each = workTimes(workload, round).map((millis) => millis + 2 * distanceMillis);
  return groups === 1 ? each.reduce((sum, millis) => sum + millis) : Math.max(...each);
}
