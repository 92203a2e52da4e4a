import type { SqsRecord } from '../../lib/message/record.ts';
import type { RunnerEvent } from '../../testing/aws/events.ts';
import type { Runner } from '../runner/runner.ts';
import type { LossyProxy } from './lossy-proxy.ts';
import { createOutcomePauses, isBeforeOutcome } from './pause-before-outcome.ts';
import type { NetworkFault, PlannedFault, WorkerFault } from './plan.ts';
import type { CrashPointName, PlannedCrash } from './points.ts';
import { type Arming, isCrashStep, isOutcomeStep, isPausedStep } from './worker-messages.ts';

/** How faults are injected. */
export interface Controls {
  readonly runner: Pick<Runner, 'kill' | 'pause' | 'resume' | 'tell'>;
  readonly proxy: Pick<LossyProxy, 'breakNext'>;
}

/** Injects each planned fault when so many messages are acknowledged. */
export interface FaultInjector {
  readonly kills: number;
  readonly pauses: number;
  readonly crashes: ReadonlyMap<CrashPointName, number>;
  hear(event: RunnerEvent): void;
  /** Lets go of every timer and continues whoever is stopped. */
  stop(): void;
}

export interface FaultInjectorOptions {
  readonly faults: readonly PlannedFault[];
  readonly workers: number;
  /** How long a worker is stopped, drawn between these. */
  readonly pauseMillis: readonly [least: number, most: number];
  /** Which messages are delivered twice. Given where workers tell when they settle, so that a paused one can be overtaken. */
  readonly comesTwice?: ((record: SqsRecord) => boolean) | undefined;
  readonly controls: () => Controls;
}

const longestDelayMillis = 2_000;
/** A worker paused before its outcome continues when another has finished the message, and after this at the latest. */
const longestOutcomePauseMillis = 25_000;

