import type { Message } from '../api/options.ts';
import { isKeyInBody } from '../arrive/message.ts';
import { inTime } from '../core/clock.ts';
import { handled } from '../core/handled.ts';
import type { ClaimRow, Outcome } from '../core/words.ts';
import { toError } from '../foreign-errors/thrown.ts';
import { acknowledged, type Ending, type ReadDelivery, returned } from '../invocation/delivery.ts';
import { tell } from '../invocation/invocation.ts';
import { oweFollowUps } from './dead-letter.ts';
import { tendSettled } from './record.ts';
import { outcomeOf } from './result.ts';
import { waitMillis } from './visibility.ts';

/**
 * A duplicate of a settled message: what the first left to do is done, and the message is acknowledged with the outcome
 * the first caller got.
 */
export async function answerDuplicate(delivery: ReadDelivery, row: ClaimRow): Promise<Ending> {
  const unsent = await tendSettled(delivery, row);
  return unsent === undefined
    ? shareOutcome(delivery, outcomeOf(row), row.fence)
    : oweFollowUps(delivery, row, unsent);
}

/** Hands the recorded outcome to the user's hook and acknowledges; a hook that throws returns the message. */
export async function shareOutcome(
  delivery: ReadDelivery,
  outcome: Outcome,
  fence?: number,
): Promise<Ending> {
  const { invocation } = delivery;
  const about = {
    ...(fence !== undefined ? { fence } : {}),
    ...(outcome.status === 'parked' ? { reason: 'parked' } : {}),
  };
  const { options } = invocation.settings;
  // A parked message's body may have killed its reader. It is not read again, unless its key was in it and is known.
  const mayBeRead = outcome.status !== 'parked' || (isKeyInBody(options) && delivery.key !== undefined);
  const onDuplicate = mayBeRead ? options.onDuplicate : undefined;
  const ask = async (question: () => unknown, late: string) =>
    inTime(handled(question), invocation.outOfTime, {
      status: 'threw',
      error: new Error(`${late} when the time ran out`),
    } as const);
  // Done work stays done, also when a new release can no longer read its body: then the hook is not called.
  const reading = onDuplicate && (await ask(delivery.read, 'the body was still being read'));
  if (reading?.status === 'returned') {
    const told = await ask(
      () => onDuplicate?.(reading.value as Message, outcome),
      'onDuplicate was still running',
    );
    if (told.status === 'threw') {
      tell(delivery, 'failed', { ...about, reason: 'onDuplicate', error: toError(told.error) });
      return returned(waitMillis(invocation, delivery.receives));
    }
  }
  const unread = reading?.status === 'threw' ? { error: toError(reading.error) } : {};
  tell(delivery, 'duplicate', { ...about, ...unread });
  return acknowledged(() => outcome);
}
