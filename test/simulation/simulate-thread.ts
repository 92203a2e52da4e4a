import { parentPort, workerData } from 'node:worker_threads';
import { drawTrials, findHarm } from './no-harm/find-harm.ts';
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
const part = workerData as Part;
const found = await search({
  ...part,
  onWorld: (history) => addBatched(batched, history.batched),
});
const harm = await findHarm(drawTrials(part.seed, part.path === undefined ? part.worlds : 0));
const harmReport = harm && `${harm}\nRepeat it with --seed ${part.seed} --worlds ${part.worlds}`;
const done: PartDone = { report: found === undefined ? harmReport : reportOf(found), batched };
parentPort?.postMessage(done);
