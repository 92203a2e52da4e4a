import type * as rule from '../../../lib/claim/decide.ts';
import type { Table } from '../../../lib/store/port.ts';
import { type StandIns, standingIn } from '../../support/stand-ins.ts';
import * as product from '../engine.ts';
import type { Focus } from '../search.ts';
import type { Engine } from '../world/world.ts';

/** The engine with one guard missing. */
export interface Twin {
  /** The guard that is missing. */
  readonly without: string;
  /** The law that has to break, where any other would prove too little. */
  readonly law?: string;
  readonly engine: () => Engine | Promise<Engine>;
  /** What its worlds have in common, so that they need not be many. */
  readonly focus?: Focus;
}

/** The engine over a table that changes what is sent to it. */
export function overTable(changed: (table: Table) => Table): Engine {
  return {
    ...product,
    claimStore: (table, name, ambient) => product.claimStore(changed(table), name, ambient),
  };
}

/** Keys that are used again when their rows are old. */
export const reused = {
  sendsLate: true,
  keys: 'business',
  works: 1,
  messages: 5,
  shortRetention: true,
  followUps: 0,
  transitions: false,
  fifoPoison: 'continue',
  safetySeconds: 1_200,
} as const;

/** Messages that come back when their rows are gone. */
export const ageless = {
  ...reused,
  rates: { deleteLost: 30, deliveredTwice: 40 },
  faults: 200,
} as const;

type Decide = typeof rule.decide;

/** The engine with another rule. */
export function deciding(
  change: (decide: Decide, row: Parameters<Decide>[0], wish: rule.Wish) => rule.Decision,
): Promise<Engine> {
  return replacing<typeof rule>({ decide: (decide) => (row, wish) => change(decide, row, wish) });
}

/** What stands in for functions of a module, each made from the original. */
type Replacements<Module> = {
  readonly [Name in keyof Module]?: (original: Module[Name]) => Module[Name];
};

/** The engine with exported functions of `lib` replaced by name. */
export function replacing<Module>(replacements: Replacements<Module>): Promise<Engine> {
  return standingIn(replacements as StandIns, () => import('../engine.ts'));
}
