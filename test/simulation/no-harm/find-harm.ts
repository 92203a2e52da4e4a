import * as product from '../engine.ts';
import type { Engine } from '../world/world.ts';
import { runTrial } from './run-trial.ts';
import { drawTrial, type Trial } from './trial.ts';

/** The trials of a seed. */
export function drawTrials(seed: number, count: number): readonly Trial[] {
  return Array.from({ length: count }, (_, place) => drawTrial(seed * 1_000 + place));
}

/** Two exceptions of docs/failures.md, both on FIFO queues without partial responses. */
function isStatedException({ setting, form, fault }: Trial): boolean {
  if (!setting.fifo || setting.partialResponses) return false;
  const listsFailures = setting.answer !== 'throws';
  // Unprotected, Lambda deletes the failed message, and its group goes on.
  if (fault.kind === 'throws') return listsFailures && setting.receives === undefined;
  // The group cannot pause, so more of it meets the outage.
  const failsSingly = form === 'consumeOnce' || (form === 'middleware' && listsFailures);
  return 'seconds' in fault && setting.batchSize > 1 && failsSingly;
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
    if (withUs.finished < without.finished || withUs.repeats > without.repeats)
      return `L23 is broken: ${JSON.stringify({ without, withUs, trial }, undefined, 2)}`;
  }
  return undefined;
}
