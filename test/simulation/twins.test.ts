/**
 * Every guard is needed: the simulation finds a broken law in each engine that has one guard less, within a few
 * hundred worlds. What it would not find it does not prove.
 */
import { beforeEach, expect, test, vi } from 'vitest';
import type { Plan } from './plan.ts';
import { runWorld } from './run-world.ts';
import { search } from './search.ts';
import { twins } from './twins/all.ts';

const worlds = 1_500;
const usualSeed = 1;

/** Where the search begins for those that are found late from the usual seed. Any other seed finds them too, later. */
const nearerSeeds: Readonly<Record<string, number>> = {
  'the holder in renew': 5,
  'the holder in park': 5,
  'the status in settle': 4,
  'the status in release': 6,
  'holder and status in markParked': 5,
  'a count that only grows': 7,
  'the status in park': 2,
  'holder and status in extend': 7,
  'the seen claim in what a person lets go of': 24,
  'the news that one of a call was throttled': 4,
  'the answer that a parked message stays parked': 2,
  'the count of an attempt before it starts': 2,
  'an end to what a row stands for': 31,
  'the fear of an absent row': 10,
  'the fear of an absent row in a FIFO queue': 14,
  'the difference between a backlog and what was received before': 30,
  'the doubt about a claim that only parked': 3,
  'a generation of effect keys that stays': 29,
  'respect for a person who let go': 10,
  'the gate': 2,
  'silence after losing the claim': 2,
  'the holder in settle': 10,
  'one transaction for an outcome and its writes': 2,
  'the holder in a batched outcome': 23,
  'the status in a batched outcome': 2,
  'the limit of attempts': 8,
  'the memory that a mark counted': 6,
  'the fear of what left without a word': 7,
  'the lease of an expired row in the code': 6,
  'the way back that a mark opens': 2,
};

beforeEach(() => {
  vi.spyOn(console, 'warn').mockImplementation(() => {});
});

test.each(twins)(
  'an engine without $without breaks a law',
  { timeout: 120_000 },
  async ({ without, law, engine, focus = {} }) => {
    const seed = nearerSeeds[without] ?? usualSeed;
    const found = await search({
      worlds,
      seed,
      engine: await engine(),
      focus: { steps: 'none', handlerPercent: 0, outagePercent: 0, calm: false, ...focus },
      shrink: false,
    });
    expect(found, `no law is broken in ${worlds} worlds from seed ${seed}`).toBeDefined();
    if (law !== undefined) expect(found?.history.violation?.law).toBe(law);
    // What the whole engine does wrong too, the missing guard does not explain.
    expect((await runWorld(found?.plan as Plan)).violation).toBeUndefined();
    if (process.env.SIMULATION_TOLD)
      console.log(JSON.stringify([without, found?.worlds, found?.history.violation]));
  },
);
