import { readNamedFile } from './text-file.ts';

/** A JSON value as it is written in a file. It stays text, because parsing would round 64-bit ids. */
export interface JsonEntry {
  readonly json: string;
  /** The line where it starts, from 1. */
  readonly line: number;
}

export interface JsonFile {
  readonly entries: readonly JsonEntry[];
  /** False for JSON that is printed over several lines. */
  readonly isJsonLines: boolean;
}

/**
 * Reads the file that an option names: JSON lines, an array over several lines, or objects over several lines each.
 *
 * @param consequence - ends an error, such as `nothing was sent`
 * @throws Error that names the file and the line, without quoting it
 */
export function readJsonFile(option: string, file: string, consequence: string): JsonFile {
  const text = readNamedFile(option, file, 'a file of JSON lines');
  const lines = text
    .split('\n')
    .map((line, index) => ({ json: line.trim(), line: index + 1 }))
    .filter(({ json }) => json !== '');
  const first = lines[0]?.json ?? '';
  if (lines.length < 2 || !/^[[{]/.test(first) || syntaxErrorIn(first) === undefined) {
    const bad = lines.find(({ json }) => syntaxErrorIn(json));
    if (bad !== undefined) throw new Error(`line ${bad.line} of ${file} is no JSON; ${consequence}`);
    return { entries: lines, isJsonLines: true };
  }
  const entries = documentsOf(text).flatMap(({ json, line }) => {
    const error = syntaxErrorIn(json);
    if (error === undefined) return partsOf({ json: first.startsWith('[') ? json : `[${json}]`, line });
    throw new Error(
      `${file} has a JSON syntax error in line ${line - 1 + lineOf(error, json)}, or just before it; ${consequence}`,
    );
  });
  return { entries, isJsonLines: false };
}

/** jq prints one object after the other. Inside a document, no object follows another without a comma. */
function documentsOf(text: string): readonly JsonEntry[] {
  let nextLine = 1;
  return text.split(/(?<=\n\})(?=\s*\{)/).map((json) => {
    const line = nextLine;
    nextLine += json.split('\n').length - 1;
    return { json, line };
  });
}

/** A string, a bracket, a comma, a line break, or the text between them. */
const jsonToken = /"[^"\\]*(?:\\.[^"\\]*)*"|[[\]{},\n]|[^\s"[\]{},]+/g;

/** The items of a valid array, or the members of a valid object as `"name":value`. Only white space is removed. */
export function partsOf({ json, line: firstLine }: JsonEntry): readonly JsonEntry[] {
  const parts: JsonEntry[] = [];
  let tokens: string[] = [];
  let [line, startLine, depth] = [firstLine, firstLine, 0];
  for (const [token] of json.matchAll(jsonToken)) {
    if (token === ']' || token === '}') depth -= 1;
    if (token === '\n') line += 1;
    else if (depth === 0 || (depth === 1 && token === ',')) {
      if (tokens.length > 0) parts.push({ json: tokens.join(''), line: startLine });
      tokens = [];
    } else {
      if (tokens.length === 0) startLine = line;
      tokens.push(token);
    }
    if (token === '[' || token === '{') depth += 1;
  }
  return parts;
}

function syntaxErrorIn(text: string): Error | undefined {
  try {
    JSON.parse(text);
    return undefined;
  } catch (error) {
    return error as Error;
  }
}

/** For an unexpected token, such as after a trailing comma, JSON.parse gives no line. It is found by bisection. */
function lineOf(error: Error, text: string): number {
  const given = / \(line (\d+) column \d+\)$/.exec(error.message)?.[1];
  if (given !== undefined) return Number(given);
  const lines = text.split(/(?<=\n)/);
  let [first, last] = [1, lines.length];
  while (first < last) {
    const middle = Math.floor((first + last) / 2);
    if (syntaxErrorIn(lines.slice(0, middle).join(''))?.message.startsWith('Unexpected token')) last = middle;
    else first = middle + 1;
  }
  return first;
}
