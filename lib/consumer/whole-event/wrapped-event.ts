import type { MessageHandler } from '../../api/options.ts';
import { warnOnce } from '../../core/errors.ts';
import { handled } from '../../core/handled.ts';
import type { SqsBatchResponse, SqsEvent, SqsRecord } from '../../message/record.ts';
import { consumeEvent } from '../consumer.ts';
import { type Consumer, recordsOf } from '../event.ts';
import { rememberAttempt } from './attempt-for.ts';
import { deleteFinished } from './delete-finished.ts';
import { isFulfilled, resultsOf, unknownValue } from './results.ts';
import { WholeEvent } from './whole-event.ts';

/** Calls the user's handler with some of the event's records. */
type Call = (event: SqsEvent) => Promise<unknown>;

/** The settings of one `wrapHandler`. */
export interface Wrapped {
  /** Always answers with a list of failures, whatever `partialResponses` is. */
  readonly consumer: Consumer;
  readonly partialResponses: boolean;
  readonly perRecord: boolean;
}

/** One event under `wrapHandler`. Where Lambda may not read the list of failures, a failure fails the invocation. */
export async function consumeWrapped(
  { consumer, partialResponses, perRecord }: Wrapped,
  event: SqsEvent,
  context: unknown,
  call: Call,
): Promise<SqsBatchResponse> {
  const records = recordsOf(event);
  const invocation = consumer.open(records, context);
  const opened: Consumer = { ...consumer, open: () => invocation };
  const calls = new Calls(call);
  const response = perRecord
    ? await consumeEvent(opened, records, context, recordHandler(event, calls.make))
    : await consumeWhole(new WholeEvent(opened, records, context), event, calls.make);
  // Old code knows no abort signal. A timeout ends its process. An answer would only freeze it, and it would go on in
  // the next invocation, beside its own retry.
  await Promise.allSettled(calls.running);
  const failedIds = new Set(response.batchItemFailures.map(({ itemIdentifier }) => itemIdentifier));
  if (partialResponses || failedIds.size === 0) return response;

  for (const [messageId, error] of calls.thrownFor) if (failedIds.has(messageId)) throw error;
  await deleteFinished(
    invocation,
    records.filter(({ messageId }) => !failedIds.has(messageId)),
  );
  throw new Error(
    `${failedIds.size} of ${records.length} messages must be retried, so the invocation fails; finished messages will not run again. If the event source mapping has ReportBatchItemFailures, give wrapHandler partialResponses: true.`,
  );
}

/** The calls of the handler in one invocation. */
class Calls {
  readonly running = new Set<Promise<unknown>>();
  /** What the handler threw, by message id. */
  readonly thrownFor = new Map<string, unknown>();
  private readonly call: Call;

  constructor(call: Call) {
    this.call = call;
  }

  readonly make: Call = async (event) => {
    const messageIds = event.Records.map(({ messageId }) => messageId);
    const answer = this.call(event);
    this.running.add(answer);
    try {
      return await answer;
    } catch (error) {
      for (const messageId of messageIds) this.thrownFor.set(messageId, error);
      if (messageIds.length > 1) suggestPerRecord();
      throw error;
    } finally {
      this.running.delete(answer);
    }
  };
}

async function consumeWhole(whole: WholeEvent, event: SqsEvent, call: Call): Promise<SqsBatchResponse> {
  const part = { ...event, Records: await whole.begin() };
  const given = part.Records.length;
  if (given === 0) return whole.settle([]);
  return whole.answer(
    async () => {
      const answer = await call(part);
      // The handler skipped or grouped records, and nothing failed. Lambda would delete them all.
      const isShortSuccess = Array.isArray(answer) && answer.length < given && answer.every(isFulfilled);
      return isShortSuccess ? undefined : answer;
    },
    () => part.Records,
  );
}

/** A handler for each message that calls the user's with an event of that one record. */
function recordHandler(event: SqsEvent, call: Call): MessageHandler<unknown> {
  // A message's own record is frozen, and old code may write to it.
  const received = new Map(event.Records.map((record) => [deliveryId(record), record]));
  return async (message, attempt) => {
    const given = received.get(deliveryId(message.record)) ?? message.record;
    const record = { ...given };
    const forget = rememberAttempt({ record, given, attempt });
    const end = await handled(() => call({ ...event, Records: [record] }));
    forget();
    if (end.status === 'threw') throw end.error;
    const [result] = resultsOf(end.value, [{ delivery: given, record }], [record]);
    if (result?.status === 'rejected') throw result.reason;
    return result?.value === unknownValue ? undefined : result?.value;
  };
}

function deliveryId({ messageId, receiptHandle }: SqsRecord): string {
  return `${messageId} ${receiptHandle}`;
}

function suggestPerRecord(): void {
  warnOnce(
    'per-record',
    'the handler threw with several records, so all of them run again, also those that it had finished. Give wrapHandler perRecord: true to repeat only the one that failed. This is logged once.',
  );
}
