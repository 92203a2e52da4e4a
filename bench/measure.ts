import { type Spread, spreadOf } from './statistics.ts';

/** One line of the report: a figure for each side, taken in turns. */
export interface Row {
  readonly measure: string;
  readonly unit: string;
  readonly figures: Readonly<Record<string, Spread>>;
  /** Ours over the peer's, round by round; absent where there is no peer. */
  readonly ratio?: Spread;
  /** The workload, where this is one of its three rows: `time`, `processor` and `requests`. */
  readonly work?: string;
  readonly isCost?: boolean;
  /** Whether it compares an existing handler with and without `wrapHandler`. */
  readonly isOfExisting?: boolean;
}

/** A measure of the benchmark, run by itself or with the others. */
export interface Measure {
  readonly name: string;
  run(): Promise<readonly Row[]>;
}

export type Samples = Readonly<Record<string, readonly number[]>>;

/** The sides whose ratio is told. */
export const compared = { ours: 'sqs-once', peer: 'Powertools', withoutInbox: 'without the inbox' } as const;

/**
 * Takes samples of every side in turns, each round beginning with another one: what disturbs the machine
 * meanwhile disturbs all of them, and figures of one round may be compared.
 */
export async function inTurns<Sample>(
  sides: readonly string[],
  rounds: number,
  sample: (side: string, round: number) => Promise<Sample>,
): Promise<Readonly<Record<string, readonly Sample[]>>> {
  const samples: Record<string, Sample[]> = Object.fromEntries(sides.map((side) => [side, []]));
  for (let round = 0; round < rounds; round += 1) {
    for (let turn = 0; turn < sides.length; turn += 1) {
      const side = sides[(round + turn) % sides.length] ?? '';
      samples[side]?.push(await sample(side, round));
    }
  }
  return samples;
}

/** The row of samples that were taken in turns. */
export function rowOf(measure: string, unit: string, samples: Samples, more: Partial<Row> = {}): Row {
  const figures = Object.fromEntries(Object.entries(samples).map(([side, taken]) => [side, spreadOf(taken)]));
  return { measure, unit, figures, ...ratioOf(samples), ...more };
}

/** The row of counts, which are the same in every round. */
export function rowOfCounts(
  measure: string,
  unit: string,
  counts: Readonly<Record<string, number>>,
  more: Partial<Row> = {},
): Row {
  const samples = Object.fromEntries(Object.entries(counts).map(([side, count]) => [side, [count]]));
  return rowOf(measure, unit, samples, more);
}

function ratioOf({ [compared.ours]: ours, [compared.peer]: peers }: Samples): { ratio?: Spread } {
  if (ours === undefined || peers === undefined) return {};
  return { ratio: spreadOf(ours.map((figure, round) => figure / (peers[round] ?? Number.NaN))) };
}
