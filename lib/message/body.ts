import type { StandardSchemaV1 } from '@standard-schema/spec';
import { UnparseableError, warnOnce } from '../core/errors.ts';
import { inPlaceOf } from '../foreign-errors/causes.ts';
import { isNamed, toError } from '../foreign-errors/thrown.ts';
import type { BodySource } from './fingerprint.ts';
import { findRoundedIntegers } from './large-integers.ts';

/** How a body is read; the public options say it with types that fit together. */
export interface BodyReading<Body> {
  /** What the body must pass; its output is the body. */
  readonly schema?: StandardSchemaV1<unknown, Body> | undefined;
  /** Makes a value of the text. Without it the body is the text's value where it is JSON, else the text as it came. */
  readonly parse?: ((text: string) => unknown) | undefined;
}

/**
 * A body, and what its fingerprint is taken from: never what the schema made of it, since a schema may fill in
 * the time or a random id.
 */
export interface ParsedBody<Body> {
  readonly body: Body;
  readonly source: BodySource;
}

/**
 * Reads a record's body.
 *
 * @throws UnparseableError when `parse` or the schema refuses it. The message never quotes the body, unless the user
 * threw it on purpose: a `PoisonMessageError` or `RetryLaterError` of theirs comes as it is.
 */
export async function parseBody<Body>(text: string, reading: BodyReading<Body>): Promise<ParsedBody<Body>> {
  const { parse, schema } = reading;
  if (parse !== undefined) {
    const value = await callReader('parse', () => parse(text));
    return { body: await validated(value, schema), source: { value } };
  }
  const { value, json, notJson } = jsonOrText(text);
  warnOfRounding(json, value, reading);
  const body = schema === undefined ? (value as Body) : await validated(value, schema, notJson);
  return { body, source: { json } };
}

/** Warns once for each consumer or receiver. The digits are part of the body, so only their place is logged. */
function warnOfRounding(json: string, value: unknown, reading: object): void {
  const places = findRoundedIntegers(json, value).map((path) => ({ path }));
  if (places.length === 0) return;
  warnOnce(
    reading,
    `the body has an integer too large for a JavaScript number, and was rounded ${placesOf(places)}; to keep the digits, import largeIntegersAsStrings from sqs-once and set parse: largeIntegersAsStrings. This is logged once.`,
  );
}

export function isJson(text: string): boolean {
  return jsonOrText(text).notJson === undefined;
}

/** Text that is not JSON has the fingerprint of the same text as a JSON string. */
function jsonOrText(text: string): { value: unknown; json: string; notJson?: string } {
  const json = withoutByteOrderMark(text);
  try {
    return { value: JSON.parse(json), json };
  } catch (error) {
    return { value: text, json: JSON.stringify(text), notJson: `the body is not JSON${positionIn(error)}` };
  }
}

/** @param notJson why the value is a text, where that is the likely reason for being refused */
async function validated<Body>(
  value: unknown,
  schema: StandardSchemaV1<unknown, Body> | undefined,
  notJson?: string,
): Promise<Body> {
  if (schema === undefined) return value as Body;
  const result = await callReader('the schema', () => schema['~standard'].validate(value));
  if (result.issues === undefined) return result.value;
  throw new UnparseableError(notJson ?? `the body does not match the schema ${placesOf(result.issues)}`);
}

/** A parser's own words, and its error as a cause, may quote the body, so only the error's class is told. */
export async function callReader<Answer>(what: string, question: () => Answer): Promise<Awaited<Answer>> {
  try {
    return await question();
  } catch (thrown) {
    const error = toError(thrown);
    if (isNamed(error, 'PoisonMessageError') || isNamed(error, 'RetryLaterError')) throw error;
    throw inPlaceOf(thrown, new UnparseableError(`${what} threw ${className(error)}`));
  }
}

/** Text as `JSON.parse` takes it. */
export function withoutByteOrderMark(text: string): string {
  return text.startsWith('\ufeff') ? text.slice(1) : text;
}

/** What kind of error it is, where that is a name and no text. */
export function className(error: Error): string {
  return /^\w{1,64}$/.test(error.name) ? error.name : 'an error';
}

/** Where `JSON.parse` says it stopped. Where it quotes the text instead, its message ends otherwise. */
function positionIn(error: unknown): string {
  const position = / in JSON at position (\d+) \(line \d+ column \d+\)$/.exec(String(error))?.[1];
  return position === undefined ? '' : `: position ${position}`;
}

const mostPlaces = 5;
const longestPlace = 100;

/** Paths only: an issue's message may quote the value. */
function placesOf(issues: readonly Pick<StandardSchemaV1.Issue, 'path'>[]): string {
  const places = new Set(
    issues.map(({ path = [] }) => (path.length === 0 ? 'as a whole' : `at ${pointer(path)}`)),
  );
  const shown = [...places].slice(0, mostPlaces);
  const more = places.size - shown.length;
  return shown.join(', ') + (more > 0 ? ` and ${more} more places` : '');
}

function pointer(path: NonNullable<StandardSchemaV1.Issue['path']>): string {
  const steps = path.map((step) => `/${placeName(String(typeof step === 'object' ? step.key : step))}`);
  return steps.join('').slice(0, longestPlace);
}

/** A name as a schema's author writes it, or a place in a list. In a map the names are data: mail addresses, cards. */
function placeName(name: string): string {
  return /^([A-Za-z_$][\w$]*|\d{1,6})$/.test(name) ? name : '*';
}
