import { Command } from 'commander';
import { selectsAll } from '../dead-letters/dead-letter.ts';
import { tableOf } from '../dead-letters/dead-letter-view.ts';
import { adviceFor, listedOf } from '../dead-letters/list-advice.ts';
import { look } from '../dead-letters/look.ts';
import { keylessNote, unreadNotes } from '../dead-letters/next-steps.ts';
import { confirmReading } from '../dead-letters/questions.ts';
import { findQueue } from '../dead-letters/queue.ts';
import { exitCode } from '../terminal/exit-code.ts';
import { counted, jsonText, visible } from '../terminal/output.ts';
import { interrupted } from '../terminal/prompts.ts';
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

interface ListOptions extends SelectionOptions, ClaimOptions {
  readonly limit: number;
}

export function dlqListCommand(): Command {
  const command = withQueue(new Command('list'))
    .description('List the messages of a dead-letter queue, why each is there, and the state of its claim.')
    .option('--limit <number>', 'list at most this many messages', countOption, 1_000);
  return withClaims(withSelection(command)).action(list);
}

async function list(given: string | undefined, options: ListOptions): Promise<void> {
  const [queueName] = operandsOf(options, [given], 'queue');
  const resolved = await resolveOptions(options, (sqs) => findQueue(sqs, queueName));
  const { sqs, queue, selection } = resolved;
  if (!(await confirmReading(sqs, queue, options, (name) => `npx sqs-once dlq list ${name}`))) return;
  const { found, pass } = await look({ ...resolved, limit: options.limit, signal: interrupted() }, listedOf);
  const views = found.map(({ view }) => view);
  const unseen = await pass.end();
  const isFull = views.length >= options.limit;
  if (unseen > 0 && !isFull) process.exitCode = exitCode.partly;
  if (options.json) return console.log(jsonText({ queue: queue.url, messages: views, unseen }));
  if (views.length > 0) console.log(`${tableOf(views)}\n`);
  const queueArgs = queueArgsOf(queueName, options);
  const summary = `${counted(views.length, selectsAll(selection) ? 'message' : 'matching message')} in ${queue.name}.`;
  const unread = unreadNotes(queueArgs, await pass.unread());
  const notes = isFull ? [`${summary} There may be more: raise --limit to see them.`] : [summary, ...unread];
  if (views.length === 0 && selection.keys !== undefined) notes.push(keylessNote);
  if (views.length > 0 && queue.movesTo === undefined) {
    const isWholeQueue = selectsAll(selection) && !isFull && unread.length === 0;
    notes.push(...adviceFor({ queueArgs, fifo: queue.fifo, selection, found, isWholeQueue }));
  }
  console.log(notes.map(visible).join('\n'));
}
