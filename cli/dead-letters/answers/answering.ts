import { isDeepStrictEqual } from 'node:util';
import { answerSteps, type StepAnswer } from '../../../lib/steps/step-answers.ts';
import type { ClaimStore } from '../../../lib/store/port.ts';
import type { ClaimNow } from '../claims.ts';
import { type DeadLetter, parkingOf } from '../dead-letter.ts';
import { checkAnswers } from '../steps.ts';

/** A person's answers for one dead letter, which may be none. If it throws, the message stays and the error is reported. */
export type AnswersFor = (
  letter: DeadLetter,
  claim: ClaimNow,
) => readonly StepAnswer[] | Promise<readonly StepAnswer[]>;

/** Where a redrive gets the answers for steps, and the table that they are written to. */
export interface Answering {
  readonly answersFor: AnswersFor;
  readonly store: ClaimStore;
}

/** Answers that fit their claim. */
export interface CheckedAnswers {
  readonly answers: readonly StepAnswer[];
  /** Writes them to the claim as it was seen. A second call waits for the first. */
  store(): Promise<void>;
}

export const noAnswers: CheckedAnswers = { answers: [], store: async () => {} };

/** The answers for one parking. The row is not kept: it can have 64 KiB of results, and there may be thousands. */
interface Given {
  readonly answers: readonly StepAnswer[];
  /** Of the row that they were checked against. */
  readonly fence: number;
  stored?: Promise<void>;
}

/**
 * Returns the check that each message of one redrive passes before it is sent. It throws if an answer is missing or does
 * not fit. Messages with the same key share a parking, whose answers are written once:
 *
 *   A and B are parked as P1 ── A: answered, sent, runs ── B: sent as a duplicate, and the running claim is left alone
 */
export function createAnswerCheck(
  answering: Answering | undefined,
): (letter: DeadLetter, claim: ClaimNow) => Promise<CheckedAnswers> {
  const byParking = new Map<string, Given>();
  return async (letter, claim) => {
    const row = claim.status === 'found' ? claim.row : undefined;
    if (row?.status === 'completed' || row?.status === 'rejected') return noAnswers;
    const answers = (await answering?.answersFor(letter, claim)) ?? [];
    const parking = `${parkingOf(letter)?.parkId ?? letter.messageId} ${row?.claim}`;
    const earlier = answers.length > 0 ? byParking.get(parking) : undefined;
    if (earlier === undefined) checkAnswers(letter, claim, answers);
    else if (!isDeepStrictEqual(new Set(earlier.answers), new Set(answers)))
      throw new Error('another message with the same key got a different answer, and that one counts');
    if (answering === undefined || row === undefined || answers.length === 0) return noAnswers;

    const given: Given = earlier ?? { answers, fence: row.fence };
    byParking.set(parking, given);
    const write = async () => {
      if (row.fence !== given.fence) throw new Error('the claim changed meanwhile; look at it again');
      await answerSteps(answering.store, row, answers, { timeoutMillis: 10_000 });
    };
    return { answers, store: () => (given.stored ??= write()) };
  };
}
