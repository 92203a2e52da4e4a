import { shown } from '../../../lib/core/errors.ts';
import type { StepAnswer } from '../../../lib/steps/step-answers.ts';
import { encodeResult } from '../../../lib/steps/step-result.ts';
import { type JsonEntry, partsOf } from '../../terminal/json-file.ts';
import { checkStepName, doneAnswer } from '../steps.ts';

/** One line of a file of answers. */
export interface AnswerLine {
  readonly line: number;
  /** The message's id in the dead-letter queue. A message that is parked again has another one. */
  readonly id: string;
  /** Scope and key select nothing. Where a line has them, they show a mix-up. */
  readonly scope: string | undefined;
  readonly key: string | undefined;
  readonly answer: StepAnswer;
}

export const exampleLine = '{"id":"…","step":"courier","done":true,"result":{"trackingId":"T1"}}';

/**
 * Reads one answer. Other members are ignored, so a line of the export with `done` added is an answer.
 *
 * @throws Error that says what is wrong, without quoting a key or a result
 */
export function readAnswerLine(entry: JsonEntry): AnswerLine {
  if (!entry.json.startsWith('{')) throw new Error('it is not a JSON object');
  const members = membersOf(entry);
  const { id, scope, key, step, unknownSteps, done }: Record<string, unknown> = JSON.parse(entry.json);
  if (typeof id !== 'string' || id.trim() === '')
    throw new Error('"id" must be the id from dlq export; a key does not say which call you asked about');
  const name = step ?? onlyStepOf(unknownSteps);
  if (typeof name !== 'string') throw new Error('"step" must be the name of one step');
  checkStepName(name);
  if (typeof done !== 'boolean')
    throw new Error('"done" must be true or false, without quotes; remove the line if you do not know yet');
  return {
    line: entry.line,
    id: id.trim(),
    scope: textOf(scope),
    // A spreadsheet turns the key "17" into a number.
    key: typeof key === 'number' ? members.get('key') : textOf(key),
    answer: answerOf(name, done, members.get('result')),
  };
}

/** The step that a line of the export asks about. */
function onlyStepOf(unknownSteps: unknown): unknown {
  if (unknownSteps === null)
    throw new Error('the export could not read its claim; give "step", or export it again with --table');
  if (!Array.isArray(unknownSteps)) return undefined;
  if (unknownSteps.length === 1) return unknownSteps[0];
  throw new Error(
    unknownSteps.length === 0
      ? 'its message has no unknown step; remove the line, or give "step" to answer for another one'
      : `its message has ${unknownSteps.length} unknown steps; write one line for each, with its name as "step"`,
  );
}

function answerOf(name: string, done: boolean, resultJson: string | undefined): StepAnswer {
  if (!done) {
    if ([undefined, 'null', '""'].includes(resultJson)) return { name, status: 'again' };
    throw new Error('"done" is false, but there is a "result"; work that was not done has none');
  }
  const answer = doneAnswer(name, resultJson ?? '');
  if (answer?.status !== 'done')
    throw new Error(
      '"result" is missing; give what the step would have returned, or null if it returns nothing',
    );
  const encoded = encodeResult(answer.result);
  if ('notKept' in encoded) throw new Error(`"result" cannot be stored: ${encoded.notKept}`);
  return answer;
}

/** The JSON text of each member. Of two with the same name, `JSON.parse` would silently take the last. */
function membersOf(entry: JsonEntry): ReadonlyMap<string, string> {
  const members = new Map<string, string>();
  for (const { json } of partsOf(entry)) {
    const [quoted = ''] = /^"(?:[^"\\]|\\.)*"/.exec(json) ?? [];
    const name: string = JSON.parse(quoted);
    if (members.has(name)) throw new Error(`it has ${shown(name)} twice`);
    members.set(name, json.slice(quoted.length + 1));
  }
  return members;
}

function textOf(value: unknown): string | undefined {
  return typeof value === 'string' && value !== '' ? value : undefined;
}
