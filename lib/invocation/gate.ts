import { AsyncLocalStorage } from 'node:async_hooks';
import { whenOver } from '../core/clock.ts';
import { processWide } from '../core/process-wide.ts';
import { type GateInvocation, type Leave, limitPlace, type Mode, type Place } from './place.ts';

/**
 * A readers-writer lock around user code. Most attempts run beside each other. An attempt after a crash runs alone: if
 * its message crashes the worker again, no other message loses an attempt.
 *
 *   beside  beside  beside ─┐
 *                           ├─ all done ─▶ alone ─▶ done ─▶ all that wait to run beside each other ─▶ alone …
 *   alone waits, newcomers wait behind it ─┘
 *
 * The gate belongs to the process, not to an invocation: a crash takes everything in the process with it. Each worker
 * thread has its own, though. A thread that loops for ever could not release a shared lock, and would stop all others.
 */
export interface Gate {
  /** Takes a place and returns how to leave it, or `undefined` if the invocation's time ran out first. */
  enter(mode: Mode, invocation: GateInvocation): Leave | Promise<Leave | undefined>;
  /**
   * Runs user code that has a place. `enter` never waits inside it: a consumer that is called by another consumer's
   * handler would deadlock with that handler.
   */
  inside<Result>(userCode: () => Result): Result;
}

/**
 * The gates whose user code is running. They share one storage: a nested consumer makes a gate for each event, and
 * Node.js 22 keeps every storage for good and visits it for each new promise.
 */
const within = new AsyncLocalStorage<readonly Gate[]>();

export function createGate(): Gate {
  const running: Record<Mode, Set<Place>> = { beside: new Set(), alone: new Set() };
  /** Those that wait, in order. */
  const waiting: Record<Mode, (() => void)[]> = { beside: [], alone: [] };

  const hasWaiters = () => waiting.alone.length + waiting.beside.length > 0;
  const isFree = (mode: Mode) => running.alone.size === 0 && (mode === 'beside' || running.beside.size === 0);

  /** The two modes alternate, so that neither starves the other. */
  function admitNext(left: Mode): void {
    const next: Mode =
      waiting.alone.length === 0 || (left === 'alone' && waiting.beside.length > 0) ? 'beside' : 'alone';
    if (isFree(next)) {
      for (const admit of waiting[next].splice(0, next === 'alone' ? 1 : waiting.beside.length)) admit();
    }
    limitPlaces();
  }

  /** Most places are left before anybody waits for them, and need no timer. */
  function limitPlaces(): void {
    if (hasWaiters()) for (const place of [...running.beside, ...running.alone]) limitPlace(place);
  }

  function take(mode: Mode, { settings }: GateInvocation): Leave {
    const place: Place = {
      ambient: settings.store.ambient,
      leave() {
        if (!running[mode].delete(place)) return;
        place.cancelLimit?.();
        if (hasWaiters()) admitNext(mode);
      },
    };
    running[mode].add(place);
    return place.leave;
  }

  function waitFor(mode: Mode, invocation: GateInvocation): Promise<Leave | undefined> {
    return new Promise((resolve) => {
      const admit = () => {
        cancelGiveUp();
        resolve(take(mode, invocation));
      };
      waiting[mode].push(admit);
      const cancelGiveUp = whenOver(invocation.outOfTime, () => {
        waiting[mode].splice(waiting[mode].indexOf(admit), 1);
        resolve(undefined);
        admitNext('beside');
      });
      limitPlaces();
    });
  }

  const gate: Gate = {
    inside: (userCode) => within.run([...(within.getStore() ?? []), gate], userCode),
    enter(mode, invocation) {
      if (within.getStore()?.includes(gate)) return () => {};
      return waiting.alone.length === 0 && isFree(mode) ? take(mode, invocation) : waitFor(mode, invocation);
    },
  };
  return gate;
}

/** The gate of this process, or of this worker thread. */
export const processGate = processWide('gate', createGate);
