import { exitCode } from '../terminal/exit-code.ts';
import { counted, jsonText, rowsTable, visible } from '../terminal/output.ts';
import { type AnswersFile, unmatchedLines, unmatchedNotes } from './answers/file.ts';
import { answerNotes, answersJson, cautionsOf, notesForMany, notesForOne } from './answers/report.ts';
import { claimNameOf } from './claims.ts';
import { type DeadLetter, firstMessageIdOf, mayHaveRun, reasonOf, selectsAll } from './dead-letter.ts';
import { type DeadLetterView, errorOf, viewOf } from './dead-letter-view.ts';
import { unreadNotes } from './next-steps.ts';
import { uncertainWarning } from './questions.ts';
import type { RedriveEnd, Redriven, RedriveOptions } from './redrive.ts';
import { openSteps, stepsForPerson } from './steps.ts';

/** What happened to a message. */
interface Line extends DeadLetterView {
  readonly outcome: string;
  /** Why it could not be redriven. */
  readonly failure: string | undefined;
}

/** How a redrive ended. */
export interface ReportedEnd extends RedriveEnd {
  /** The error that cut it short. */
  readonly error?: string;
}

interface ReportOptions extends Omit<RedriveOptions, 'onOutcome'> {
  /** Whether the answers are for a single message. */
  readonly isForOne: boolean;
  readonly file: AnswersFile | undefined;
}

/** Collects what a redrive does, and tells it at the end. */
export function startReport(options: ReportOptions, queueArgs: string) {
  const { queue, scope, selection, dryRun, confirmed, file, limit = Number.POSITIVE_INFINITY } = options;
  const lines: Line[] = [];
  const tally: Tally = { redriven: 0, dropped: 0, failed: 0 };
  const uncertain: Line[] = [];
  const notesOnAnswers: string[] = [];
  const unmatched = () => (file === undefined ? [] : unmatchedLines(file, lines));
  /** The single message that took the answers. */
  let answered: Redriven | undefined;
  let hasUncheckedSteps = false;
  let unanswered = 0;
  return {
    isEmpty: () => lines.length === 0,
    /** Returns the progress so far. */
    add(outcome: Redriven): [done: number, text: string] {
      const line = lineOf(outcome, scope);
      const kind = kindOf(outcome);
      lines.push(line);
      tally[kind] += 1;
      if (kind === 'redriven' && mayHaveRun(outcome.letter)) uncertain.push(line);
      if (outcome.answers?.length) {
        if (options.isForOne) answered = outcome;
        else notesOnAnswers.push(...answerNotes(outcome.answers, dryRun), ...cautionsOf(outcome));
      }
      if (kind === 'failed' && options.steps === undefined && waitsForAnswer(outcome)) unanswered += 1;
      hasUncheckedSteps ||=
        kind === 'redriven' && line.reason === 'step-unknown' && outcome.claim.status === 'unknown';
      return [lines.length, summaryOf(tally)];
    },
    print(end: ReportedEnd, { json, body }: { readonly json?: true; readonly body?: true }): void {
      if (uncertain.length > 0 && confirmed === undefined) console.error(uncertainWarning(uncertain));
      if (hasUncheckedSteps) console.error(uncheckedStepsWarning);
      if (json) {
        const { unseen, keyReused } = end;
        const cameBack = end.cameBack.map(cameBackJson);
        console.log(
          jsonText({
            queue: queue.url,
            dryRun,
            ...tally,
            unseen,
            keyReused,
            cameBack,
            messages: lines,
            ...(answered && answersJson(answered.answers ?? [], body && answered.letter.body)),
            unmatchedLines: file && unmatched(),
            error: end.error,
          }),
        );
        return;
      }
      const told = lines.filter(({ outcome }) => outcome !== 'redriven');
      if (told.length > 0) console.log(tableOf(told));
      const summary = dryRun
        ? dryRunText(tally)
        : `${counted(lines.length, 'message')}: ${summaryOf(tally)}.`;
      const nothing = `Nothing to redrive in ${queue.name}${end.unseen > 0 ? ' among the messages that were read' : ''}.`;
      const isCutShort = lines.length >= limit || options.signal?.aborted;
      const notes = [
        ...(answered ? notesForOne(answered, dryRun, body === true) : notesForMany(notesOnAnswers)),
        lines.length === 0 ? nothing : summary,
        ...(unanswered > 1 ? [unansweredNote(unanswered, queueArgs)] : []),
        ...notesOf(queue.name, queueArgs, tally, end, dryRun),
        ...(isCutShort && end.unseen > 0
          ? [`The queue holds about ${end.unseen} more. Run the command again.`]
          : unreadNotes(queueArgs, end)),
        ...(file ? unmatchedNotes(file, unmatched(), isCutShort || end.error !== undefined) : []),
      ];
      console.log(notes.map(visible).join('\n'));
    },
    exitCode({ cameBack, unseen, keyReused, error }: ReportedEnd): number {
      if (error !== undefined) return exitCode.partly;
      const isIncomplete = (unseen > 0 || options.signal?.aborted) && lines.length < limit;
      if (tally.failed > 0 || cameBack.length > 0 || isIncomplete) return exitCode.partly;
      if (unmatched().length > 0 && lines.length > 0 && lines.length < limit) return exitCode.partly;
      return lines.length === 0 && keyReused === 0 && !selectsAll(selection)
        ? exitCode.notFound
        : exitCode.done;
    },
  };
}

