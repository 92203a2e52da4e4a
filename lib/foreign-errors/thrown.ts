// Reads what user code or a library threw, which can be any value.
import { types } from 'node:util';
import { hide, shown } from '../core/errors.ts';
import { readCauses } from './causes.ts';
import { redact } from './redact.ts';
import { httpStatusesOf } from './reply.ts';

/**
 * Whether something thrown is the error of that name, or a subclass of it, from this copy of the package or
 * another. Total: a hostile Proxy or getter is no error of ours.
 */
export function isNamed(error: unknown, name: string): boolean {
  // Bounded, because a Proxy may name itself as its own prototype.
  const deepest = 20;
  try {
    let link: unknown = error;
    for (let depth = 0; depth < deepest && typeof link === 'object' && link !== null; depth += 1) {
      if ((link as { name?: unknown }).name === name) return true;
      link = Object.getPrototypeOf(link);
    }
    return false;
  } catch {
    return false;
  }
}

/**
 * When something thrown asks for its message back, in seconds; `undefined` when it does not. By name and by a
 * usable number: an error of the user's may bear the same name.
 */
export function wantedBackAfterSeconds(thrown: unknown): number | undefined {
  if (!isNamed(thrown, 'RetryLaterError')) return undefined;
  try {
    const { afterSeconds } = thrown as { afterSeconds?: unknown };
    return typeof afterSeconds === 'number' && afterSeconds >= 0 ? afterSeconds : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Whatever was thrown, as an error that is safe to read, log and store. An error comes back as it is, but of a
 * `SyntaxError` only its class and stack, also where it is the cause of another error: `JSON.parse` quotes the text it
 * was given, such as a body. URLs and the values of queries are left out too. Anything that is no error
 * becomes the cause of a new error.
 */
export function toError(thrown: unknown): Error {
  if (!isSafeError(thrown)) return new Error(redact(messageOf(thrown)), { cause: thrown });
  try {
    return unquoting(thrown, 0);
  } catch {
    // A field of its own refuses to be read, so no logger reads it either.
    return thrown;
  }
}

const mostCauses = 10;

/** The same copy each time: loggers print an error once, however many messages it fails. */
const copies = new WeakMap<Error, Error>();

function unquoting(error: Error, depth: number): Error {
  const known = copies.get(error);
  if (known !== undefined) return known;
  const copy = copyWithoutQuotes(error, depth);
  if (copy === undefined) return error;
  copies.set(error, copy);
  return copy;
}

/** Nothing where there is nothing to leave out. */
function copyWithoutQuotes(error: Error, depth: number): Error | undefined {
  if (error.name === 'SyntaxError') return withoutParsedText(error);
  let { cause } = error;
  if (isSafeError(cause)) cause = depth < mostCauses ? unquoting(cause, depth + 1) : undefined;
  if (isFailedQuery(error)) {
    const copy = withMessage(error, `Failed query: ${error.query}`);
    hide(copy, 'params', error.params);
    return Object.assign(copy, { cause });
  }
  const message = redact(requoted(error, cause), error);
  if (cause !== error.cause) return Object.assign(withMessage(error, message), { cause });
  return message === error.message ? undefined : withMessage(error, message);
}

/** An error often repeats the message of its cause. It then repeats the copy's instead. */
function requoted({ message, cause }: Error, copy: unknown): string {
  if (!isSafeError(cause) || !isSafeError(copy) || cause.message === '') return message;
  return message.replaceAll(cause.message, () => copy.message);
}

function withoutParsedText(error: Error): Error {
  const copy = withFramesOf(error, new SyntaxError('the text cannot be parsed'));
  // The AWS SDK throws the parser's error for a gateway's error page.
  const [status] = readCauses(error, httpStatusesOf);
  if (status !== undefined) hide(copy, 'response', { status });
  return copy;
}

/** A copy of an error with another message. It keeps the class and the fields, which observers may test. */
export function withMessage(error: Error, message: string): Error {
  const copy = new Error(message, error.cause === undefined ? {} : { cause: error.cause });
  // The getters of a DOMException work on no other object.
  if (!(error instanceof DOMException)) Object.setPrototypeOf(copy, Object.getPrototypeOf(error));
  hide(copy, 'name', error.name);
  // Hidden fields too, such as the `response` of got's errors.
  for (const field of Reflect.ownKeys(error)) {
    const value = field === 'message' ? message : Reflect.get(error, field);
    const enumerable = Object.prototype.propertyIsEnumerable.call(error, field);
    Object.defineProperty(copy, field, { value, enumerable, writable: true, configurable: true });
  }
  return withFramesOf(error, copy);
}

function withFramesOf(error: Error, copy: Error): Error {
  hide(copy, 'stack', String(copy) + framesOf(error));
  return copy;
}

/** Drizzle's error. Its message lists the query's parameters, which come from the body. */
function isFailedQuery(error: Error): error is Error & { readonly query: unknown; readonly params: unknown } {
  return error.message.includes('\nparams: ') && 'query' in error && 'params' in error;
}

/** Where an error was thrown, a line for each call. What the message quotes may look like one. */
export function framesOf({ message, stack }: Error): string {
  const text = String(stack);
  const place = text.indexOf(message);
  return /\n +at [\s\S]*/.exec(place < 0 ? text : text.slice(place + message.length))?.[0] ?? '';
}

/**
 * An error of this realm or another, whose name, message and stack can be read. Not a Proxy: it may answer
 * otherwise the next time. A `DOMException`, such as an abort, is a native error in newer Node only.
 */
function isSafeError(thrown: unknown): thrown is Error {
  try {
    if (types.isProxy(thrown)) return false;
    if (!types.isNativeError(thrown) && !(thrown instanceof Error)) return false;
    return typeof thrown.name === 'string' && typeof thrown.message === 'string' && thrown.stack !== null;
  } catch {
    return false;
  }
}

function messageOf(thrown: unknown): string {
  if (typeof thrown === 'string') return thrown;
  try {
    const { message } = thrown as { message?: unknown };
    if (typeof message === 'string') return message;
  } catch {
    // Nothing to read: null, undefined, or an object that refuses.
  }
  return `${shown(thrown)} was thrown`;
}
