import { capture } from '../arrive/capture.ts';
import { ConfigurationError } from '../core/errors.ts';
import type { InvocationContext } from '../invocation/deadline.ts';
import type { Delivery, Ending, Invocation, Settings } from '../invocation/delivery.ts';
import { createGate, type Gate, processGate } from '../invocation/gate.ts';
import { beforeTheEnd, openInvocation, tell } from '../invocation/invocation.ts';
import { createQueues } from '../invocation/queues.ts';
import type { SqsBatchResponse, SqsRecord } from '../message/record.ts';
import { bodyParserAdvice, type NormalizedRecords } from '../middy/event-normalizer.ts';
import { envelopeAdvice } from '../middy/powertools-parser.ts';
import { fitWaitsToQueue } from '../settle/queue-waits.ts';
import { batchResponse, setVisibility } from '../settle/visibility.ts';
import { isInHand } from './whole-event/attempt-for.ts';

/** A consumer, and what it has learned of its queues. */
export interface Consumer {
  readonly settings: Settings;
  readonly open: (records: readonly SqsRecord[], context: unknown) => Invocation;
}

/** @param gate who may run beside whom in this process */
export function createConsumer(settings: Settings, gate: Gate = processGate): Consumer {
  const queueOf = createQueues(settings.sqs, settings.queues);
  return {
    settings,
    open(records, context) {
      // Who hands on the records of a whole event keeps its place at the gate until we are done. What has to run alone
      // would wait for it for ever, so it is alone among its own.
      const own = records.some(isInHand) ? createGate() : gate;
      return openInvocation(settings, queueOf, context as InvocationContext, own, records.length);
    },
  };
}

/** The records of an SQS event, or a clear refusal of anything else. */
export function recordsOf(event: unknown): readonly SqsRecord[] {
  const records: unknown = Reflect.get(Object(event), 'Records');
  if (!Array.isArray(records)) {
    // An envelope leaves a list of bodies, or with `safeParse` a result.
    const isUnwrapped = Array.isArray(event) || 'success' in Object(event);
    const advice = isUnwrapped ? `. If a middleware replaced the event, ${envelopeAdvice}` : '';
    throw new ConfigurationError(`the event is not an SQS event: it has no Records array${advice}`);
  }
  for (const record of records) {
    const { eventSource, body, eventSourceARN } = Object(record) as Partial<SqsRecord>;
    if (typeof record !== 'object' || record === null || (eventSource ?? 'aws:sqs') !== 'aws:sqs') {
      const source = JSON.stringify(record?.eventSource ?? typeof record);
      throw new ConfigurationError(`a record comes from ${source}; this consumer only takes SQS events`);
    }
    if (typeof body !== 'string') {
      throw new ConfigurationError(
        `a record's body is of type ${typeof body}, not text; ${bodyParserAdvice}`,
      );
    }
    if (typeof eventSourceARN !== 'string') {
      throw new ConfigurationError('a record has no eventSourceARN, so its queue is unknown');
    }
  }
  return records;
}

/** Whether a message can be named in an answer. One that cannot is not run, and the invocation fails in the end. */
export function isNameable(messageId: unknown): messageId is string {
  return typeof messageId === 'string' && messageId.trim() !== '';
}

/** The ids an answer may name, taken before user code, which may hold the event and change it, can lose one. */
export function messageIdsOf(records: readonly SqsRecord[]): readonly unknown[] {
  return records.map(({ messageId }) => messageId);
}

/** All records are captured before any user code for one of them runs; a parser is user code too. */
export function captureAll(
  records: readonly SqsRecord[],
  invocation: Invocation,
  normalizedRecords?: NormalizedRecords,
): readonly Delivery[] {
  const nowMillis = invocation.settings.store.ambient.wallMillis();
  invocation.deliveries = records
    .filter(({ messageId }) => isNameable(messageId))
    .map((record) => {
      const delivery = capture(record, invocation, nowMillis);
      const normalized = normalizedRecords?.get(record.messageId);
      return normalized === undefined ? delivery : { ...delivery, normalized };
    });
  return invocation.deliveries;
}

/** Sets when returned messages come back and builds the answer, or throws what makes the invocation fail. */
export async function answerEvent(
  invocation: Invocation,
  messageIds: readonly unknown[],
  endings: ReadonlyMap<Delivery, Ending>,
): Promise<SqsBatchResponse> {
  const returns = [...endings].filter(([, ending]) => ending.status === 'returned');
  const returnedIds = new Set(returns.map(([{ messageId }]) => messageId));
  const { fatal } = invocation;
  // A doomed invocation leaves the pace to the queue: messages visible at once would only meet the same wall.
  if (fatal === undefined && returns.length > 0)
    await beforeTheEnd(invocation, async (signal) => {
      await setVisibility(invocation, await fitWaitsToQueue(invocation, returns), signal);
      // The process may be frozen after the answer. What its handler still brought to an end is recorded now.
      for (const [messageId, ending] of invocation.late)
        if ((await ending.catch(() => undefined))?.status === 'acknowledged') returnedIds.delete(messageId);
    });
  const [anyone] = endings.keys();
  if (anyone !== undefined) tell(anyone, 'answering');
  // A failed invocation brings every message back, also one that is done without the table knowing. While there is one
  // of those only the others go back; the next invocation fails.
  const isUnrecorded = [...endings.values()].some((ending) => 'unrecorded' in ending);
  if (fatal !== undefined && !isUnrecorded) throw fatal;
  if (!messageIds.every(isNameable)) {
    throw new ConfigurationError('a record has no usable messageId, so the whole event is retried');
  }
  const response = batchResponse(messageIds.filter((messageId) => returnedIds.has(messageId)));
  if (!invocation.settings.partialResponses && response.batchItemFailures.length > 0) {
    throw new Error(
      `${response.batchItemFailures.length} of ${messageIds.length} messages must be retried. Partial responses are off, so the whole event is retried; finished messages will not run again.`,
    );
  }
  return response;
}