const uncheckedStepsWarning =
  'Messages with the reason step-unknown come back until you answer for their step: give --table, and --step-done, --step-again or --answers.';

function waitsForAnswer({ claim }: Redriven): boolean {
  return claim.status === 'found' && stepsForPerson(openSteps(claim.row, Date.now())).length > 0;
}

/** The line of each message names only the flags for that one. */
function unansweredNote(count: number, queueArgs: string): string {
  return `${count} messages need an answer. To see how to give them all at once: npx sqs-once dlq list ${queueArgs}`;
}

function lineOf({ letter, claim, plan, status, error }: Redriven, scope: string | undefined): Line {
  const view = viewOf(letter, claimNameOf(letter, scope), claim, Date.now());
  const verb = status === 'planned' ? 'would be ' : '';
  const done = plan.action === 'send' ? `${verb}redriven` : `${verb}dropped: already ${plan.why}`;
  return { ...view, outcome: status === 'failed' ? 'failed' : done, failure: error?.message };
}

type Tally = Record<'redriven' | 'dropped' | 'failed', number>;

function kindOf({ status, plan }: Redriven): keyof Tally {
  if (status === 'failed') return 'failed';
  return plan.action === 'send' ? 'redriven' : 'dropped';
}

function summaryOf({ redriven, dropped, failed }: Tally): string {
  return `${redriven} redriven, ${dropped} dropped, ${failed} failed`;
}

function dryRunText({ redriven, dropped, failed }: Tally): string {
  const others = [
    ...(dropped > 0 ? [`, ${dropped} would be dropped`] : []),
    ...(failed > 0 ? [`, ${failed} would fail`] : []),
  ];
  return `Dry run: ${counted(redriven, 'message')} would be redriven${others.join('')}.`;
}

function tableOf(lines: readonly Line[]): string {
  return rowsTable(
    ['message', 'reason', 'claim', 'outcome'],
    lines.map(({ messageId, reason, claim, outcome, failure }) => [
      messageId,
      reason,
      claim,
      failure === undefined ? outcome : `${outcome}: ${failure}`,
    ]),
  );
}

function notesOf(
  name: string,
  queueArgs: string,
  { redriven }: Tally,
  { keyReused, cameBack }: RedriveEnd,
  dryRun: boolean,
): readonly string[] {
  const notes: string[] = [];
  if (cameBack.length > 0) {
    notes.push(
      `At least ${counted(cameBack.length, 'message')} failed again and returned to ${name}. Fix the cause before you redrive them:`,
      ...frequentFailures(cameBack),
    );
  } else if (redriven > 0 && !dryRun) {
    notes.push(`Messages that fail again return to ${name}. To check: npx sqs-once dlq list ${queueArgs}`);
  }
  if (keyReused > 0) {
    notes.push(
      `${counted(keyReused, 'message')} with the reason key-reused left out: another message used the same key, so they would be refused again. To redrive them anyway: npx sqs-once dlq redrive ${queueArgs} --reason key-reused`,
    );
  }
  return notes;
}

const mostFailures = 10;

/** How many messages failed with which error, the most frequent first. */
function frequentFailures(letters: readonly DeadLetter[]): readonly string[] {
  return [...Map.groupBy(letters, failureOf)]
    .toSorted(([, one], [, other]) => other.length - one.length)
    .slice(0, mostFailures)
    .map(([failure, { length }]) => `  ${length} × ${failure}`);
}

function failureOf(letter: DeadLetter): string {
  return [reasonOf(letter), errorOf(letter)].filter((text) => text !== undefined).join(': ');
}

function cameBackJson(letter: DeadLetter): object {
  return {
    messageId: letter.messageId,
    firstMessageId: firstMessageIdOf(letter),
    reason: reasonOf(letter),
    error: errorOf(letter),
  };
}
