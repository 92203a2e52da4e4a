import * as product from '../engine.ts';
import type { Engine } from '../world/world.ts';
import { runTrial, type Tally } from './run-trial.ts';
import { drawTrial, type Trial } from './trial.ts';

/** The trials of a seed. */
export function drawTrials(seed: number, count: number): readonly Trial[] {
  return Array.from({ length: count }, (_, place) => drawTrial(seed * 1_000 + place));
}

/** Two exceptions of docs/failures.md, both on FIFO queues without partial responses. */
function isStatedException({ setting, form, fault }: Trial): boolean {
  if (!setting.fifo || setting.partialResponses) return false;
  const listsFailures = setting.answer !== 'throws';
  const returnsFinished = form === 'consumeOnce' || form === 'middleware';
  // Unprotected, Lambda deletes the failed message, and its group goes on.
  if (fault.kind === 'throws') return listsFailures && (setting.receives === undefined || returnsFinished);
  // The group cannot pause, so more of it meets the outage.
  const failsSingly = form === 'consumeOnce' || (form === 'middleware' && listsFailures);
  return 'seconds' in fault && setting.batchSize > 1 && failsSingly;
}

/** How many other ends of an outage are tried. */
const otherEnds = 60;

/**
 * The trial with the luck that docs/failures.md excepts. Our retries come at other moments, so an outage may end in the
 * middle of another batch: the same happens unprotected if the outage is a little shorter. And the last second of an
 * invocation is not for work, nor the last three where a hanging provider has made the one before it time out.
 */
function withOtherLuck(trial: Trial): readonly Trial[] {
  const { fault, setting } = trial;
  if (!('seconds' in fault)) return [{ ...trial, unusedSeconds: 1 }];
  const stepSeconds = Math.min(fault.seconds, setting.visibilitySeconds) / otherEnds;
  return (fault.kind === 'slow outage' ? [0, 1, 3] : [0, 1]).flatMap((unusedSeconds) =>
    Array.from({ length: otherEnds }, (_, place) => ({
      ...trial,
      unusedSeconds,
      fault: { ...fault, seconds: fault.seconds - place * stepSeconds },
    })),
  );
}

function isWorse(one: Tally, other: Tally): boolean {
  return one.finished < other.finished || one.repeats > other.repeats;
}

async function isBadLuck(trial: Trial, withUs: Tally): Promise<boolean> {
  for (const other of withOtherLuck(trial)) if (!isWorse(withUs, await runTrial(other))) return true;
  return false;
}

/** L23: runs each trial with and without sqs-once, and describes the first that ends worse with it. */
export async function findHarm(
  trials: readonly Trial[],
  engine: Engine = product,
): Promise<string | undefined> {
  for (const trial of trials) {
    if (isStatedException(trial)) continue;
    const without = await runTrial(trial);
    const withUs = await runTrial(trial, engine);
    if (isWorse(withUs, without) && !(await isBadLuck(trial, withUs)))
      return `L23 is broken: ${JSON.stringify({ without, withUs, trial }, undefined, 2)}`;
  }
  return undefined;
}
