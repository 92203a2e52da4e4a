import { Command, Option } from 'commander';
import { toError } from '../../lib/foreign-errors/thrown.ts';
import { exampleLine } from '../dead-letters/answers/file-line.ts';
import { confirmForAll } from '../dead-letters/answers/flags.ts';
import { cutShortNote } from '../dead-letters/next-steps.ts';
import { confirmUncertain } from '../dead-letters/questions.ts';
import { countsOf, findEmptiable, findTarget } from '../dead-letters/queue.ts';
import { redrive } from '../dead-letters/redrive.ts';
import { type ReportedEnd, startReport } from '../dead-letters/redrive-report.ts';
import { nothingUnread, totalOf } from '../dead-letters/unread.ts';
import { exitCode } from '../terminal/exit-code.ts';
import { errorText } from '../terminal/output.ts';
import { type Advance, canAsk, interrupted, withProgress } from '../terminal/prompts.ts';
import { withStatusLine } from '../terminal/status-line.ts';
import {
  countOption,
  operandsOf,
  queueArgsOf,
  rateOption,
  resolveOptions,
  withClaims,
  withQueue,
  withSelection,
} from './dlq-options.ts';
import {
  type AnswerOptions,
  type GivenAnswers,
  givenAnswers,
  type RedriveRequest,
  withAnswers,
} from './dlq-redrive-answers.ts';
import { withStepAnswers } from './step-options.ts';

interface RedriveOptions extends AnswerOptions {
  readonly limit?: number;
  readonly rate?: number;
  readonly body?: true;
  readonly newEffects?: true;
  readonly to?: string;
}

export function dlqRedriveCommand(): Command {
  const command = withQueue(new Command('redrive'))
    .description(
      'Send the messages of a dead-letter queue back to the queue they came from, so that they run again. Takes the messages that are there when it starts, each once. You can stop it and run it again. Messages with the reason key-reused are left out unless you select them with --reason or --message.',
    )
    .option('--limit <number>', 'redrive at most this many messages', countOption)
    .option('--rate <number>', 'redrive at most this many messages a second', rateOption)
    .option(
      '--yes',
      'do not ask before an answer for many messages, or before work runs again that may be done',
    )
    .option('--dry-run', 'show what would happen, change nothing')
    .option('--body', 'with an answer for one message: show the body and the results that you gave')
    .option('--new-effects', 'use new effect keys: providers will repeat what they did before')
    .option('--to <queue>', 'URL or name of the queue to send to (default: the queue each message came from)')
    .addOption(
      new Option('--answers <file>', 'redrive the messages in this file, each with its own answer').conflicts(
        ['stepDone', 'stepAgain'],
      ),
    );
  return withClaims(withSelection(withStepAnswers(command)))
    .addHelpText('after', answerHelp)
    .action(run);
}

async function run(operand: string | undefined, options: RedriveOptions): Promise<void> {
  const [queueName] = operandsOf(options, [operand], 'queue');
  const given = givenAnswers(options);
  if (options.body && given?.kind !== 'one') {
    throw new Error(
      '--body needs --step-done or --step-again for one message; to see a body, use dlq show --body',
    );
  }
  const queueArgs = queueArgsOf(queueName, options);
  const resolved = await resolveOptions(options, (sqs) => findEmptiable(sqs, queueName, 'redrive'));
  const plain = {
    ...resolved,
    to: options.to === undefined ? undefined : await findTarget(resolved.sqs, resolved.queue, options.to),
    limit: options.limit ?? Number.POSITIVE_INFINITY,
    ratePerSecond: options.rate,
    effects: options.newEffects ? Date.now() : undefined,
    dryRun: options.dryRun === true,
    signal: interrupted(),
  };
  const request = given === undefined ? plain : await withAnswers(plain, given, options, queueArgs);
  if (request === undefined) return;
  if (options.newEffects) console.error(newEffectsWarning);
  if (resolved.store === undefined) console.error(noTableWarning);

  const asks = canAsk(options) && !options.yes && !options.dryRun;
  const confirmed = asks ? await confirm(request, given, queueArgs) : request;
  if (confirmed === undefined) return console.log('Nothing was changed.');
  await redriveAndReport(confirmed, given, options, queueArgs);
}

interface Confirmed extends RedriveRequest {
  /** About how many messages are left out because they could not be read for the question. */
  readonly unasked?: number;
}

/** Returns the redrive that the person agreed to, if any. A file has a decision for each message already. */
async function confirm(
  request: RedriveRequest,
  given: GivenAnswers | undefined,
  queueArgs: string,
): Promise<Confirmed | undefined> {
  if (given?.kind === 'file') return request;
  if (given?.kind !== 'all') {
    const confirmed = await confirmUncertain(request, queueArgs);
    return confirmed && { ...request, confirmed };
  }
  const asked = await confirmForAll(request, given.answers);
  if (asked === undefined) return undefined;
  const { ids, unseen } = asked;
  return {
    ...request,
    selection: { ...request.selection, here: ids },
    confirmed: ids,
    unasked: ids.size < request.limit ? unseen : 0,
  };
}

async function redriveAndReport(
  request: Confirmed,
  given: GivenAnswers | undefined,
  options: RedriveOptions,
  queueArgs: string,
): Promise<void> {
  const file = given?.kind === 'file' ? given.file : undefined;
  const report = startReport({ ...request, isForOne: given?.kind === 'one', file }, queueArgs);
  const end = await showingProgress(request, given, options, (advance) =>
    redrive({ ...request, onOutcome: (outcome) => advance(...report.add(outcome)) }).catch((error) => {
      if (report.isEmpty()) throw error;
      return { ...nothingUnread, keyReused: 0, cameBack: [], error: toError(error).message };
    }),
  );
  report.print(end, options);
  if (end.error !== undefined) console.error(errorText(cutShortNote(end.error)));
  if (request.unasked)
    console.log(
      `About ${request.unasked} more could not be read before you were asked. Run the command again for them.`,
    );
  process.exitCode = request.unasked ? exitCode.partly : report.exitCode(end);
}

async function showingProgress(
  { sqs, queue, selection, limit }: RedriveRequest,
  given: GivenAnswers | undefined,
  options: RedriveOptions,
  work: (advance: Advance) => Promise<ReportedEnd>,
): Promise<ReportedEnd> {
  // A bar would draw over the question about a step that is done.
  if (given?.kind === 'one') return work(() => {});
  const total = Math.min(selection.here?.size ?? totalOf(await countsOf(sqs, queue.url)), limit);
  if (given === undefined || options.json || options.dryRun || process.stdout.isTTY)
    return withProgress(`Redrive ${queue.name}`, total, options, work);
  let status = 'Searching';
  const advance: Advance = (done, text) => {
    status = selection.here === undefined ? text : `${done} of ${total}: ${text}`;
  };
  return withStatusLine(
    () => status,
    () => work(advance),
  );
}

const answerHelp = `
--step-done and --step-again answer for one --key or --message, or after a question for all that your filters select.
With an answer, --scope selects one consumer's messages.

--answers takes JSON lines with the ids from dlq export:
  ${exampleLine}
  {"id":"…","step":"courier","done":false}`;

const newEffectsWarning =
  '--new-effects: providers will not recognise earlier calls, so a charge that succeeded is made again. Use it only for messages that you checked with the provider.';

const noTableWarning =
  'No claim table: messages whose work is done are sent back too, and your consumer skips them as duplicates. To delete them instead, give --table or set SQS_ONCE_TABLE.';
