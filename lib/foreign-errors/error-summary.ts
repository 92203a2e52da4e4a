import { causesOf, readCauses } from './causes.ts';
import type { Cause } from './clients.ts';
import { httpStatusesOf } from './reply.ts';
import { toError } from './thrown.ts';

const longestMessage = 1_024;
const mostCausesNamed = 4;

/** The name and message of whatever was thrown, with its causes, as text that AWS takes. A row must stay small. */
export function errorSummary(thrown: unknown): { readonly name: string; readonly message: string } {
  const error = toError(thrown);
  const note = causeNote(error);
  return {
    name: storable(error.name, 256),
    message: storable(error.message, longestMessage - note.length) + note,
  };
}

/**
 * What follows an error's message: its HTTP status and code, and the class and code of its causes, unless it names them.
 * `fetch failed` gets ` (caused by Error ECONNREFUSED)`. The messages of causes stay out: they quote URLs and bodies.
 */
export function causeNote(error: Error): string {
  const isNews = (word: string | undefined) => word !== undefined && !error.message.includes(word);
  const [own, ...behind] = causesOf(error).map(kindOf);
  const named = behind
    .filter(({ className, code }) => isNews(className) || isNews(code))
    .map(({ className = 'Error', code }) => (code === undefined ? className : `${className} ${code}`));
  // Of a long chain, the end says most.
  const causes = [...new Set(named)].slice(-mostCausesNamed);
  const notes = [];
  const [status] = readCauses(error, httpStatusesOf).map(String);
  if (status !== undefined && !new RegExp(`\\b${status}\\b`).test(error.message))
    notes.push(`status ${status}`);
  if (isNews(own?.code) && own?.code !== status) notes.push(`code ${own?.code}`);
  if (causes.length > 0) notes.push(`caused by ${causes.join(', ')}`);
  return notes.length === 0 ? '' : ` (${notes.join(', ')})`;
}

interface ErrorKind {
  /** Absent for a plain `Error`. */
  readonly className?: string | undefined;
  readonly code?: string | undefined;
}

/** The class and code of an error, where they are single words. Never throws. */
export function kindOf(error: Error | Cause): ErrorKind {
  try {
    const { name, code, stack } = error as Cause;
    // A cause may be any object, and the `name` of a customer is no class.
    const names = typeof stack === 'string' ? [name, error.constructor?.name] : [];
    // A DOMException's number only repeats its name.
    const hasCode = isWord(code) || (Number.isSafeInteger(code) && !(error instanceof DOMException));
    return {
      className: names.filter(isWord).find((word) => word !== 'Error' && word !== 'Object'),
      code: hasCode ? String(code) : undefined,
    };
  } catch {
    return {};
  }
}

function isWord(value: unknown): value is string {
  return typeof value === 'string' && /^[\w./-]{1,64}$/.test(value);
}

// biome-ignore lint/suspicious/noControlCharactersInRegex: SQS refuses a message with any of these
const refusedBySqs = /[\u0000-\u0008\u000b\u000c\u000e-\u001f\ufffe\uffff]/g;

function storable(text: string, longest: number): string {
  // Cutting may halve a surrogate pair, so lone halves are replaced last.
  return text.slice(0, longest).replace(refusedBySqs, '\ufffd').toWellFormed();
}

/** What a failure leaves in the row, for people: never a body, never a parser's text. */
export function lastErrorOf(error: unknown): { lastError?: string } {
  if (error === undefined) return {};
  const { name, message } = errorSummary(error);
  return { lastError: typeof error === 'string' ? message : `${name}: ${message}` };
}
