import { types } from 'node:util';
import { printable } from './printable.ts';
import { processWide } from './process-wide.ts';

/** What an error of ours may know besides its message. */
export interface ErrorDetails {
  readonly cause?: unknown;
  readonly scope?: string;
  /** Kept out of logs: the property is not enumerable. */
  readonly key?: string;
}

/** What every error of ours has. */
class OnceError extends Error {
  declare readonly scope?: string;
  declare readonly key?: string;

  constructor(message: string, details: ErrorDetails = {}) {
    super(message, details);
    if (details.scope !== undefined) this.scope = details.scope;
    if (details.key !== undefined) hide(this, 'key', details.key);
  }
}

/** Sets what a logger does not show. */
export function hide(error: Error, property: string, value: unknown): void {
  Object.defineProperty(error, property, { value, enumerable: false, writable: true, configurable: true });
}

/**
 * A class with its name on the prototype, as JavaScript's own errors have it: the stack begins with the name, a
 * minified bundle keeps it, and a subclass with another name is still recognised by `isNamed`.
 */
function errorNamed(name: string): typeof OnceError {
  const brand = Symbol.for(`sqs-once.${name}`);
  class Named extends OnceError {}
  Object.defineProperty(Named.prototype, brand, { value: true });
  // `instanceof` also holds for an error of another loaded copy. A user's subclass keeps the usual meaning.
  Object.defineProperty(Named, Symbol.hasInstance, {
    value(this: typeof Named, value: unknown): boolean {
      if (Object.getPrototypeOf(this) === Named) return brand in Object(value);
      return Function.prototype[Symbol.hasInstance].call(this, value);
    },
  });
  hide(Named.prototype, 'name', name);
  return Named;
}

/** The toolkit was set up in a way that cannot work. The message says what was given and what would do. */
export class ConfigurationError extends errorNamed('ConfigurationError') {}

/**
 * This attempt no longer holds its claim: another one took over, or the invocation ran out of time. Nothing
 * it collected is written or sent.
 */
export class FencedOutError extends errorNamed('FencedOutError') {}

/**
 * The provider may have forgotten the effect key by now and would do the effect again. The message is parked
 * for a person to decide.
 */
export class EffectKeyExpiredError extends errorNamed('EffectKeyExpiredError') {}

/**
 * A step that must not repeat failed, but its provider may have done the work. The message is not done, also if the
 * handler catches this error: a later attempt calls the step's `reconcile`, or it is parked with the reason `step-unknown`.
 */
export class StepUnknownError extends errorNamed('StepUnknownError') {}

/** The handler uses a step or the SQL inbox wrongly. Another attempt would only repeat work, so the message is parked. */
export class StepUsageError extends TypeError {
  override name = 'StepUsageError';
}

/** The handler went past a fixed limit. Another attempt would meet it again, so the message is parked at once. */
export class LimitExceededError extends TypeError {
  override name = 'LimitExceededError';
}

/** A whole-event handler failed a message without giving an error for that message. */
export class UnexplainedFailure extends Error {}

/** The key was used before with another payload. */
export class KeyReusedError extends errorNamed('KeyReusedError') {}

/** The message has no usable key, so it cannot be protected and does not run. */
export class NoKeyError extends errorNamed('NoKeyError') {}

/** The body is not what `schema` or `parse` reads. Its message names a place in the body, never what stands there. */
export class UnparseableError extends errorNamed('UnparseableError') {}

/** One of the attempt's own writes whose condition did not hold. */
export interface RejectedCondition {
  /** Place of the write among those the attempt collected, from 0. */
  readonly index: number;
  /** The item that stood there, where the write asked for it. */
  readonly item: Readonly<Record<string, unknown>> | undefined;
}

/** `parse` or `schema` had not finished when the attempt had to stop, so the handler was never called. */
export class StillReadingError extends Error {
  override readonly name = 'StillReadingError';

  constructor() {
    super('the body was still being read when the time ran out');
  }
}

/** A condition of the attempt's own writes did not hold, so nothing of the transaction was applied. */
export class TransactionRejectedError extends errorNamed('TransactionRejectedError') {
  /** Place of the first refused write among those the attempt collected, from 0. */
  readonly index: number;
  /** The item that stood there, where the write asked for it. Not enumerable: it is the user's data. */
  declare readonly item: RejectedCondition['item'];
  /** Every refused write, in order, at least one. Not enumerable. */
  declare readonly failures: readonly RejectedCondition[];

  constructor(
    message: string,
    failures: readonly [RejectedCondition, ...RejectedCondition[]],
    details?: ErrorDetails,
  ) {
    super(message, details);
    this.index = failures[0].index;
    hide(this, 'item', failures[0].item);
    hide(this, 'failures', failures);
  }
}

/**
 * Thrown by a handler (or by `parse`) for a message that can never succeed: it is parked at once with this
 * message as the reason, whatever attempts are left.
 *
 * @example
 * ```ts
 * if (order.currency === 'XXX') throw new PoisonMessageError('no such currency');
 * ```
 */
export class PoisonMessageError extends errorNamed('PoisonMessageError') {}

/** The longest SQS keeps a received message out of sight. */
const longestVisibilitySeconds = 43_200;

/**
 * Thrown by a handler (or by `parse`) to have the message back later. The attempt is not counted.
 *
 * @throws TypeError when `afterSeconds` is not a number from 0 to 43,200 (12 hours, the longest SQS hides a
 * message). A fraction is rounded up to whole seconds. SQS counts from the receive, so the message is back after 10 hours
 * at the latest. More than 43,200 parks the message with the reason `limit-exceeded`.
 * @example
 * ```ts
 * if (response.status === 429) throw new RetryLaterError({ afterSeconds: 30 });
 * ```
 */
export class RetryLaterError extends errorNamed('RetryLaterError') {
  /** When the message is wanted back, whole seconds from now. */
  readonly afterSeconds: number;

  constructor(wanted: { readonly afterSeconds: number; readonly cause?: unknown }) {
    const { afterSeconds, cause } = wanted ?? {};
    if (
      typeof afterSeconds !== 'number' ||
      !(afterSeconds >= 0 && afterSeconds <= longestVisibilitySeconds)
    ) {
      const isTooLong = typeof afterSeconds === 'number' && afterSeconds > longestVisibilitySeconds;
      throw new (isTooLong ? LimitExceededError : TypeError)(
        `afterSeconds is ${shown(afterSeconds)}; give a number from 0 to ${longestVisibilitySeconds}, the longest SQS hides a message`,
      );
    }
    super(`retry after ${afterSeconds} s`, cause === undefined ? {} : { cause });
    this.afterSeconds = Math.ceil(afterSeconds);
  }
}

/** The table did not answer, or asked to slow down. Nothing is known to be wrong with the message. */
export class StoreUnavailableError extends errorNamed('StoreUnavailableError') {}

/** A value in an error's text, without calling anything of the value's own. */
export function shown(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value === 'function') return 'a function';
  if (typeof value !== 'object' || value === null) return String(value);
  return !types.isProxy(value) && Array.isArray(value) ? 'an array' : 'an object';
}

const warned = processWide('warnings', () => new Set<unknown>());

/** Says a thing once per process and topic: what it concerns is the deployment, not one message. */
export function warnOnce(topic: string | object, text: string): void {
  if (warned.has(topic)) return;
  warned.add(topic);
  console.warn(`sqs-once: ${printable(text)}`);
}
