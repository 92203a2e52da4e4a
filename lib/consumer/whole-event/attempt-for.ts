import type { Attempt } from '../../api/attempt.ts';
import { ConfigurationError } from '../../core/errors.ts';
import { processWide } from '../../core/process-wide.ts';
import type { SqsRecord } from '../../message/record.ts';

/** An attempt that waits for the end of a whole-event handler. */
interface Running {
  /** The copy of the record that the handler was given. */
  readonly record: SqsRecord;
  /** The record it was copied from. */
  readonly given: SqsRecord;
  readonly attempt: Attempt;
}

const running = processWide('running attempts', () => new Map<unknown, Running>());

/** Lets `attemptFor` find an attempt, until the returned function is called. */
export function rememberAttempt(entry: Running): () => void {
  running.set(entry.record, entry);
  return () => void running.delete(entry.record);
}

/** Whether a whole-event handler is working on the record. */
export function isInHand({ receiptHandle }: SqsRecord): boolean {
  return [...running.values()].some(({ given }) => given.receiptHandle === receiptHandle);
}

/**
 * The attempt of a record, for handlers that take the event whole. Found by the record itself, else, for a
 * copy, by message id among the records that are being handled.
 *
 * @throws ConfigurationError when the record is not being handled under `wrapHandler` or the middleware, or is a copy that
 * fits records of two events.
 * @example
 * ```ts
 * const attempt = attemptFor(record);
 * await gateway.capture(order, { idempotencyKey: attempt.effectKey('capture') });
 * ```
 */
export function attemptFor(record: { readonly messageId: string; readonly receiptHandle?: string }): Attempt {
  const [found, another] = running.has(record) ? [running.get(record)] : copiesOf(record);
  if (found !== undefined && another === undefined) return found.attempt;
  throw new ConfigurationError(
    `attemptFor was given a record that is ${found === undefined ? 'not being handled' : 'handled in two events of this process'}; call it inside a handler under wrapHandler or the middleware of idempotentConsumer, with a record as it is in event.Records`,
  );
}

/** Under two consumers the inner one's attempt counts: its records were copied from the outer one's. */
function copiesOf(record: { readonly messageId: string; readonly receiptHandle?: string }) {
  const fits = [...running.values()].filter(
    ({ given: { messageId, receiptHandle } }) =>
      messageId === record.messageId &&
      (record.receiptHandle === undefined || receiptHandle === record.receiptHandle),
  );
  return fits.filter((entry) => !fits.some(({ given }) => given === entry.record));
}
