import { warnOnce } from '../../core/errors.ts';
import { toError } from '../../foreign-errors/thrown.ts';
import type { Invocation } from '../../invocation/delivery.ts';
import { beforeTheEnd } from '../../invocation/invocation.ts';
import { sqsSdk } from '../../invocation/patient-sqs.ts';
import type { SqsRecord } from '../../message/record.ts';
import { sendInBatches } from '../../settle/visibility.ts';
import { isInHand } from './attempt-for.ts';

/** The scopes that `wrapHandler` was given. With several, a message that one has finished may be work for another. */
export const wrappedScopes = new Set<string>();

/**
 * Deletes acknowledged messages before we fail an invocation that the handler did not fail. Lambda would bring them back
 * with the failed ones, and after a few receives SQS would move finished work to the dead-letter queue.
 *
 * Never rejects: a message that is not deleted comes back as a duplicate.
 */
export async function deleteFinished(invocation: Invocation, records: readonly SqsRecord[]): Promise<void> {
  if (wrappedScopes.size > 1 || records.some(isInHand)) return;
  return beforeTheEnd(invocation, async (signal) => {
    for (const [queueArn, ofQueue] of Map.groupBy(records, ({ eventSourceARN }) => eventSourceARN)) {
      const queueUrl = await invocation.queueForAnswer(queueArn).url();
      if (queueUrl === undefined) continue;
      await sendInBatches(ofQueue, (batch) => deleteBatch(invocation, queueUrl, batch, signal));
    }
  });
}

async function deleteBatch(
  invocation: Invocation,
  QueueUrl: string,
  records: readonly SqsRecord[],
  abortSignal: AbortSignal,
): Promise<void> {
  const Entries = records.map(({ receiptHandle }, place) => ({
    Id: String(place),
    ReceiptHandle: receiptHandle,
  }));
  try {
    const { DeleteMessageBatchCommand } = await sqsSdk();
    const answer = await invocation
      .sqs()
      .send(new DeleteMessageBatchCommand({ QueueUrl, Entries }), { abortSignal });
    const [refused] = answer.Failed ?? [];
    if (refused !== undefined) warnOfRefusal(refused.Code);
  } catch (error) {
    if (!abortSignal.aborted) warnOfRefusal(toError(error).name);
  }
}

function warnOfRefusal(code = 'unknown'): void {
  warnOnce(
    'delete',
    `DeleteMessage was refused (${code}); the finished messages of a failed invocation come back, and do not run again`,
  );
}
