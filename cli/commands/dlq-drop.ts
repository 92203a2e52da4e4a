import { Command } from 'commander';
import { selectsAll } from '../dead-letters/dead-letter.ts';
import { tableOf } from '../dead-letters/dead-letter-view.ts';
import { drop, dropNotes } from '../dead-letters/drop.ts';
import { cutShortNote } from '../dead-letters/next-steps.ts';
import { findEmptiable } from '../dead-letters/queue.ts';
import { exitCode } from '../terminal/exit-code.ts';
import { counted, errorText, jsonText, visible } from '../terminal/output.ts';
import { interrupted, isConfirmed } from '../terminal/prompts.ts';
import {
  type ClaimOptions,
  countOption,
  operandsOf,
  queueArgsOf,
  resolveOptions,
  type SelectionOptions,
  withClaims,
  withQueue,
  withSelection,
} from './dlq-options.ts';

interface DropOptions extends SelectionOptions, ClaimOptions {
  readonly limit: number;
  readonly yes?: true;
}

export function dlqDropCommand(): Command {
  const command = withQueue(new Command('drop'))
    .description('Delete messages from a dead-letter queue. Asks for confirmation.')
    .option('--limit <number>', 'delete at most this many messages', countOption, 1_000)
    .option('--yes', 'do not ask for confirmation');
  return withClaims(withSelection(command)).action(run);
}

async function run(given: string | undefined, options: DropOptions): Promise<void> {
  const [queueName] = operandsOf(options, [given], 'queue');
  if (!options.yes && !process.stdin.isTTY) {
    throw new Error('drop asks for confirmation, and this is no terminal; give --yes');
  }
  const resolved = await resolveOptions(options, (sqs) => findEmptiable(sqs, queueName, 'drop'));
  const { queue, selection } = resolved;
  const end = await drop({
    ...resolved,
    limit: options.limit,
    signal: interrupted(),
    async confirm(views) {
      if (!options.json) console.log(tableOf(views));
      return (
        options.yes ||
        isConfirmed(`Delete ${counted(views.length, 'message')} from ${queue.name}? This cannot be undone.`)
      );
    },
  });
  const { found, dropped, failures, left, unread, error } = end;
  if (failures.size + left > 0 || error !== undefined) process.exitCode = exitCode.partly;
  else if (found.length === 0 && !selectsAll(selection)) process.exitCode = exitCode.notFound;
  if (options.json) {
    const messages = found.map((view) => ({
      ...view,
      dropped: dropped.has(view.messageId),
      failure: failures.get(view.messageId),
    }));
    console.log(
      jsonText({ queue: queue.url, dropped: dropped.size, messages, unseen: unread.unseen, error }),
    );
  } else {
    for (const [messageId, why] of failures) console.error(visible(`${messageId} was not deleted: ${why}`));
    for (const note of dropNotes(queue, end, queueArgsOf(queueName, options))) console.log(visible(note));
  }
  if (error !== undefined) console.error(errorText(cutShortNote(error)));
}
