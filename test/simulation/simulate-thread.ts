import { parentPort, workerData } from 'node:worker_threads';
import { type Focus, reportOf, search } from './search.ts';
import { addBatched, type Batched } from './world/batches.ts';

/** Worlds that a thread is asked to run. */
export interface Part {
  readonly seed: number;
  readonly worlds: number;
  readonly path?: string;
  readonly focus: Focus;
}

export interface PartDone {
  /** The shortest history found that breaks a law. */
  readonly report: string | undefined;
  readonly batched: Batched;
}

// What the product has to say of a deployment in which SQS fails is no news here.
console.warn = () => {};

const batched: Batched = { claims: 0, outcomes: 0 };
const found = await search({
  ...(workerData as Part),
  onWorld: (history) => addBatched(batched, history.batched),
});
const done: PartDone = { report: found === undefined ? undefined : reportOf(found), batched };
parentPort?.postMessage(done);
