import { Console } from 'node:console';
import { hasMethods } from '../core/checks.ts';
import { ConfigurationError, hide, shown } from '../core/errors.ts';
import { printable } from '../core/printable.ts';
import { causeNote, kindOf } from '../foreign-errors/error-summary.ts';
import { framesOf, toError } from '../foreign-errors/thrown.ts';
import { type Observer, type OnceEvent, outcomeOf, wantOnlyTrouble } from './events.ts';

/** Any logger with these three: Powertools, pino, console. */
export interface LoggerLike {
  info(message: string, fields: Record<string, unknown>): void;
  warn(message: string, fields: Record<string, unknown>): void;
  error(message: string, fields: Record<string, unknown>): void;
}

type Level = keyof LoggerLike;

/**
 * An observer that logs what became of every message: one line each, duplicates included, and for a failure the
 * error's stack and causes. Keys appear hashed; bodies and receipt handles never do. The console gets text; a
 * structured logger gets the event's fields beside the line.
 *
 * @param from the lowest level that is logged. `'warn'` leaves out what went well: completed messages and
 * duplicates. Consumers and receivers without `observers` use `logTo(console, 'warn')`.
 * @throws ConfigurationError at once, for what is no logger
 * @example
 * ```ts
 * const payments = idempotentConsumer({ scope: 'capture-payment', observers: [logTo(console)] });
 * ```
 */
export function logTo(logger: LoggerLike, from: 'info' | 'warn' = 'info'): Observer {
  if (!hasMethods(logger, 'info', 'warn', 'error')) {
    throw new ConfigurationError(
      `logTo was given ${shown(logger)}; give console, a Powertools Logger, pino or anything with info, warn and error`,
    );
  }
  const write = writerOf(logger);
  const observer: Observer = (event) => {
    const level = outcomeOf(event.type)?.level;
    // A promise of the logger's goes back to who publishes: one that rejects would be nobody's otherwise.
    return level === undefined || (level === 'info' && from === 'warn') ? undefined : write(level, event);
  };
  if (from === 'warn') wantOnlyTrouble.add(observer);
  return observer;
}

type Line = Omit<OnceEvent, 'error'> & { readonly error?: Error | undefined };

/** The console would print what follows a text a second time; pino takes the fields first and drops them behind. */
function writerOf(logger: LoggerLike): (level: Level, event: OnceEvent) => unknown {
  if (logger instanceof Console) return (level, event) => (logger as Console)[level](textOf(event));
  if ('bindings' in logger) {
    const pino = logger as unknown as Record<Level, (fields: object, message: string) => unknown>;
    return (level, { error, ...fields }) =>
      pino[level](
        error === undefined ? fields : { ...fields, err: bare(error) },
        lineOf({ ...fields, error }),
      );
  }
  return (level, event) =>
    logger[level](lineOf(event), event.error ? { ...event, error: bare(event.error) } : { ...event });
}

function lineOf({ type, trace: _, error, ...fields }: Line): string {
  const told = error === undefined ? fields : { ...fields, error: titleOf(error) };
  // Quoted where it is more than one plain word.
  const word = (value: unknown) =>
    /^[\w.:-]+$/.test(String(value)) ? value : printable(`${JSON.stringify(value)}`);
  return `sqs-once ${type}${Object.entries(told)
    .map(([name, value]) => ` ${name}=${word(value)}`)
    .join('')}`;
}

/** One error may fail every message of an event: its stack is printed once. */
const printed = new WeakSet<Error>();

/** Errors of our own making say everything in their text: a stack would lead into this package. */
const saysItAll = /^(FencedOut|KeyReused|NoKey|StillReading|Unparseable)Error$/;

/** The console shows nothing but this text, so the stack of what user code threw is part of it. */
function textOf(event: OnceEvent): string {
  const { error, ...rest } = event;
  const isThrown = event.type === 'failed' || event.type === 'parked';
  if (!isThrown || error === undefined || saysItAll.test(error.name) || printed.has(error))
    return lineOf(event);
  printed.add(error);
  return `${lineOf(rest)}\n${stackOf(error)}`;
}

const mostCauses = 5;

/** What is printed of an error. Its own fields stay out: errors of HTTP clients and SDKs carry whole requests. */
export function stackOf(error: Error, depth = 0): string {
  const { cause } = error;
  const because =
    cause === undefined || depth === mostCauses ? '' : `\nCaused by: ${stackOf(toError(cause), depth + 1)}`;
  // A stack begins with the message that the error was made with, which may be another one by now.
  const frames = framesOf(error)
    .split('\n')
    .filter((line) => /^ +at /.test(line));
  return [titleOf(error), ...frames].map(printable).join('\n') + because;
}

/** The same for loggers that write whatever an error has. */
function bare(error: Error, depth = 0): Error {
  const { name, message, stack, cause } = error;
  const hasCause = cause !== undefined && depth < mostCauses;
  const copy = new Error(message, hasCause ? { cause: bare(toError(cause), depth + 1) } : {});
  const told = { name, stack, constructor: error.constructor };
  for (const [property, value] of Object.entries(told)) hide(copy, property, value);
  const { code } = kindOf(error);
  return code === undefined ? copy : Object.assign(copy, { code });
}

function titleOf(error: Error): string {
  const { name, message } = error;
  return (message === '' ? name : `${name}: ${message}`) + causeNote(error);
}
