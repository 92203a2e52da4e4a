import { SendMessageBatchCommand, SQSClient } from '@aws-sdk/client-sqs';

const sqs = new SQSClient();

/** If this fails half-way, call it again with the same `runId`. */
export async function sendPayouts(
  runId: string,
  list: readonly { recipientId: string; amountCents: number }[],
): Promise<void> {
  if (new Set(list.map(({ recipientId }) => recipientId)).size < list.length) {
    throw new Error('a recipient is listed twice and would be paid once; add up the amounts');
  }
  const QueueUrl = process.env.PAYOUTS_QUEUE_URL;
  for (let start = 0; start < list.length; start += 10) {
    const Entries = list.slice(start, start + 10).map(({ recipientId, amountCents }, place) => ({
      Id: String(place),
      MessageBody: JSON.stringify({ runId, recipientId, amountCents }),
    }));
    const { Failed } = await sqs.send(new SendMessageBatchCommand({ QueueUrl, Entries }));
    if (Failed?.[0]) throw new Error(`SQS refused a payout (${Failed[0].Code}); send the run again`);
  }
}
