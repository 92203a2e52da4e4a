import { warnOnce } from '../core/errors.ts';
import { processWide } from '../core/process-wide.ts';

/** The names of steps may hold ids, so one mistake can have any number of texts. */
const mostWarningsOfTopic = 50;

const textsByTopic = processWide('step-warnings', () => new Map<string, Set<string>>());

/** Warns once per process and text. */
export function warnOfStep(topic: string, text: string): void {
  const texts = textsByTopic.get(topic) ?? new Set();
  if (texts.size === mostWarningsOfTopic) return;
  textsByTopic.set(topic, texts.add(text));
  warnOnce(text, text);
}

/** Warns of the first member of a stored result that JSON has emptied or garbled. Never throws. */
export function warnOfGarbledResult(label: string, result: unknown): void {
  const member = findGarbledMember(result);
  if (member === undefined) return;
  warnOfStep(
    'garbled result',
    `${label} returned a value that JSON does not keep: ${member}. Return plain objects, arrays and strings`,
  );
}

const emptiedTypes =
  /^((Weak)?(Map|Set)|(Shared)?ArrayBuffer|Blob|File|Error|DOMException|Promise|RegExp|Headers|URLSearchParams|FormData|.*(Iterator|Generator))$/;

function findGarbledMember(result: unknown): string | undefined {
  const paths = new Map<unknown, string>();
  let found: string | undefined;

  function visit(this: Record<string, unknown>, key: string, value: unknown): unknown {
    if (found !== undefined || typeof value !== 'object' || value === null) return undefined;
    const path = paths.has(this) ? paths.get(this) + pathPart(this, key) : 'result';
    const type = Object.prototype.toString.call(value).slice('[object '.length, -1);
    // `value` has been through `toJSON`, which makes a plain object of a Buffer.
    if (ArrayBuffer.isView(this[key])) found = `${path} (bytes)`;
    else if (emptiedTypes.test(type)) found = `${path} (${type})`;
    paths.set(value, path);
    return found === undefined ? value : undefined;
  }

  try {
    JSON.stringify(result, visit);
  } catch {
    // The work is done, so a result that cannot be read a second time must not fail it.
  }
  return found;
}

/** A key that is no identifier may be data, such as a mail address. */
function pathPart(holder: unknown, key: string): string {
  if (Array.isArray(holder)) return `[${key}]`;
  return /^[A-Za-z_$][\w$]{0,31}$/.test(key) ? `.${key}` : '.*';
}
