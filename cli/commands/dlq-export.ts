import { Command } from 'commander';
import { selectsAll } from '../dead-letters/dead-letter.ts';
import { type ExportEnd, exportDeadLetters } from '../dead-letters/export.ts';
import type { LookOptions } from '../dead-letters/look.ts';
import { cutShortNote, keylessNote, unreadNotes } from '../dead-letters/next-steps.ts';
import { confirmReading } from '../dead-letters/questions.ts';
import { findQueue } from '../dead-letters/queue.ts';
import { environmentHelp, exitCode, exitCodeHelp } from '../terminal/exit-code.ts';
import { counted, errorText, visible } from '../terminal/output.ts';
import { interrupted } from '../terminal/prompts.ts';
import { withStatusLine } from '../terminal/status-line.ts';
import {
  type ClaimOptions,
  countOption,
  operandsOf,
  queueArgsOf,
  resolveOptions,
  type SelectionOptions,
  withClaimTable,
  withQueue,
  withSelection,
} from './dlq-options.ts';

interface ExportOptions extends SelectionOptions, ClaimOptions {
  readonly limit?: number;
}

export function dlqExportCommand(): Command {
  const command = withQueue(new Command('export'))
    .description(
      'Print the messages of a dead-letter queue as JSON Lines, with keys, unknown steps, bodies and attributes. They stay in the queue.',
    )
    .option('--limit <number>', 'export at most this many messages', countOption);
  return withClaimTable(withSelection(command))
    .addHelpText(
      'after',
      '\nlocal --send runs the file on your machine. dlq redrive --answers takes it with your answers added.',
    )
    .addHelpText('after', exitCodeHelp)
    .addHelpText('after', environmentHelp)
    .action(run);
}

async function run(given: string | undefined, options: ExportOptions): Promise<void> {
  const [queueName] = operandsOf(options, [given], 'queue');
  const resolved = await resolveOptions(options, (sqs) => findQueue(sqs, queueName));
  const { sqs, queue, store, selection } = resolved;
  const commandFor = (name: string) => `npx sqs-once dlq export ${name}`;
  if (!(await confirmReading(sqs, queue, options, commandFor, console.error))) return;
  const { limit = Number.POSITIVE_INFINITY } = options;
  const signal = interrupted();
  const end = await printAll({ ...resolved, limit, signal });
  const { count, unread, unreadClaims, incomplete, error } = end;
  if (error !== undefined && count === 0) throw error;

  const isFull = count >= limit;
  const notes = [
    `Exported ${counted(count, selectsAll(selection) ? 'message' : 'matching message')} from ${queue.name}. Nothing was removed.`,
    ...gapNotes(end, store !== undefined),
  ];
  if (count === 0 && selection.keys !== undefined) notes.push(keylessNote);
  if (isFull) notes.push('There may be more: raise --limit to export them.');
  else if (signal.aborted) notes.push('Stopped: the export is not complete.');
  else notes.push(...unreadNotes(queueArgsOf(queueName, options), unread));
  console.error(notes.map(visible).join('\n'));
  // A reader such as `head` has all that it wants.
  if (error !== undefined && (error as NodeJS.ErrnoException).code !== 'EPIPE')
    console.error(errorText(cutShortNote(error.message)));

  const lacksLines = !isFull && (signal.aborted || unread.unseen > 0);
  const hasGaps = incomplete.length > 0 || (unreadClaims > 0 && store !== undefined);
  if (error !== undefined || lacksLines || hasGaps) process.exitCode = exitCode.partly;
}

/** `console.log` would neither wait for a slow reader nor report a full disk. */
function printAll(options: LookOptions): Promise<ExportEnd> {
  process.stdout.off('error', leaveToWrite).on('error', leaveToWrite);
  let count = 0;
  const print = (line: string) =>
    new Promise<void>((resolve, reject) => {
      count += 1;
      process.stdout.write(line, (error) => (error ? reject(error) : resolve()));
    });
  return withStatusLine(
    () => `${count} exported`,
    () => exportDeadLetters(options, print),
  );
}

function leaveToWrite(): void {
  // The write that failed reports the error. Without a listener the process would end with the messages hidden.
}

/** What the lines that were written lack. */
function gapNotes({ unreadClaims, incomplete }: ExportEnd, hasTable: boolean): readonly string[] {
  const notes = incomplete.map(
    (id) => `The attribute __proto__ of ${id} could not be read, and is left out.`,
  );
  if (unreadClaims === 0) return notes;
  const advice = hasTable ? 'Run the command again.' : 'Give --table, or set SQS_ONCE_TABLE.';
  return [
    ...notes,
    `${counted(unreadClaims, 'claim')} could not be read, so "unknownSteps" is null there. ${advice}`,
  ];
}
