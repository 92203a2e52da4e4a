import { AsyncLocalStorage } from 'node:async_hooks';
import { expect, test, vi } from 'vitest';
import { createGate } from '../../lib/invocation/gate.ts';
import { handClock } from '../support/hand-clock.ts';

const invocation = { outOfTime: new Promise<void>(() => {}), settings: { store: handClock() } };

test('gates share one AsyncLocalStorage, since Node.js 22 visits each of them for every promise', () => {
  using run = vi.spyOn(AsyncLocalStorage.prototype, 'run');
  for (let gates = 0; gates < 10; gates += 1) createGate().inside(() => {});
  expect(new Set(run.mock.contexts).size).toBe(1);
});

test('user code does not wait at the gates that it is inside, but at any other', () => {
  const gates = [createGate(), createGate(), createGate()] as const;
  for (const gate of gates) gate.enter('alone', invocation);
  const [outer, inner] = gates;
  const waits = outer.inside(() =>
    inner.inside(() => gates.map((gate) => gate.enter('beside', invocation) instanceof Promise)),
  );
  expect(waits).toEqual([false, false, true]);
});
