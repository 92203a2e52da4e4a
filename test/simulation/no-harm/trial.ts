import { Dice } from '../world/dice.ts';

/** A consumer as it is before sqs-once is added. */
export interface Setting {
  readonly order: 'loop' | 'side by side';
  readonly answer: 'failure list' | 'settled results' | 'throws';
  /** `undefined` without a dead-letter queue. */
  readonly receives: number | undefined;
  readonly visibilitySeconds: number;
  readonly timeoutSeconds: number;
  readonly batchSize: number;
  readonly partialResponses: boolean;
  readonly fifo: boolean;
}

export const forms = ['wrapHandler', 'perRecord', 'middleware', 'consumeOnce'] as const;
export type Form = (typeof forms)[number];

/** What goes wrong. An outage begins with the trial; the other faults hit the message `victim`. */
export type Fault =
  | { readonly kind: 'outage' | 'slow outage'; readonly seconds: number }
  | { readonly kind: 'throws' | 'crash' | 'timeout'; readonly victim: number; readonly times: number };

/** One consumer and one fault, to be run with and without sqs-once. */
export interface Trial {
  readonly seed: number;
  readonly setting: Setting;
  readonly form: Form;
  readonly fault: Fault;
  readonly messages: number;
  /** The share of the function's timeout that a healthy batch needs at most. */
  readonly load: number;
  readonly retentionSeconds: number;
  /** Invocations end so much before the function's timeout. */
  readonly unusedSeconds?: number;
}

const rows = [
  ['loop', 'failure list', 3, 300, 120, 10, true, false],
  ['loop', 'failure list', 3, 1_800, 300, 10, true, false],
  ['loop', 'failure list', 3, 900, 900, 10, false, false],
  ['side by side', 'failure list', 5, 1_830, 300, 50, true, false],
  ['side by side', 'failure list', undefined, 30, 30, 10, true, false],
  ['side by side', 'settled results', 2, 15, 10, 10, true, false],
  ['side by side', 'throws', 5, 30, 5, 10, false, false],
  ['side by side', 'throws', 4, 60, 60, 10, false, false],
  ['loop', 'throws', 8, 30, 25, 1, false, false],
  ['loop', 'throws', 3, 300, 300, 1, false, false],
  ['loop', 'throws', undefined, 600, 60, 1, false, false],
  ['loop', 'throws', 1, 40, 30, 1, false, true],
] as const;

/** Settings of consumers in public repositories. */
export const realSettings: readonly Setting[] = rows.map(
  ([order, answer, receives, visibilitySeconds, timeoutSeconds, batchSize, partialResponses, fifo]) => ({
    order,
    answer,
    receives,
    visibilitySeconds,
    timeoutSeconds,
    batchSize,
    partialResponses,
    fifo,
  }),
);

/** A third of the trials have a real setting. */
export function drawTrial(seed: number): Trial {
  // The first numbers of neighbouring seeds are alike.
  const dice = new Dice(Math.imul(seed, 0x9e3779b1));
  const setting = dice.percent(33) ? dice.pick(realSettings) : drawSetting(dice);
  const messages = dice.pick([1, 3, 10, 10, 14]);
  const retrySeconds = (setting.receives ?? 12) * setting.visibilitySeconds;
  const isShortLived = !setting.fifo && setting.receives !== undefined && dice.percent(10);
  return {
    seed,
    setting,
    messages,
    form: dice.pick(forms),
    fault: drawFault(dice, setting, messages),
    load: dice.pick([0.01, 0.1, 0.4, setting.timeoutSeconds >= 30 ? 0.85 : 0.4]),
    retentionSeconds: isShortLived ? Math.max(60, 2 * retrySeconds) : 4 * 86_400,
  };
}

function drawSetting(dice: Dice): Setting {
  const timeoutSeconds = dice.pick([5, 6, 10, 30, 60, 300, 900]);
  const fifo = dice.percent(20);
  return {
    order: fifo ? 'loop' : dice.pick(['loop', 'side by side']),
    answer: dice.pick(['failure list', 'settled results', 'throws']),
    receives: dice.percent(15) ? undefined : dice.pick([1, 2, 2, 3, 3, 4, 5, dice.whole(6, 14)]),
    visibilitySeconds: timeoutSeconds * dice.pick([1, 1, 2, 6]) + dice.pick([0, 0, 1, 5]),
    timeoutSeconds,
    batchSize: dice.pick([1, 5, 10, 10, fifo ? 10 : 50]),
    partialResponses: dice.percent(50),
    fifo,
  };
}

function drawFault(dice: Dice, { receives = 12, visibilitySeconds }: Setting, messages: number): Fault {
  const victim = dice.whole(0, messages - 1);
  const seconds = dice.whole(1, receives * visibilitySeconds);
  const always = 1_000_000;
  return dice.pick<Fault>([
    { kind: 'outage', seconds },
    { kind: 'slow outage', seconds },
    { kind: 'throws', victim, times: dice.whole(1, receives) },
    { kind: 'throws', victim, times: always },
    { kind: 'crash', victim, times: 1 },
    { kind: 'crash', victim, times: always },
    { kind: 'timeout', victim, times: 1 },
    { kind: 'timeout', victim, times: always },
  ]);
}
