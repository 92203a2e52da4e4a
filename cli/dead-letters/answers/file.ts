// The file of `dlq redrive --answers`.
import { isDeepStrictEqual } from 'node:util';
import { partsOf, readJsonFile } from '../../terminal/json-file.ts';
import { counted } from '../../terminal/output.ts';
import type { AnswersFor } from './answering.ts';
import { type AnswerLine, exampleLine, readAnswerLine } from './file-line.ts';

export interface AnswersFile {
  readonly path: string;
  /** The lines for each message id. */
  readonly byId: ReadonlyMap<string, readonly AnswerLine[]>;
}

const mostProblems = 10;

/**
 * Reads and checks the whole file.
 *
 * @throws Error that names the lines which are bad or contradict each other
 */
export function readAnswersFile(path: string): AnswersFile {
  const entries = readJsonFile(
    '--answers',
    path,
    `give JSON lines such as ${exampleLine}. Nothing was changed`,
  ).entries.flatMap((entry) => (entry.json.startsWith('[') ? partsOf(entry) : [entry]));
  const lines: AnswerLine[] = [];
  const problems = entries.length === 0 ? [`${path} has no answers`] : [];
  const firstAbout = new Map<string, AnswerLine>();
  for (const entry of entries) {
    try {
      const line = readAnswerLine(entry);
      refuseContradiction(line, firstAbout);
      lines.push(line);
    } catch (error) {
      problems.push(`line ${entry.line} of ${path}: ${(error as Error).message}`);
    }
  }
  if (problems.length === 0) return { path, byId: Map.groupBy(lines, ({ id }) => id) };
  const more = problems.length > mostProblems ? [`and ${problems.length - mostProblems} more`] : [];
  throw new Error(
    [
      ...problems.slice(0, mostProblems),
      ...more,
      `Nothing was changed. An answer looks like this: ${exampleLine}`,
    ].join('\n'),
  );
}

/** Two messages with the same scope and key are one piece of work, so their answers must agree too. */
function refuseContradiction(line: AnswerLine, firstAbout: Map<string, AnswerLine>): void {
  const { id, scope, key, answer } = line;
  const subjects = { message: id, ...(key !== undefined && { key: [scope, key] }) };
  for (const [kind, subject] of Object.entries(subjects)) {
    const about = JSON.stringify([subject, answer.name]);
    const first = firstAbout.get(about) ?? line;
    firstAbout.set(about, first);
    if (!isDeepStrictEqual(first.answer, answer))
      throw new Error(`it contradicts line ${first.line}, which answers for the same ${kind} and step`);
  }
}

export function answersFromFile({ byId }: AnswersFile): AnswersFor {
  return ({ messageId, once }) => {
    const lines = byId.get(messageId) ?? [];
    const mixedUp = lines.find(({ key }) => key !== undefined && key !== (once?.key ?? key));
    if (mixedUp !== undefined)
      throw new Error(`line ${mixedUp.line} has its id, but another key; compare the line with the export`);
    // A line may be there twice.
    return [...new Map(lines.map(({ answer }) => [answer.name, answer])).values()];
  };
}

/** The numbers of the lines that name none of these messages, in order. */
export function unmatchedLines(
  { byId }: AnswersFile,
  found: readonly { readonly messageId: string }[],
): readonly number[] {
  const ids = new Set(found.map(({ messageId }) => messageId));
  const lines = [...byId.values()].flat().filter(({ id }) => !ids.has(id));
  return [...new Set(lines.map(({ line }) => line))].toSorted((one, other) => one - other);
}

export function unmatchedNotes(
  { path }: AnswersFile,
  lines: readonly number[],
  endedEarly: boolean,
): readonly string[] {
  if (lines.length === 0) return [];
  const subject = `${counted(lines.length, 'line')} of ${path}`;
  if (endedEarly) return [`${subject} had not matched when the command ended: ${rangesOf(lines)}.`];
  return [
    `${subject} matched nothing: ${rangesOf(lines)}.`,
    'Such a message was already redriven or deleted, does not pass your filters, or is hidden for a minute by a command that was killed.',
    'If it was parked again, it has a new id: export it, and ask the provider about the latest call.',
  ];
}

/** `1-3, 7`. */
function rangesOf(numbers: readonly number[]): string {
  const runs = Map.groupBy(numbers, (number, index) => number - index).values();
  return Array.from(runs, (run) => (run.length === 1 ? run[0] : `${run[0]}-${run.at(-1)}`)).join(', ');
}
