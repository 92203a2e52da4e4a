import type { MachineTransition, PlainTransition, StateMachine, UpdateInput } from '../api/attempt.ts';
import { refuseUnknown } from '../core/checks.ts';
import { ConfigurationError, shown } from '../core/errors.ts';
import type { Attributes } from '../store/port.ts';

/** Lists of strings, written so that their literal types are inferred. TypeScript 4.9 cannot parse `<const Given>`. */
type Edges = Readonly<Record<string, readonly [] | readonly ('' | (string & {}))[]>>;

/**
 * Describes which state may follow which. A state that is only a target is a final one.
 *
 * @throws ConfigurationError when there is no state, or one without a name.
 * @example
 * ```ts
 * const payment = stateMachine({ authorised: ['captured', 'voided'], captured: ['refunded'] });
 * payment.reachable('authorised', 'refunded'); // true
 * payment.hasCycle; // false
 * ```
 */
export function stateMachine<Given extends Edges>(
  edges: Given,
): StateMachine<(keyof Given & string) | Given[keyof Given][number]> {
  const nextOf = checkedEdges(edges);
  const states = Object.freeze([...nextOf.keys()]);
  const reachedFrom = (from: string, reached = new Set<string>()): ReadonlySet<string> => {
    for (const next of nextOf.get(from) ?? []) {
      if (!reached.has(next)) reachedFrom(next, reached.add(next));
    }
    return reached;
  };
  const machine: StateMachine = {
    states,
    hasCycle: states.some((state) => reachedFrom(state).has(state)),
    has: (text): text is string => nextOf.has(text),
    predecessors: (state) => states.filter((earlier) => nextOf.get(earlier)?.has(state)),
    reachable: (from, to) => reachedFrom(from).has(to),
  };
  return Object.freeze(machine);
}

function checkedEdges(edges: Edges): ReadonlyMap<string, ReadonlySet<string>> {
  const nextOf = new Map<string, Set<string>>();
  for (const [state, targets] of Object.entries(Object(edges) as Edges)) {
    if (!Array.isArray(targets)) {
      throw new ConfigurationError(
        `what follows state "${state}" is not an array; give the names of the states`,
      );
    }
    for (const name of [state, ...targets]) {
      if (typeof name !== 'string' || name.trim() === '') {
        throw new ConfigurationError(`the name of a state is ${shown(name)}; give a non-empty string`);
      }
      nextOf.set(name, nextOf.get(name) ?? new Set());
    }
    for (const target of targets) nextOf.get(state)?.add(target);
  }
  if (nextOf.size > 0) return nextOf;
  throw new ConfigurationError('a state machine was given no states; give { paid: ["refunded"] }');
}

/** What a refused transition means. `rejected`: it can never apply any more, or is not meant to. */
export interface Refusal {
  readonly status: 'rejected' | 'failed';
  readonly reason: string;
}

const known = ['TableName', 'Key', 'attribute', 'machine', 'from', 'to', 'set', 'early'];

/**
 * A transition as an update, and how to read its refusal.
 *
 * @throws TypeError for what would otherwise reject events that are in order, without a word
 */
export function plannedTransition(input: MachineTransition<string> | PlainTransition): {
  readonly update: UpdateInput;
  refusalOf(item: Attributes | undefined): Refusal;
} {
  refuseUnknown('a transition', input, known);
  const { TableName, Key, attribute, machine, from, to, set = {}, early } = { early: undefined, ...input };
  if (machine === undefined && (from === undefined || early !== undefined)) {
    throw new TypeError(
      'a transition without a machine needs from, and has no early; give stateMachine({ … })',
    );
  }
  for (const state of from == null ? [to] : [to, from]) {
    if (machine === undefined || machine.has(state)) continue;
    throw new TypeError(`the machine has no state "${state}"; it has ${machine.states.join(', ')}`);
  }
  if (machine?.hasCycle && early === undefined) {
    throw new TypeError(
      "the machine has a cycle, so an event that comes too late looks like one that comes early; give early: 'return' or 'reject'. To keep an older event from undoing a newer one, use a condition on its version with ifFalse: 'reject' instead",
    );
  }
  const origins = from === null ? [] : from === undefined ? (machine?.predecessors(to) ?? []) : [from];
  const more = Object.entries(set).filter(([name, value]) => value !== undefined && name !== attribute);
  const update: UpdateInput = {
    TableName,
    Key,
    UpdateExpression: `SET ${['#state = :to', ...more.map((_, i) => `#set${i} = :set${i}`)].join(', ')}`,
    ConditionExpression:
      origins.length === 0
        ? 'attribute_not_exists(#state)'
        : `#state IN (${origins.map((_, i) => `:from${i}`).join(', ')})`,
    ExpressionAttributeNames: {
      '#state': attribute,
      ...Object.fromEntries(more.map(([name], i) => [`#set${i}`, name])),
    },
    ExpressionAttributeValues: {
      ':to': to,
      ...Object.fromEntries(origins.map((state, i) => [`:from${i}`, state])),
      ...Object.fromEntries(more.map(([, value], i) => [`:set${i}`, value])),
    },
    ReturnValuesOnConditionCheckFailure: 'ALL_OLD',
  };

  /**
   *   standing          means
   *   `to` itself       late: a duplicate, or another event did it
   *   absent            early, unless absence is what it needed
   *   a state behind    early: the steps between have not happened yet
   *   a state beyond    late: no way leads back
   *   no known state    a newer machine's, or not a state at all: a failure
   */
  function refusalOf(item: Attributes | undefined): Refusal {
    const standing = item?.[attribute];
    const state = standing?.S;
    if (state === to) return rejected(`late: "${attribute}" is "${to}" already`);
    if (origins.length === 0) return rejected(`late: "${attribute}" is there already`);
    const needed = origins.map((origin) => `"${origin}"`).join(' or ');
    if (machine === undefined) {
      return rejected(`"${attribute}" is not ${needed}, from which alone it may become "${to}"`);
    }
    if (standing !== undefined && (state === undefined || !machine.has(state))) {
      return { status: 'failed', reason: `"${attribute}" holds none of the machine's states` };
    }
    if (state !== undefined && !machine.reachable(state, from ?? to)) {
      return rejected(`late: "${attribute}" is "${state}", from which "${to}" is out of reach`);
    }
    const stands = state === undefined ? 'absent' : `"${state}"`;
    const reason = `early: "${attribute}" is ${stands} and "${to}" follows ${needed}`;
    return early === 'reject' ? rejected(reason) : { status: 'failed', reason };
  }
  return { update, refusalOf };
}

function rejected(reason: string): Refusal {
  return { status: 'rejected', reason };
}
