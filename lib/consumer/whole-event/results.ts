import { ConfigurationError, UnexplainedFailure } from '../../core/errors.ts';
import type { Delivery } from '../../invocation/delivery.ts';
import type { SqsRecord } from '../../message/record.ts';

/** A message that a handler was given, and its record as the handler has it. */
interface Handled {
  readonly delivery: Pick<Delivery, 'messageId'>;
  readonly record: SqsRecord;
}

/** What the handler is said to have done with one message. */
export type Result = Failed | Done;

interface Failed extends PromiseRejectedResult {
  /** The handler threw, so every message of the event has this result. */
  readonly isForEvent?: true;
}

export interface Done extends PromiseFulfilledResult<unknown> {
  /**
   * `not-started`: the handler could not start any more. `out-of-turn`: a message of its FIFO group before it is not
   * settled. Work that is done stays done; but what it collected may not land before what was sent before it.
   */
  readonly but?: 'not-started' | 'out-of-turn';
}

/** The value of a message whose handler answered for a whole event: it is done, and what it came to is unknown. */
export const unknownValue = Symbol('unknown value');

export const done: Done = { status: 'fulfilled', value: unknownValue };

/**
 * Reads what a handler answered: settled results for the event's records in the order it left them in, a list of
 * failures of its own, or anything else, which means that all of them are done.
 */
export function resultsOf(answer: unknown, messages: readonly Handled[], left: unknown): readonly Result[] {
  if (areResults(answer)) return inTheirPlaces(answer, messages, left);
  const { batchItemFailures: failures } = Object(answer) as { batchItemFailures?: unknown };
  if (failures === undefined || failures === null) return messages.map(() => done);
  const listed = new Set<unknown>(
    Array.isArray(failures) ? failures.map((entry) => entry?.itemIdentifier) : [undefined],
  );
  const results = messages.map(({ delivery }) => (listed.delete(delivery.messageId) ? failedByList() : done));
  // A list AWS would misread fails all messages, finished ones included; here as there.
  if (listed.size === 0) return results;
  throw new ConfigurationError(
    'batchItemFailures names a message the handler was not given; give { itemIdentifier: messageId }',
  );
}

/** Fails a handler for one message that lists it, as an older handler does that it calls with this record. */
export function throwIfListed(answer: unknown, messageId: string): void {
  if (isListed(answer, messageId)) throw failedByList().reason;
}

function isListed(answer: unknown, messageId: string): boolean {
  try {
    const failures: unknown = Object(answer).batchItemFailures;
    return (
      Array.isArray(failures) && failures.some((entry) => (entry?.itemIdentifier ?? entry) === messageId)
    );
  } catch {
    // The work is done, and a result that cannot be read must not undo that.
    return false;
  }
}

function inTheirPlaces(
  answer: readonly unknown[],
  messages: readonly Handled[],
  left: unknown,
): readonly Result[] {
  const records = Array.isArray(left) ? left : messages.map(({ record }) => record);
  const places = new Map(
    records.flatMap((record, place) => [
      [record?.messageId, place],
      [record, place],
    ]),
  );
  // A handler may take its records out one by one. When all went well their order does not matter.
  const isAllDone = answer.length >= messages.length && answer.every(isFulfilled);
  // Of more results than records nobody knows which are whose.
  const isInPlace = answer.length <= records.length;
  // With fewer, records may have been skipped or grouped, so a failure may belong to any later record.
  const doubtfulAfter = answer.length < records.length ? answer.findIndex(isRejected) : -1;
  return messages.map(({ delivery, record }) => {
    const place = places.get(record) ?? places.get(delivery.messageId) ?? -1;
    const isDoubtful = doubtfulAfter !== -1 && place > doubtfulAfter;
    const result = isInPlace && !isDoubtful ? answer[place] : undefined;
    if (isResult(result)) return result;
    return isAllDone ? done : failed('it has no settled result');
  });
}

/** Orders may have a status of their own. Only where one says that it was rejected, nothing else is believed done. */
function areResults(answer: unknown): answer is readonly unknown[] {
  if (!Array.isArray(answer) || !answer.some(isResult)) return false;
  return answer.some(isRejected) || answer.every((entry) => entry == null || isResult(entry));
}

/** A failure has a reason, or nothing but its status. A payment that the bank rejected has fields of its own. */
function isResult(entry: unknown): entry is Result {
  const fields = Object(entry) as { status?: unknown };
  if (fields.status !== 'rejected') return fields.status === 'fulfilled';
  return 'reason' in fields || Object.keys(fields).length === 1;
}

function isRejected(entry: unknown): boolean {
  return isResult(entry) && entry.status === 'rejected';
}

export function isFulfilled(entry: unknown): boolean {
  return isResult(entry) && entry.status === 'fulfilled';
}

function failedByList(): Failed {
  return failed('it listed the message in batchItemFailures');
}

function failed(why: string): Failed {
  return { status: 'rejected', reason: new UnexplainedFailure(`the handler failed the message: ${why}`) };
}
