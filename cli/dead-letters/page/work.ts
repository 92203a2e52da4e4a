import { randomUUID } from 'node:crypto';
import type { SQSClient } from '@aws-sdk/client-sqs';
import { toError } from '../../../lib/foreign-errors/thrown.ts';
import type { StepAnswer } from '../../../lib/steps/step-answers.ts';
import type { ClaimStore } from '../../../lib/store/port.ts';
import { type ClaimName, claimNameOf, type ReadClaim } from '../claims.ts';
import { firstMessageIdOf } from '../dead-letter.ts';
import { drop } from '../drop.ts';
import type { DeadLetterQueue } from '../queue.ts';
import { type Redriven, redrive } from '../redrive.ts';
import { type AnswersById, answersOf, chosenOf, previewOf, reasonsOf } from './preview.ts';
import { parseAnswers } from './step-questions.ts';
import type { Card } from './survey.ts';
import type { Action, Choice, Preview, Start, Work } from './told.ts';
import { withoutFlags } from './without-flags.ts';

export interface WorkshopOptions {
  readonly sqs: SQSClient;
  readonly queue: DeadLetterQueue;
  readonly readClaim: ReadClaim;
  readonly store?: ClaimStore | undefined;
  readonly scope: string | undefined;
  /** Called whenever there is something new to tell. */
  readonly onChange: () => void;
}

/** Carries out what a person previewed, one action at a time. */
export interface Workshop {
  preview(cards: readonly Card[], choice: Choice, action: Action): Promise<Preview>;
  /**
   * Checks what was asked for, and answers the work to be done.
   *
   * @throws Error when there is no such preview, or the confirmation is another one
   */
  prepare(start: Start): (signal: AbortSignal) => Promise<void>;
  isBusy(): boolean;
  /** Ends the action that is under way: messages in the air arrive, the rest stays in the queue. */
  stop(): void;
  /** Asks the claims of what was sent back whether the work is done. */
  follow(): Promise<void>;
  told(cards: readonly Card[]): Work | undefined;
}

type Ordered = Preview & {
  readonly cards: readonly Card[];
  readonly known: ReadonlySet<string>;
  readonly answersById: AnswersById | undefined;
};

export function openWorkshop(options: WorkshopOptions): Workshop {
  const { sqs, queue, readClaim, store, scope, onChange } = options;
  let ordered: Ordered | undefined;
  let state: Omit<Work, 'failures' | 'completed' | 'cameBack' | 'open' | 'unknown'> | undefined;
  /** Why messages could not be changed, one text each. */
  let failures: string[] = [];
  let stopping = new AbortController();
  /** What the last action sent back, by first message id. */
  let followed = new Map<string, ClaimName>();
  /** What lay in the queue before. */
  let known: ReadonlySet<string> = new Set();
  let completed = 0;

  function tally(outcome: Redriven): void {
    if (state === undefined) return;
    const { letter, plan, status, error } = outcome;
    if (status === 'failed') failures.push(withoutFlags(error?.message ?? 'it failed'));
    else if (plan.action === 'drop') state = { ...state, deleted: state.deleted + 1 };
    else {
      state = { ...state, sent: state.sent + 1 };
      // Without a key it is claimed under one that its body gives, if any.
      const name: ClaimName =
        letter.once?.key === undefined ? { status: 'unknown' } : claimNameOf(letter, scope);
      followed.set(firstMessageIdOf(letter), name);
    }
    onChange();
  }

  async function carryOut(
    { cards, action, count, answersById }: Ordered,
    start: Start,
    answers: readonly StepAnswer[],
    signal: AbortSignal,
  ): Promise<void> {
    const ids = cards.map(({ letter }) => letter.messageId);
    const selection = { here: new Set(ids) };
    const common = { sqs, queue, readClaim, scope, selection, limit: count, signal };
    if (action === 'drop') {
      // The claims were read for the preview.
      const end = await drop({
        ...common,
        readClaim: undefined,
        onDropped() {
          if (state !== undefined) state = { ...state, deleted: state.deleted + 1 };
          onChange();
        },
      });
      failures = [...end.failures.values()];
      if (end.error !== undefined) throw new Error(end.error);
      return;
    }
    await redrive({
      ...common,
      dryRun: false,
      ratePerSecond: start.ratePerSecond,
      effects: start.newEffects ? Date.now() : undefined,
      correctedBody: action === 'correct' ? start.body : undefined,
      steps: store && { store, answersFor: ({ messageId }) => answersById?.get(messageId) ?? answers },
      onOutcome: tally,
    });
  }

  return {
    async preview(cards, choice, action) {
      const chosen = chosenOf(cards, choice);
      const answersById = answersOf(chosen, choice);
      const preview = { id: randomUUID(), ...(await previewOf(options, chosen, action, answersById)) };
      ordered = {
        ...preview,
        answersById,
        cards: chosen,
        known: new Set(cards.map(({ letter }) => letter.messageId)),
      };
      return preview;
    },
    prepare(start) {
      const order = ordered;
      if (order?.id !== start.preview) throw new Error('this preview is out of date; open it again');
      if (order.action === 'drop' && start.confirmation !== queue.name) {
        throw new Error(`to delete the messages, type the name of the queue: ${queue.name}`);
      }
      if (order.action === 'correct' && start.body === undefined)
        throw new Error('there is no corrected body');
      if (state?.status === 'running') throw new Error('another action is still running');
      const answers = parseAnswers(start.answers);
      const due = order.questions.filter(
        ({ name, isOptional }) => !isOptional || answers.some((one) => one.name === name),
      );
      if (answers.length !== due.length)
        throw new Error('give one answer for each step that the preview asks about');
      ordered = undefined;
      stopping = new AbortController();
      failures = [];
      followed = new Map();
      known = order.known;
      completed = 0;
      const { action, count: total } = order;
      state = { startedMillis: Date.now(), action, status: 'running', total, sent: 0, deleted: 0 };
      onChange();
      return async (visit) => {
        const signal = AbortSignal.any([visit, stopping.signal]);
        let end: Pick<Work, 'status' | 'error'> = { status: 'ended' };
        try {
          await carryOut(order, start, answers, signal);
          if (signal.aborted) end = { status: 'stopped' };
        } catch (error) {
          end = { status: 'failed', error: toError(error).message };
        }
        if (state !== undefined) state = { ...state, ...end };
        onChange();
      };
    },
    isBusy: () => state?.status === 'running',
    stop: () => stopping.abort(),
    async follow() {
      const open = [...followed].filter(([, name]) => name.status === 'named');
      await Promise.all(
        open.map(async ([id, name]) => {
          const claim = await readClaim(name).catch(() => undefined);
          if (claim?.status !== 'found' || !['completed', 'rejected'].includes(claim.row.status)) return;
          followed.delete(id);
          completed += 1;
        }),
      );
      if (open.length > 0) onChange();
    },
    told(cards) {
      if (state === undefined) return undefined;
      const back = new Set(
        cards
          .filter(({ letter }) => followed.has(firstMessageIdOf(letter)) && !known.has(letter.messageId))
          .map(({ letter }) => firstMessageIdOf(letter)),
      );
      const away = [...followed].filter(([id]) => !back.has(id));
      const open = away.filter(([, { status }]) => status === 'named').length;
      return {
        ...state,
        failures: reasonsOf(failures),
        ...{ completed, cameBack: back.size, open, unknown: away.length - open },
      };
    },
  };
}
