import type { StepOptions } from '../api/step.ts';
import { aFunction, checkOptions, flag, number, oneOf } from '../core/checks.ts';
import { ConfigurationError, shown } from '../core/errors.ts';

const optionChecks = {
  atMostOnce: flag,
  notDone: aFunction,
  reconcile: aFunction,
  reconcileAfterSeconds: number(0, 43_200),
  abandoned: oneOf('run', 'park'),
};

const defaultReconcileAfterSeconds = 60;

/** One call of `attempt.step`, checked, with its defaults filled in. */
export interface Step extends Pick<StepOptions, 'notDone' | 'reconcile'> {
  readonly name: string;
  /** Names it in errors: `step "mail"`. */
  readonly label: string;
  readonly work: () => unknown;
  /** Its start is recorded: it has `atMostOnce` or `abandoned: 'park'`. */
  readonly mustNotRepeat: boolean;
  readonly atMostOnce: boolean;
  readonly reconcileAfterMillis: number;
}

/** @throws ConfigurationError for options that are unknown or impossible, or do not go together */
export function checkedStep(name: string, work: () => unknown, options: StepOptions = {}): Step {
  checkOptions('attempt.step', options, optionChecks, '{ atMostOnce: true }, or nothing');
  const label = `step ${shown(name)}`;
  const conflict = findConflict(options);
  if (conflict !== undefined) throw new ConfigurationError(`${label} has ${conflict}`);
  const { atMostOnce = false, reconcileAfterSeconds = defaultReconcileAfterSeconds } = options;
  return {
    name,
    label,
    work,
    mustNotRepeat: atMostOnce || options.abandoned === 'park',
    atMostOnce,
    notDone: options.notDone,
    reconcile: options.reconcile,
    reconcileAfterMillis: reconcileAfterSeconds * 1_000,
  };
}

function findConflict(options: StepOptions): string | undefined {
  const { atMostOnce, abandoned, notDone, reconcile, reconcileAfterSeconds } = options;
  if (atMostOnce !== undefined && abandoned === (atMostOnce ? 'run' : 'park'))
    return `atMostOnce: ${atMostOnce} and abandoned: '${abandoned}', which contradict each other; remove abandoned`;
  if (!atMostOnce && (reconcile || notDone))
    return `${reconcile ? 'reconcile' : 'notDone'}, which is never called without atMostOnce; add atMostOnce: true`;
  if (reconcileAfterSeconds !== undefined && !reconcile)
    return 'reconcileAfterSeconds without reconcile; add reconcile, or remove reconcileAfterSeconds';
  return undefined;
}
