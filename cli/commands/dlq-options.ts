import type { SQSClient } from '@aws-sdk/client-sqs';
import { type Command, InvalidArgumentError } from 'commander';
import { claimTable, readClaims, sqsClient } from '../clients.ts';
import { knownReasons, type Selection } from '../dead-letters/dead-letter.ts';
import type { DeadLetterQueue } from '../dead-letters/queue.ts';
import { environmentHelp, exitCodeHelp } from '../terminal/exit-code.ts';
import { shellWord } from '../terminal/output.ts';

/** Options that say which messages are meant. */
export interface SelectionOptions {
  readonly reason?: readonly string[];
  readonly key?: readonly string[];
  readonly group?: readonly string[];
  readonly message?: readonly string[];
  readonly contains?: readonly string[];
}

/** Options that say where claims are. */
export interface ClaimOptions extends QueueOption {
  readonly scope?: string;
  readonly table?: string;
  readonly json?: true;
}

/** The queue by its other spelling. */
export interface QueueOption {
  readonly queue?: string;
}

/** The queue comes first, or as `--queue`, which other commands of ours have. */
export function withQueue(command: Command): Command {
  return command
    .argument('[queue]', 'URL or name of the dead-letter queue')
    .option('--queue <queue>', 'the queue, as an option instead of an argument');
}

/**
 * The arguments in their order, the queue first, by whichever spelling it was given.
 *
 * @throws Error when one is missing, or the queue is given twice
 */
export function operandsOf<Names extends readonly string[]>(
  { queue }: QueueOption,
  given: readonly (string | undefined)[],
  ...names: Names
): { readonly [Place in keyof Names]: string } {
  const operands = [queue, ...given].filter((text) => text !== undefined);
  if (operands.length !== names.length) {
    throw new Error(`give the ${names.join(' and the ')}; the queue is the first argument or --queue`);
  }
  return operands as unknown as { readonly [Place in keyof Names]: string };
}

export function withSelection(command: Command): Command {
  return command
    .option(
      '--reason <reason>',
      'only messages with this reason; dead-lettered: moved here by SQS',
      gatheredReasons,
    )
    .option('--key <key>', 'only messages with this key', gathered)
    .option('--group <id>', 'only messages of this message group', gathered)
    .option(
      '--message <id>',
      'only the message with this message id (its present or its first one) or park id',
      gathered,
    )
    .option('--contains <text>', 'only messages whose body contains exactly this text', gatheredTexts)
    .addHelpText(
      'after',
      '\nYou can repeat --reason, --key, --group, --message and --contains. A message must match all the options you give.',
    );
}

export function withClaims(command: Command): Command {
  return withClaimTable(command)
    .option('--json', 'print JSON')
    .addHelpText('after', exitCodeHelp)
    .addHelpText('after', environmentHelp);
}

export function withClaimTable(command: Command): Command {
  return command
    .option(
      '--scope <scope>',
      'scope of messages that SQS moved here, to find their claims if the key is the message id',
    )
    .option(
      '--table <name>',
      'claim table (default: SQS_ONCE_TABLE). Without a table, claims are not checked',
    );
}

/** The queue, the claims and the selection that the options name. */
export async function resolveOptions(
  options: SelectionOptions & ClaimOptions,
  find: (sqs: SQSClient) => Promise<DeadLetterQueue>,
) {
  const sqs = sqsClient();
  const queue = await find(sqs);
  const store = await claimTable(options.table);
  return {
    sqs,
    queue,
    store,
    readClaim: readClaims(store),
    selection: selectionOf(options),
    scope: options.scope,
  };
}

export function selectionOf({ reason, key, group, message, contains }: SelectionOptions): Selection {
  return { reasons: reason, keys: key, groups: group, messages: message, contains };
}

/** The arguments with which a suggested command reaches the same queue and claims as this one. */
export function queueArgsOf(queue: string, { table, scope }: ClaimOptions): string {
  return [
    queue,
    ...(table === undefined ? [] : ['--table', table]),
    ...(scope === undefined ? [] : ['--scope', scope]),
  ]
    .map(shellWord)
    .join(' ');
}

function gatheredReasons(text: string, before: readonly string[] = []): readonly string[] {
  if (!knownReasons.includes(text)) throw new InvalidArgumentError(`Give one of ${knownReasons.join(', ')}.`);
  return gathered(text, before);
}

/** With an unset shell variable, `drop --contains "$ORDER"` would delete everything. */
function gatheredTexts(text: string, before: readonly string[] = []): readonly string[] {
  if (text === '') throw new InvalidArgumentError('Give a text that is not empty.');
  return gathered(text, before);
}

/** Reads a whole number of at least one. */
export function countOption(text: string): number {
  const number = Number(text);
  if (!Number.isSafeInteger(number) || number < 1)
    throw new InvalidArgumentError('Give a whole number of at least 1.');
  return number;
}

/** Reads a rate. */
export function rateOption(text: string): number {
  const number = Number(text);
  if (!(number > 0 && number <= 10_000))
    throw new InvalidArgumentError('Give a number above 0, at most 10000.');
  return number;
}

/** Reads an option that can be repeated. */
export function gathered(text: string, before: readonly string[] = []): readonly string[] {
  return [...before, text];
}
