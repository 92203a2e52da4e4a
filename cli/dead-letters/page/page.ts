import type { DynamoDBClient } from '@aws-sdk/client-dynamodb';
import type { SQSClient } from '@aws-sdk/client-sqs';
import type { ClaimRow } from '../../../lib/core/words.ts';
import { isNamed } from '../../../lib/foreign-errors/thrown.ts';
import type { ClaimStore } from '../../../lib/store/port.ts';
import { pageAssets } from '../../pages/assets.ts';
import { claimFacts, claimWord } from '../claim-facts.ts';
import { release, releaseConsequence } from '../claim-release.ts';
import { type ClaimNow, claimReader, readingTogether, readOrUnknown, standing } from '../claims.ts';
import { firstMessageIdOf, parkingOf, reasonOf } from '../dead-letter.ts';
import { errorOf, letterFacts } from '../dead-letter-view.ts';
import { look } from '../look.ts';
import type { DeadLetterQueue } from '../queue.ts';
import { stepResults } from '../steps.ts';
import { adviceFor } from './advice.ts';
import { exportCards } from './export.ts';
import { chosenOf } from './preview.ts';
import { type PageServer, startPageServer, type WriteLine } from './server.ts';
import { startSession } from './session.ts';
import { parseAnswers } from './step-questions.ts';
import { findStuck, sizeOf } from './stuck.ts';
import { type Card, labelOf } from './survey.ts';
import { timelineOf } from './timeline.ts';
import type { Actions, Choice, Exported, Line, Message, Requests } from './told.ts';
import { withoutFlags, withoutStepFlags } from './without-flags.ts';
import { openWorkshop } from './work.ts';

export interface PageOptions {
  readonly sqs: SQSClient;
  readonly queue: DeadLetterQueue;
  readonly claims: { readonly store: ClaimStore; readonly client: DynamoDBClient } | undefined;
  readonly scope: string | undefined;
  readonly readOnly: boolean;
  /** Ends what the page does. */
  readonly signal: AbortSignal;
}

/** Serves the page of a dead-letter queue until it is closed. */
export async function openPage(options: PageOptions): Promise<PageServer> {
  const { queue, claims } = options;
  const table = claims?.store.tableName;
  const reader = (attributes?: readonly (keyof ClaimRow)[]) =>
    claimReader(
      claims && table !== undefined
        ? readingTogether(claims.client, table, claims.store, attributes)
        : undefined,
    );
  const readClaim = reader();
  const workshop = openWorkshop({
    ...options,
    readClaim,
    store: claims?.store,
    onChange: () => session.tell(),
  });
  const session = startSession({ ...options, readStanding: reader([...standing, 'steps']), table }, workshop);

  function cardOf(id: string): Card {
    const card = session.cards().find(({ letter }) => letter.messageId === id);
    if (card === undefined) throw new Error('this message is not in the queue any more');
    return card;
  }

  function exportChosen(choice: Choice, write: WriteLine): Promise<Exported> {
    if (workshop.isBusy()) throw new Error('messages can be exported when the action has finished');
    const cards = chosenOf(session.cards(), choice);
    return session.alone((signal) => exportCards({ ...options, readClaim, signal }, cards, write));
  }

  const requests: Requests = {
    look() {
      session.lookAgain();
      return {};
    },
    lines: ({ group, count }) => ({
      lines: session
        .cards()
        .filter((card) => card.group === group)
        .toSorted((one, other) => other.letter.arrivedAtMillis - one.letter.arrivedAtMillis)
        .slice(0, count)
        .map(lineOf),
    }),
    async message({ id }) {
      const card = cardOf(id);
      return messageOf(card, await readOrUnknown(readClaim, card.name));
    },
    async body({ id }) {
      if (workshop.isBusy()) throw new Error('the body can be read when the action has finished');
      const selection = { here: new Set([cardOf(id).letter.messageId]) };
      const found = await session.alone(async (signal) => {
        const looked = await look({ ...options, readClaim, selection, limit: 1, signal });
        await looked.pass.end();
        return looked.found[0];
      });
      if (found === undefined) throw new Error('this message cannot be read now; try again in a minute');
      return { body: found.letter.body, stepResults: stepResults(found.claim) };
    },
    tableSize: async () => sizeOf(...tableOf(claims)).catch(explainDenial),
    stuck: async () => findStuck(...tableOf(claims), session.watched()).catch(explainDenial),
  };
  const actions: Actions = {
    preview: ({ action, ...choice }) => workshop.preview(session.cards(), choice, action),
    start(input) {
      void session.alone(workshop.prepare(input)).then(() => session.lookAgain());
      return {};
    },
    stop() {
      workshop.stop();
      return {};
    },
    async release({ rowKey, fence, next, answers }) {
      const row = await claims?.store.read(rowKey, { timeoutMillis: 10_000 });
      if (claims === undefined || row?.fence !== fence)
        throw new Error('the claim has changed meanwhile; look again');
      const after = await release(claims.store, row, next, parseAnswers(answers));
      return { text: withoutFlags(releaseConsequence(row, after, next)) };
    },
  };
  const server = await startPageServer({
    title: `Dead letters of ${queue.name}`,
    assets: await pageAssets('dead-letter-page'),
    answers: { ...requests, export: exportChosen, ...(options.readOnly ? refused(actions) : actions) },
    events: session.watch,
  });
  return {
    ...server,
    async close() {
      await server.close();
      await session.ended();
    },
  };
}

function refused(actions: Actions): Readonly<Record<string, () => never>> {
  const refuse = () => {
    throw new Error('this page was started read-only, so it cannot change anything');
  };
  return Object.fromEntries(Object.keys(actions).map((name) => [name, refuse]));
}

function explainDenial(cause: unknown): never {
  if (!isNamed(cause, 'AccessDeniedException')) throw cause;
  throw new Error(
    'this search needs dynamodb:DescribeTable and dynamodb:Scan on the claim table, which grantRedrive does not include. If you know the key, use npx sqs-once claims show',
    { cause },
  );
}

function tableOf(claims: PageOptions['claims']): [client: DynamoDBClient, tableName: string] {
  const tableName = claims?.store.tableName;
  if (claims === undefined || tableName === undefined) {
    throw new Error('no claim table is named; set SQS_ONCE_TABLE and start the command again');
  }
  return [claims.client, tableName];
}

function lineOf({ letter, attempts, claim, questions, name }: Card): Line {
  const key = letter.once?.key;
  return {
    id: letter.messageId,
    key: key === firstMessageIdOf(letter) ? undefined : key,
    arrivedMillis: letter.arrivedAtMillis,
    error: errorOf(letter),
    attempts,
    claim,
    label: labelOf(letter),
    scope: letter.once?.scope,
    parking: `${parkingOf(letter)?.parkId ?? letter.messageId} ${name.status === 'unknown' ? '' : name.rowKey}`,
    questions,
  };
}

function messageOf({ letter, bytes }: Card, claim: ClaimNow): Message {
  const nowMillis = Date.now();
  const row =
    claim.status === 'found' ? { ...claim.row, lastError: withoutStepFlags(claim.row.lastError) } : undefined;
  const reason = reasonOf(letter);
  return {
    ...{ id: letter.messageId, reason, ...adviceFor(reason), error: errorOf(letter), bytes },
    timeline: timelineOf(letter, row),
    facts: letterFacts(letter, nowMillis),
    claim: row && claimFacts(row, nowMillis),
    claimWord: claimWord(claim, nowMillis),
    attributes: Object.fromEntries(
      Object.entries(letter.attributes).map(([name, { StringValue }]) => [name, StringValue ?? '(binary)']),
    ),
  };
}
