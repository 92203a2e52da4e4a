import { setTimeout } from 'node:timers/promises';
import { SendMessageCommand, type SQSClient } from '@aws-sdk/client-sqs';
import { toError } from '../../lib/foreign-errors/thrown.ts';
import { runLanes } from '../../lib/invocation/lanes.ts';
import { answerSteps, type StepAnswer } from '../../lib/steps/step-answers.ts';
import type { ClaimStore } from '../../lib/store/port.ts';
import {
  type ClaimNow,
  claimNameOf,
  type Plan,
  planFor,
  type ReadClaim,
  refuseCorrection,
} from './claims.ts';
import {
  type DeadLetter,
  firstMessageIdOf,
  idsOf,
  isLeftOut,
  isSelected,
  mayHaveRun,
  type Selection,
  selectsAll,
} from './dead-letter.ts';
import { type Pass, startPass } from './pass.ts';
import { createSources, type DeadLetterQueue } from './queue.ts';
import { keepsIdentity, redrivenMessage } from './redriven-message.ts';
import { checkAnswers, refuseRepeat } from './steps.ts';
import { nothingUnread, type Unread } from './unread.ts';

export interface RedriveOptions {
  readonly sqs: SQSClient;
  readonly queue: DeadLetterQueue;
  readonly readClaim: ReadClaim;
  readonly selection: Selection;
  /** Scope of messages that SQS dead-lettered itself. */
  readonly scope?: string | undefined;
  /** URL of the queue to go back to, whatever the messages say. */
  readonly to?: string | undefined;
  /** At most so many messages. */
  readonly limit?: number | undefined;
  /** At most so many messages a second. */
  readonly ratePerSecond?: number | undefined;
  /** A new generation of effect keys, named by the time it was asked for. */
  readonly effects?: number | undefined;
  /** The body to send instead of the message's own, which somebody corrected. Select one message. */
  readonly correctedBody?: string | undefined;
  /** A person's answers for steps, and the table that they are written to. Select one message. */
  readonly steps?: { readonly answers: readonly StepAnswer[]; readonly store: ClaimStore } | undefined;
  /** Where a person was asked: the ids of the messages that may run again although their work may be done. */
  readonly confirmed?: ReadonlySet<string> | undefined;
  /** Nothing is sent and nothing deleted. */
  readonly dryRun: boolean;
  readonly onOutcome: (outcome: Redriven) => void;
  readonly signal?: AbortSignal;
}

/** What became of one dead letter. */
export interface Redriven {
  readonly letter: DeadLetter;
  readonly claim: ClaimNow;
  readonly plan: Plan;
  /** A message that failed lies where it lay; the next run takes it up again. */
  readonly status: 'done' | 'planned' | 'failed';
  readonly error?: Error;
}

/** What a run leaves behind. */
export interface RedriveEnd extends Unread {
  /** How many messages were left out because their key was used before with another payload. */
  readonly keyReused: number;
  /** Messages that this run brought back and that failed again before it ended. */
  readonly cameBack: readonly DeadLetter[];
}

/** Where every message is taken, few are held. A short hold lets the next run continue soon after a kill. */
const takingAll = { holdSeconds: 10, receivers: 1 };
/** A search passes over thousands, and holds them until it ends. */
const searching = { holdSeconds: 30, receivers: 16 };

const unconfirmed =
  'its work may already be done, and it could not be read before you were asked; run the command again to decide';

const incompleteLetter =
  'its attribute __proto__ cannot be read and would be lost; drop the message, or redrive it in the SQS console';

const noRoom =
  'there is no room for our attribute beside the corrected body, so it would come back as a new message; shorten the body';

/** Messages in the air at a time. */
const concurrency = 10;

/**
 * Brings back what lies in a dead-letter queue when it begins, each message once: it is sent to its source with its mark, then deleted. Killed between the two it
 * is sent again by the next run, under the same mark, which the consumer honours once.
 *
 *   look at the claim ─┬─ done ─▶ delete
 *                      └─ else ─▶ send ─▶ delete
 */
export async function redrive(options: RedriveOptions): Promise<RedriveEnd> {
  const { sqs, queue, selection, dryRun, signal } = options;
  const { limit = Number.POSITIVE_INFINITY } = options;
  const { holdSeconds, receivers } = dryRun || !selectsAll(selection) ? searching : takingAll;
  const pass = await startPass(sqs, queue, {
    holdSeconds,
    receivers,
    isLook: dryRun,
    patienceMillis: dryRun ? 0 : (holdSeconds + 5) * 1_000,
    ...(signal !== undefined ? { signal } : {}),
  });
  const behind = (letter: DeadLetter) => options.onOutcome(behindFailed(letter));
  const groupOf = ({ groupId }: DeadLetter) => (queue.fifo ? groupId : undefined);
  const act = inGroups(groupOf, createAct(options, pass), behind);
  const broughtBack = new Set<string>();
  const notFound = new Set(selection.messages);
  let keyReused = 0;
  try {
    for (let taken = 0; taken < limit; ) {
      const letters = await pass.next(receivers);
      if (letters.length === 0) break;
      const meant = letters.filter((letter) => isSelected(letter, selection));
      const selected = meant.filter((letter) => !isLeftOut(letter, selection)).slice(0, limit - taken);
      keyReused += meant.filter((letter) => isLeftOut(letter, selection)).length;
      for (const letter of selected) {
        broughtBack.add(firstMessageIdOf(letter));
        for (const id of idsOf(letter)) notFound.delete(id);
      }
      taken += selected.length;
      await runLanes(
        selected,
        groupOf,
        dryRun ? letters.length : concurrency,
        // What is left when a person stops the run has not failed.
        async (letter) => (!signal?.aborted && (await act(letter)) === 'failed' ? 'unsettled' : 'settled'),
        behind,
      );
    }
  } catch (error) {
    await pass.end().catch(() => {
      // The first error says what is wrong; the messages come back by themselves.
    });
    throw error;
  }
  const cameBack = pass.cameSince.filter((letter) => broughtBack.has(firstMessageIdOf(letter)));
  await pass.end();
  const hasAllNamed = selection.messages !== undefined && notFound.size === 0;
  return { ...(hasAllNamed ? nothingUnread : await pass.unread()), keyReused, cameBack };
}

