import type { Attempt } from '../../../lib/api/attempt.ts';
import type { Ambient } from '../../../lib/core/clock.ts';
import { leaseIsOver } from '../../../lib/core/lease.ts';
import { unfinishedSteps } from '../../../lib/core/steps.ts';
import { isNamed } from '../../../lib/foreign-errors/thrown.ts';
import { answerSteps } from '../../../lib/steps/step-answers.ts';
import type { Run, Work } from '../facts.ts';
import { bookingOptions, errorAfterWork, errorBeforeWork, listBooking } from './courier.ts';
import { claimTable } from './tables.ts';
import type { World } from './world.ts';

/** The step that must not repeat. */
export const booking = 'booking';

/** The step that a handler tries after it caught an error. */
export const fallback = 'fallback';

/** Who writes the answers for steps. */
export const answeringPerson = 'answerer';

/** Two steps side by side, then a booking. Each returns the run that did its work. */
export async function takeSteps(
  world: World,
  run: Run,
  attempt: Attempt,
  wait: () => Promise<void>,
): Promise<void> {
  const { court, faults, plan, dice } = world;
  const started = new Set<string>();
  let hasAdvanced = false;
  let isRefused = false;
  run.isExcused = () => isRefused || (hasAdvanced && attempt.signal.aborted);
  const advance = (): void => {
    hasAdvanced = true;
  };

  async function work(name: string): Promise<string> {
    started.add(name);
    world.tell(run.process.name, `${run.id} works on ${name}`);
    if (faults.strikes(plan.habits.throws / 3)) throw errorBeforeWork(world);
    court.hear('stepWorked', run, name);
    if (name === booking) listBooking(world, run);
    await wait();
    if (!faults.strikes(plan.habits.crashes / 3)) {
      advance();
      return run.id;
    }
    if (dice.percent(50)) throw errorAfterWork(world);
    run.process.crash(`crashes in ${name}`);
    return new Promise(() => {});
  }

  async function step(name: string): Promise<void> {
    try {
      await attempt.step(
        name,
        () => work(name),
        name === booking ? bookingOptions(world, run, wait, advance) : {},
      );
    } catch (error) {
      isRefused ||= !started.has(name);
      const isOurs = !started.has(name) || isNamed(error, 'StepUnknownError');
      if (!plan.catchesSteps || !isOurs) throw error;
      world.tell(run.process.name, `${run.id} catches the error of ${name}`);
      run.caught ??= error;
    }
  }

  await Promise.all([step('label'), step('mail')]);
  if (plan.steps === 'with a booking') await step(booking);
  if (run.caught !== undefined) await step(fallback);
}

/** A person answers for the steps of a dead letter whose end is unknown, before it is redriven. */
export async function answerFor(world: World, { row }: Work, ambient: Ambient): Promise<void> {
  if (row === undefined || unfinishedSteps(row).length === 0) return;
  if (row.status === 'leased' && !leaseIsOver(row.leaseEndsAt, world.agenda.nowMillis)) return;
  // A plain redrive asks the courier again.
  if (world.plan.booking === 'reconciled' && world.dice.percent(50)) return;
  const store = world.engine.claimStore(world.tables.behind(answeringPerson), claimTable, ambient);
  const status = world.dice.pick(['done', 'again'] as const);
  await answerSteps(store, row, [{ name: booking, status, result: 'by phone' }], { timeoutMillis: 1_000 });
}
