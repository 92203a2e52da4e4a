import { ChangeMessageVisibilityCommand, type SQSClient } from '@aws-sdk/client-sqs';
import type { Report } from '../../testing/aws/events.ts';
import { isOutcomeStep } from '../chaos/worker-messages.ts';

export const fastBackoffSeconds = 1;

/**
 * Makes returned messages visible again after a second, also after a timeout or a crash and during an outage. A message
 * that another worker still holds, or that the handler asked for later, keeps its time.
 */
export function fastBackoff(sqs: SQSClient, queueUrl: string): Report {
  /** For each worker, the messages of its invocation that keep their time. */
  const waiting = new Map<number, Set<string | undefined>>();
  return (event) => {
    if (event.type === 'delivered') waiting.set(event.worker, new Set());
    if (event.type === 'step' && isOutcomeStep(event.step)) {
      const { event: outcome, messageId } = event.step;
      if (outcome === 'in-flight' || outcome === 'deferred') waiting.get(event.worker)?.add(messageId);
    }
    if (event.type !== 'answered' && event.type !== 'failed') return;
    // A worker that ended before its answer has set no time.
    const hasEnded = event.type === 'failed' && (event.reason === 'timed-out' || event.reason === 'died');
    for (const { record } of event.returned) {
      if (!hasEnded && waiting.get(event.worker)?.has(record.messageId)) continue;
      const change = {
        QueueUrl: queueUrl,
        ReceiptHandle: record.receiptHandle,
        VisibilityTimeout: fastBackoffSeconds,
      };
      // Refused when the message is visible already.
      sqs.send(new ChangeMessageVisibilityCommand(change)).catch(() => {});
    }
  };
}
