// The three ways to give `dlq redrive` answers, and which messages each selects.
import type { StepAnswer } from '../../lib/steps/step-answers.ts';
import type { ClaimStore } from '../../lib/store/port.ts';
import type { AnswersFor } from '../dead-letters/answers/answering.ts';
import { findByKey, type KeySearch } from '../dead-letters/answers/by-key.ts';
import { type AnswersFile, answersFromFile, readAnswersFile } from '../dead-letters/answers/file.ts';
import { answersForAll, answersForOne } from '../dead-letters/answers/flags.ts';
import { reasonOf, type Selection, selectsAll } from '../dead-letters/dead-letter.ts';
import { keylessNote, unreadNotes } from '../dead-letters/next-steps.ts';
import type { RedriveOptions } from '../dead-letters/redrive.ts';
import { exitCode } from '../terminal/exit-code.ts';
import { counted, visible } from '../terminal/output.ts';
import { canAsk } from '../terminal/prompts.ts';
import { type ClaimOptions, type SelectionOptions, selectionOf } from './dlq-options.ts';
import { answersOf, type StepOptions } from './step-options.ts';

export interface AnswerOptions extends SelectionOptions, ClaimOptions, StepOptions {
  readonly answers?: string;
  readonly dryRun?: true;
  readonly yes?: true;
}

export type GivenAnswers =
  | { readonly kind: 'one' | 'all'; readonly answers: readonly StepAnswer[] }
  | { readonly kind: 'file'; readonly file: AnswersFile };

export type RedriveRequest = Omit<RedriveOptions, 'onOutcome'> & {
  readonly limit: number;
  readonly signal: AbortSignal;
};

/**
 * Reads the answers, if there are any. Calls nothing on AWS.
 *
 * @throws Error for a bad answer, or options that do not go together
 */
export function givenAnswers(options: AnswerOptions): GivenAnswers | undefined {
  if (options.answers !== undefined) return { kind: 'file', file: readAnswersFile(options.answers) };
  const answers = answersOf(options);
  if (answers.length === 0) return undefined;
  if ((options.message ?? options.key)?.length === 1) return { kind: 'one', answers };
  if (selectsAll(selectionOf(options))) {
    throw new Error(
      'say which messages the answer is for; give --key or --message once, or a filter such as --reason step-unknown',
    );
  }
  if (!options.yes && !options.dryRun && !canAsk(options)) {
    throw new Error(
      'an answer for many messages needs confirmation; count them with --dry-run and then give --yes, or give --key or --message once',
    );
  }
  return { kind: 'all', answers };
}

/** Narrows a redrive to the messages that the answers are for. Undefined if a key leads to none. */
export async function withAnswers(
  request: RedriveRequest & { readonly store: ClaimStore | undefined },
  given: GivenAnswers,
  options: AnswerOptions,
  queueArgs: string,
): Promise<RedriveRequest | undefined> {
  const { store, scope, limit, signal } = request;
  if (store === undefined)
    throw new Error('an answer is stored in the claim table; give --table, or set SQS_ONCE_TABLE');
  const narrowed = (selection: Selection, most: number, answersFor: AnswersFor): RedriveRequest => ({
    ...request,
    selection,
    limit: Math.min(limit, most),
    steps: { store, answersFor },
  });
  if (given.kind === 'file') {
    const here = new Set(given.file.byId.keys());
    return narrowed({ ...request.selection, scope, here }, here.size, answersFromFile(given.file));
  }
  if (given.kind === 'all')
    return narrowed({ ...request.selection, scope }, limit, answersForAll(given.answers, request.selection));
  const selection =
    options.message === undefined
      ? selectFound(await findByKey(request, given.answers), queueArgs, signal)
      : request.selection;
  return selection && narrowed(selection, 1, answersForOne(given.answers, selection, options));
}

/** Selects the message that a key led to. If there is none, says why and sets the exit code. */
function selectFound(
  { letter, copies, unread }: KeySearch,
  queueArgs: string,
  signal: AbortSignal,
): Selection | undefined {
  if (letter === undefined) {
    const notes = signal.aborted
      ? ['Stopped. Nothing was changed.']
      : [
          'No matching message was found. Nothing was changed.',
          keylessNote,
          ...unreadNotes(queueArgs, unread),
        ];
    console.error(notes.map(visible).join('\n'));
    process.exitCode = signal.aborted || unread.unseen > 0 ? exitCode.partly : exitCode.notFound;
    return undefined;
  }
  if (copies > 0) {
    console.error(
      `This leaves ${counted(copies, 'other message')} with the same key in the queue. Once the work is done, a redrive without an answer deletes such copies.`,
    );
  }
  // The reason saves a search for abandoned messages. With `here`, no other message can claim the id.
  return { reasons: [reasonOf(letter)], messages: [letter.messageId], here: new Set([letter.messageId]) };
}
