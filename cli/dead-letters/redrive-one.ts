import { setTimeout } from 'node:timers/promises';
import { SendMessageCommand, type SQSClient } from '@aws-sdk/client-sqs';
import { toError } from '../../lib/foreign-errors/thrown.ts';
import type { StepAnswer } from '../../lib/steps/step-answers.ts';
import { type Answering, type CheckedAnswers, createAnswerCheck, noAnswers } from './answers/answering.ts';
import {
  type ClaimNow,
  claimNameOf,
  type Plan,
  planFor,
  type ReadClaim,
  refuseCorrection,
} from './claims.ts';
import { type DeadLetter, mayHaveRun, type Selection } from './dead-letter.ts';
import type { Pass } from './pass.ts';
import { createSources, type DeadLetterQueue } from './queue.ts';
import { keepsIdentity, redrivenMessage } from './redriven-message.ts';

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
  readonly steps?: Answering | undefined;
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
  /** The answers that it took. */
  readonly answers?: readonly StepAnswer[];
}

const unconfirmed =
  'its work may already be done, and it could not be read before you were asked; run the command again to decide';

const incompleteLetter =
  'its attribute __proto__ cannot be read and would be lost; drop the message, or redrive it in the SQS console';

const noRoom =
  'there is no room for our attribute beside the corrected body, so it would come back as a new message; shorten the body';

/** Returns the function that redrives one message of a pass, and tells `onOutcome` what became of it. */
export function createAct(
  options: RedriveOptions,
  pass: Pass,
): (letter: DeadLetter) => Promise<Redriven['status']> {
  const { sqs, queue, readClaim, scope, to, effects, correctedBody, steps, dryRun, onOutcome, signal } =
    options;
  const sourceOf = createSources(sqs, queue, to);
  const checkAnswersOf = createAnswerCheck(steps);
  const turn = createTurns(options.ratePerSecond, signal);
  // The pass began at the end of a second: what is sent before that would look as if it had lain there.
  const begun = setTimeout(dryRun ? 0 : 1_000);

  /** Answers whether it came to that before the run was stopped. */
  async function carryOut(letter: DeadLetter, plan: Plan, checked: CheckedAnswers): Promise<boolean> {
    const source = plan.action === 'send' ? await sourceOf(letter) : undefined;
    if (dryRun) return true;
    await begun;
    await turn();
    if (signal?.aborted) return false;
    let soFar = '';
    try {
      if (source !== undefined) {
        await checked.store();
        if (checked.answers.length > 0) soFar = 'its answer is stored, but sending failed: ';
        const { MessageId } = await sqs.send(
          new SendMessageCommand(redrivenMessage(letter, source, effects, correctedBody)),
        );
        if (MessageId === undefined) throw new Error('SQS returned no message id');
        soFar = 'it was sent, but not deleted here: ';
      }
      await pass.remove(letter);
    } catch (cause) {
      throw new Error(soFar + toError(cause).message, { cause });
    }
    return true;
  }

  return async (letter) => {
    const name = claimNameOf(letter, scope);
    let claim: ClaimNow = { status: 'unknown' };
    let plan: Plan = { action: 'send' };
    let checked = noAnswers;
    try {
      claim = await readClaim(name);
      plan = planFor(name, claim);
      if (correctedBody !== undefined) {
        refuseCorrection(letter, claim);
        if (!keepsIdentity({ ...letter, body: correctedBody })) throw new Error(noRoom);
      }
      if (plan.action === 'send') {
        checkSendable(letter, options);
        checked = await checkAnswersOf(letter, claim);
      }
      if (!(await carryOut(letter, plan, checked))) return 'planned';
    } catch (thrown) {
      const error = toError(thrown);
      onOutcome({ letter, claim, plan, status: 'failed', error });
      return 'failed';
    }
    const status = dryRun ? 'planned' : 'done';
    onOutcome({ letter, claim, plan, status, answers: checked.answers });
    return status;
  };
}

/** @throws Error that says why the message has to stay */
function checkSendable(letter: DeadLetter, { confirmed }: RedriveOptions): void {
  if (!letter.isComplete) throw new Error(incompleteLetter);
  if (mayHaveRun(letter) && confirmed?.has(letter.messageId) === false) throw new Error(unconfirmed);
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