/** In a FIFO group nothing overtakes a message that failed. */
function behindFailed(letter: DeadLetter): Redriven {
  const error = new Error('an earlier message of its FIFO group failed');
  return { letter, claim: { status: 'unknown' }, plan: { action: 'send' }, status: 'failed', error };
}

/**
 * A group that failed has failed for the whole run, not for one receive:
 *
 *   a1 fails, held ── its hold ends ── a1 (known) and a2 are received ── a2 stays: a1 still lies before it
 */
function inGroups(
  groupOf: (letter: DeadLetter) => string | undefined,
  act: (letter: DeadLetter) => Promise<Redriven['status']>,
  behind: (letter: DeadLetter) => void,
): (letter: DeadLetter) => Promise<Redriven['status']> {
  const failed = new Set<string>();
  return async (letter) => {
    const group = groupOf(letter);
    if (group !== undefined && failed.has(group)) {
      behind(letter);
      return 'failed';
    }
    const status = await act(letter);
    if (group !== undefined && status === 'failed') failed.add(group);
    return status;
  };
}

function createAct(options: RedriveOptions, pass: Pass): (letter: DeadLetter) => Promise<Redriven['status']> {
  const { sqs, queue, readClaim, scope, to, effects, correctedBody, steps, dryRun, onOutcome, signal } =
    options;
  const sourceOf = createSources(sqs, queue, to);
  const turn = createTurns(options.ratePerSecond, signal);
  // The pass began at the end of a second: what is sent before that would look as if it had lain there.
  const begun = setTimeout(dryRun ? 0 : 1_000);

  /** Answers whether it came to that before the run was stopped. */
  async function carryOut(letter: DeadLetter, claim: ClaimNow, plan: Plan): Promise<boolean> {
    const source = plan.action === 'send' ? await sourceOf(letter) : undefined;
    if (dryRun) return true;
    await begun;
    await turn();
    if (signal?.aborted) return false;
    if (source !== undefined) {
      if (steps !== undefined && steps.answers.length > 0 && claim.status === 'found') {
        await answerSteps(steps.store, claim.row, steps.answers, { timeoutMillis: 10_000 });
      }
      const { MessageId } = await sqs.send(
        new SendMessageCommand(redrivenMessage(letter, source, effects, correctedBody)),
      );
      if (MessageId === undefined) throw new Error('SQS returned no message id');
    }
    await pass.remove(letter);
    return true;
  }

  return async (letter) => {
    const name = claimNameOf(letter, scope);
    let claim: ClaimNow = { status: 'unknown' };
    let plan: Plan = { action: 'send' };
    try {
      claim = await readClaim(name);
      plan = planFor(name, claim);
      if (correctedBody !== undefined) {
        refuseCorrection(letter, claim);
        if (!keepsIdentity({ ...letter, body: correctedBody })) throw new Error(noRoom);
      }
      if (plan.action === 'send') checkSendable(letter, claim, options);
      if (!(await carryOut(letter, claim, plan))) return 'planned';
    } catch (thrown) {
      const error = toError(thrown);
      onOutcome({ letter, claim, plan, status: 'failed', error });
      return 'failed';
    }
    const status = dryRun ? 'planned' : 'done';
    onOutcome({ letter, claim, plan, status });
    return status;
  };
}

/** @throws Error that says why the message has to stay */
function checkSendable(letter: DeadLetter, claim: ClaimNow, options: RedriveOptions): void {
  const { steps, confirmed, selection } = options;
  const answers = steps?.answers ?? [];
  if (!letter.isComplete) throw new Error(incompleteLetter);
  if (mayHaveRun(letter) && confirmed?.has(letter.messageId) === false) throw new Error(unconfirmed);
  checkAnswers(letter, claim, answers);
  const isByFirstId = selection.messages?.every(
    (id) => id !== letter.messageId && id !== letter.once?.parkId,
  );
  if (isByFirstId && answers.length > 0 && claim.status === 'found') refuseRepeat(letter, claim.row, answers);
}

/** Hands out turns, at most so many a second. */
function createTurns(
  ratePerSecond: number | undefined,
  signal: AbortSignal | undefined,
): () => Promise<void> {
  let nextAt = 0;
  return async () => {
    if (ratePerSecond === undefined) return;
    const now = performance.now();
    const at = Math.max(now, nextAt);
    nextAt = at + 1_000 / ratePerSecond;
    await setTimeout(at - now, undefined, { signal }).catch(() => {
      // Nobody's turn comes any more.
    });
  };
}
