// What `dlq list` says under its table. Each command takes no more than the list's filters did, and works as printed.
import { counted, shellWord } from '../terminal/output.ts';
import { knownReasons, type Selection } from './dead-letter.ts';
import { type DeadLetterView, viewOf } from './dead-letter-view.ts';
import type { Seen } from './look.ts';
import { needsCheck } from './next-steps.ts';
import { answerFlags, openSteps, stepsForPerson } from './steps.ts';

export interface Listed {
  readonly view: DeadLetterView;
  /** What a person has to do before a redrive. */
  readonly needs: 'nothing' | 'check' | 'result';
  /** The flags that answer for its steps. Empty if none waits, or its claim was not read. */
  readonly flags: string;
}

export function listedOf({ letter, name, claim }: Seen): Listed {
  const nowMillis = Date.now();
  const view = viewOf(letter, name, claim, nowMillis);
  const open = claim.status === 'found' ? openSteps(claim.row, nowMillis) : [];
  const waiting = stepsForPerson(open);
  const needing = (needs: Listed['needs']): Listed => ({ view, needs, flags: answerFlags(waiting) });
  if (waiting.length > 0)
    return needing(waiting.every(({ status }) => status === 'done') ? 'result' : 'check');
  if (claim.status === 'unknown' && view.error?.includes('is done, but its result was not stored'))
    return needing('result');
  // A redrive deletes a completed message, and a step with `reconcile` asks its provider by itself.
  const isSafe = view.claim === 'completed' || (view.reason === 'step-unknown' && open.length > 0);
  return needing(needsCheck(view.reason) && !isSafe ? 'check' : 'nothing');
}

interface Listing {
  readonly queueArgs: string;
  readonly fifo: boolean;
  readonly selection: Selection;
  readonly found: readonly Listed[];
  readonly isWholeQueue: boolean;
}

export function adviceFor(listing: Listing): readonly string[] {
  const { queueArgs, fifo, found } = listing;
  const notes: string[] = [];
  const strangers = found.filter(({ view }) => !view.keepsIdentity).length;
  if (strangers > 0) {
    notes.push(
      `${counted(strangers, 'message')} cannot carry our attribute. If your key is the message id, a redrive runs them even if their work is done.`,
    );
  }
  notes.push(
    ...decisionNotes(listing),
    `Keys are not listed. To see a message's key (with --body also its body): npx sqs-once dlq show ${queueArgs} ${found.length === 1 ? found[0]?.view.messageId : 'MESSAGE'}`,
  );
  if (found.length > 1)
    notes.push(`To find a message by its key: npx sqs-once dlq list ${queueArgs} --key KEY`);
  const redrives = safeSelections(listing).map((flags) => commandOf('redrive', listing, flags));
  notes.push(...redrives.map((redrive) => `After fixing the cause: ${redrive}`));
  if (fifo && redrives.length > 0 && found.some(({ needs }) => needs !== 'nothing')) {
    notes.push(
      'In a FIFO group, this redrive can overtake a message that needs a check. If order matters, check that message first.',
    );
  }
  return notes;
}

function decisionNotes(listing: Listing): readonly string[] {
  const { check = [], result = [] } = Object.groupBy(listing.found, ({ needs }) => needs);
  const notes: string[] = [];
  if (check.length > 0) {
    notes.push(
      `The work of ${counted(check.length, 'message')} may already be done (${reasonsOf(check).join(', ')}). Check with your provider before you redrive.`,
    );
  }
  if (result.length > 0)
    notes.push(
      `In ${counted(result.length, 'message')} a step is done, but its result was not stored. A redrive needs that result.`,
    );
  const undecided = [...check, ...result];
  const answerable = undecided.filter(({ flags }) => flags !== '');
  const [first] = answerable;
  if (undecided.length > 1)
    notes.push(
      `To get their keys and steps: ${commandOf('export', listing, filtersFor(undecided, listing))} > dead-letters.jsonl`,
    );
  if (answerable.length > 1) {
    notes.push(
      `To answer, keep the lines that have "unknownSteps", and add "done":false, or "done":true and a "result". Then run: ${commandOf('redrive', listing, ['--answers dead-letters.jsonl'])}`,
    );
  } else if (first !== undefined) {
    notes.push(`To answer, add ${first.flags} to: ${commandOf('redrive', listing, idFlags([first]))}`);
  } else if (
    result.length > 0 ||
    check.some(({ view }) => view.reason === 'step-unknown' && view.claim === 'unknown')
  ) {
    notes.push('To see which steps need an answer, give --table or set SQS_ONCE_TABLE.');
  }
  return notes;
}

/** The next list suggests the rest. */
const mostIds = 20;

/** The flags of the redrives that need no decision. A message goes by its id if its reason would select one that does. */
function safeSelections(listing: Listing): readonly (readonly string[])[] {
  const { found, isWholeQueue } = listing;
  const undecided = found.filter(({ needs }) => needs !== 'nothing');
  const ready = found.filter(({ needs, view }) => needs === 'nothing' && view.reason !== 'key-reused');
  if (isWholeQueue && undecided.length === 0 && ready.length > 0) return [[]];
  const mixed = reasonsOf(undecided);
  // The list may not show all of a reason. Of those that need a check, a redrive refuses only `step-unknown` by itself.
  const safe = reasonsOf(ready).filter(
    (reason) => !mixed.includes(reason) && (reason === 'step-unknown' || !needsCheck(reason)),
  );
  const { byReason, byId } = Object.groupBy(ready, ({ view }) =>
    safe.includes(view.reason) ? 'byReason' : 'byId',
  );
  return [
    ...(byReason ? [filtersFor(byReason, listing)] : []),
    ...(byId ? [idFlags(byId.slice(0, mostIds))] : []),
  ];
}

/** Message ids stand in for keys, which are never printed. */
function filtersFor(messages: readonly Listed[], { selection }: Listing): readonly string[] {
  const { groups = [], contains = [] } = selection;
  const reasons = reasonsOf(messages).map((reason) => `--reason ${reason}`);
  if ((selection.keys ?? selection.messages) !== undefined) return [...reasons, ...idFlags(messages)];
  return [
    ...reasons,
    ...groups.map((group) => `--group ${shellWord(group)}`),
    ...contains.map((text) => `--contains ${shellWord(text)}`),
  ];
}

function idFlags(messages: readonly Listed[]): readonly string[] {
  return messages.map(({ view }) => `--message ${view.messageId}`);
}

/** Only ours: any sender can write a reason. */
function reasonsOf(messages: readonly Listed[]): readonly string[] {
  return knownReasons.filter((reason) => messages.some(({ view }) => view.reason === reason));
}

function commandOf(name: 'export' | 'redrive', { queueArgs }: Listing, flags: readonly string[]): string {
  return ['npx sqs-once dlq', name, queueArgs, ...flags].join(' ');
}
