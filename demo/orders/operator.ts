import { claimReader } from '../../cli/dead-letters/claims.ts';
import { findQueue } from '../../cli/dead-letters/queue.ts';
import { type Redriven, redrive } from '../../cli/dead-letters/redrive.ts';
import { unfinishedSteps } from '../../lib/core/steps.ts';
import { answerSteps, type StepAnswer } from '../../lib/steps/step-answers.ts';
import { dynamoClaims } from '../../lib/store/dynamo.ts';
import type { LocalAws } from '../../testing/aws/local-aws.ts';
import type { Booking } from './providers.ts';

export const claimTable = 'claims';

const limit = { timeoutMillis: 30_000 };

/**
 * What a person does after the alarm: ask the courier about each order whose booking is unknown, answer as `--step-done`
 * and `--step-again` do, and redrive. Returns the answers.
 */
export async function answerAndRedrive(
  aws: LocalAws,
  deadLetterQueueUrl: string,
  bookings: readonly Booking[],
): Promise<StepAnswer[]> {
  const sqs = aws.sqs();
  const store = dynamoClaims({ client: aws.dynamo(), tableName: claimTable });
  const queue = await findQueue(sqs, deadLetterQueueUrl);
  const everything = { sqs, queue, readClaim: claimReader(store), selection: {} };

  const parked = new Map<string, Redriven['claim']>();
  await redrive({
    ...everything,
    dryRun: true,
    onOutcome: ({ letter, claim }) => parked.set(JSON.parse(letter.body).orderId, claim),
  });

  const answers: StepAnswer[] = [];
  for (const [orderId, claim] of parked) {
    if (claim.status !== 'found' || !unfinishedSteps(claim.row).includes('courier')) continue;
    const result = bookings.find((booking) => booking.orderId === orderId);
    const answer: StepAnswer =
      result === undefined
        ? { name: 'courier', status: 'again' }
        : { name: 'courier', status: 'done', result };
    await answerSteps(store, claim.row, [answer], limit);
    answers.push(answer);
  }

  // A message that cannot be redriven stays in the queue, for the next round.
  await redrive({ ...everything, dryRun: false, onOutcome() {} });
  return answers;
}