export function createFaultInjector(options: FaultInjectorOptions): FaultInjector {
  const { faults, workers, pauseMillis, comesTwice, controls } = options;
  const waiting: WorkerFault[] = [];
  const plannedCrashes: PlannedCrash[] = [];
  const crashes = new Map<CrashPointName, number>();
  /** Request ids by worker. */
  const running = new Map<number, string>();
  const paused = new Map<number, NodeJS.Timeout>();
  const overtakes = comesTwice !== undefined;
  const outcomePauses = createOutcomePauses(comesTwice ?? (() => false), (worker, order) =>
    controls().runner.tell(worker, order),
  );
  const timers = new Set<NodeJS.Timeout>();
  const mostPaused = Math.max(1, Math.floor(workers / 2));
  // A short run has time for one pause only. It should begin before an outcome, because that is what a fence is for.
  const placesForOutcomePauses = overtakes ? 1 : 0;
  let next = 0;
  let acknowledged = 0;
  let usualMillis = 100;
  let kills = 0;
  let pauses = 0;

  function goOn(): void {
    let armed = false;
    for (let due = faults[next]; due !== undefined && due.dueAt <= acknowledged; due = faults[next]) {
      next += 1;
      switch (due.kind) {
        case 'kill':
        case 'pause':
          waiting.push(due);
          break;
        case 'crash':
          plannedCrashes.push(due);
          armed = true;
          break;
        default:
          breakNext(due);
      }
    }
    if (armed) armAll();
  }

  function armAll(): void {
    for (let worker = 0; worker < workers; worker += 1) arm(worker);
  }

  function breakNext({ kind, fraction }: NetworkFault): void {
    // The table is called more often than the queue.
    const service = fraction < 0.7 ? 'dynamo' : 'sqs';
    const millis = fraction * longestDelayMillis;
    controls().proxy.breakNext({
      service,
      fault: kind === 'delay' ? { kind, millis } : { kind: 'drop-reply' },
    });
  }

  /** Each worker is told one planned crash per point; the first worker to reach the point crashes. */
  function arm(worker: number): void {
    const armed = [...new Map(plannedCrashes.map((planned) => [planned.point, planned])).values()];
    controls().runner.tell(worker, { type: 'sqs-once', armed } satisfies Arming);
  }

  function crashed(point: CrashPointName): void {
    crashes.set(point, (crashes.get(point) ?? 0) + 1);
    const used = plannedCrashes.findLastIndex((planned) => planned.point === point);
    if (used !== -1) plannedCrashes.splice(used, 1);
    armAll();
  }

  /** Injects a fault some time into the invocation. If the invocation has ended by then, the fault waits for another. */
  function schedule(worker: number, requestId: string): void {
    const fault = taken(
      (one) =>
        !(overtakes && isBeforeOutcome(one)) && (one.kind === 'kill' || mayPause(placesForOutcomePauses)),
    );
    if (fault === undefined) return;
    const timer = setTimeout(() => {
      timers.delete(timer);
      if (running.get(worker) !== requestId || !inflict(worker, fault)) waiting.push(fault);
    }, fault.fraction * usualMillis);
    timers.add(timer);
  }

  function inflict(worker: number, { kind, fraction }: WorkerFault): boolean {
    if (paused.has(worker)) return false;
    if (kind === 'kill') {
      kills += 1;
      running.delete(worker);
      controls().runner.kill(worker);
      return true;
    }
    if (paused.size >= mostPaused) return false;
    const [least, most] = pauseMillis;
    pause(worker, least + fraction * (most - least));
    return true;
  }

  function pause(worker: number, millis: number): void {
    pauses += 1;
    controls().runner.pause(worker);
    paused.set(worker, setTimeout(resume, millis, worker));
  }

  function mayPause(kept = 0): boolean {
    return paused.size + outcomePauses.count < mostPaused - kept;
  }

  /** Takes the first fault of this kind off the list. */
  function taken(isIt: (fault: WorkerFault) => boolean): WorkerFault | undefined {
    const place = waiting.findIndex(isIt);
    return place === -1 ? undefined : waiting.splice(place, 1)[0];
  }

  /** The worker blocks before its outcome, until the runner stops it. */
  function pausedItself(worker: number): void {
    outcomePauses.pausedItself(worker);
    if (!paused.has(worker)) pause(worker, longestOutcomePauseMillis);
  }

  /** Another worker has finished the message, so the paused one continues: its result is now too late. */
  function finished(messageId: string | undefined): void {
    const worker = outcomePauses.overtaken(messageId);
    if (worker !== undefined && paused.has(worker)) resume(worker);
  }

  function idle(worker: number): void {
    const fault = outcomePauses.missed(worker);
    if (fault !== undefined) waiting.push(fault);
  }

  function resume(worker: number): void {
    clearTimeout(paused.get(worker));
    paused.delete(worker);
    controls().runner.resume(worker);
  }

  function ended(worker: number, durationMillis: number): void {
    running.delete(worker);
    idle(worker);
    usualMillis += (durationMillis - usualMillis) / 20;
  }

  return {
    get kills() {
      return kills;
    },
    get pauses() {
      return pauses;
    },
    crashes,
    hear(event) {
      switch (event.type) {
        case 'worker-ready':
          // A fresh worker is armed with nothing.
          if (plannedCrashes.length > 0) arm(event.worker);
          return;
        case 'delivered':
          goOn();
          running.set(event.worker, event.requestId);
          outcomePauses.delivered(event.worker, event.deliveries, () =>
            overtakes && mayPause() ? taken(isBeforeOutcome) : undefined,
          );
          // A second copy comes alone and is mostly a duplicate, so a fault there would test little.
          if (event.deliveries.some(({ duplicated }) => !duplicated)) schedule(event.worker, event.requestId);
          return;
        case 'step':
          if (isCrashStep(event.step)) crashed(event.step.crashed);
          if (isPausedStep(event.step)) pausedItself(event.worker);
          if (isOutcomeStep(event.step) && event.step.event === 'completed') finished(event.step.messageId);
          return;
        case 'worker-ended':
          return idle(event.worker);
        case 'failed':
          return ended(event.worker, event.durationMillis);
        case 'answered': {
          ended(event.worker, event.durationMillis);
          acknowledged += event.acknowledged.length;
          if (!plannedCrashes.some(({ point }) => point === 'after-answer')) return;
          crashed('after-answer');
          return controls().runner.kill(event.worker);
        }
      }
    },
    stop() {
      for (const timer of timers) clearTimeout(timer);
      for (const worker of paused.keys()) resume(worker);
    },
  };
}
