// What the dlq commands ask before they do something that is easily done by mistake. Scripts are not asked.
import type { SQSClient } from '@aws-sdk/client-sqs';
import { counted, visible } from '../terminal/output.ts';
import { canAsk, isConfirmed } from '../terminal/prompts.ts';
import { planFor } from './claims.ts';
import { mayHaveRun, reasonOf, selectsAll, uncertainReasons } from './dead-letter.ts';
import { type LookOptions, look } from './look.ts';
import { safeRedrive } from './next-steps.ts';
import { countsOf, type DeadLetterQueue, queueUrlOf } from './queue.ts';
import { totalOf } from './unread.ts';

/**
 * Whether to read a queue. If it has a dead-letter queue of its own, says so first: reading a live queue hides its
 * messages from the consumer and uses up their receives.
 *
 * @param commandFor - the same command for another queue
 */
export async function confirmReading(
  sqs: SQSClient,
  { name, account, movesTo, maxReceiveCount }: DeadLetterQueue,
  options: { readonly json?: true },
  commandFor: (queue: string) => string,
  say: (text: string) => void = options.json ? console.error : console.log,
): Promise<boolean> {
  if (movesTo === undefined) return true;
  const amount = await queueUrlOf(sqs, movesTo, account)
    .then(async (url) => ` (about ${counted(totalOf(await countsOf(sqs, url)), 'message')})`)
    .catch(() => '');
  say(visible(`The dead letters of ${name} are in ${movesTo}${amount}: ${commandFor(movesTo)}`));
  say(
    `${name} has a redrive policy, and listing counts as receiving: SQS moves a message on after ${maxReceiveCount} receives.`,
  );
  return !canAsk(options) || isConfirmed(`Read ${name} anyway?`);
}

/**
 * Looks for selected messages whose work may be done already, and asks whether they should run again.
 *
 * @returns their ids, or undefined if the answer is no
 */
export async function confirmUncertain(
  options: Omit<LookOptions, 'limit'>,
  queueArgs: string,
): Promise<ReadonlySet<string> | undefined> {
  const { selection, signal } = options;
  if (selection.reasons?.some((reason) => uncertainReasons.includes(reason)) === false) return new Set();
  const { found, pass } = await look(
    { ...options, limit: Number.POSITIVE_INFINITY },
    ({ letter, name, claim }) => ({
      id: letter.messageId,
      reason: reasonOf(letter),
      isUncertain: mayHaveRun(letter) && planFor(name, claim).action === 'send',
    }),
  );
  await pass.end();
  if (signal?.aborted) return undefined;
  const uncertain = found.filter(({ isUncertain }) => isUncertain);
  if (uncertain.length === 0) return new Set();
  console.error(uncertainWarning(uncertain));
  const others = safeRedrive(
    queueArgs,
    found.map(({ reason }) => reason),
  );
  if (others !== undefined && selectsAll(selection)) console.error(`To redrive only the others: ${others}`);
  return (await isConfirmed('Run them again?')) ? new Set(uncertain.map(({ id }) => id)) : undefined;
}

export function uncertainWarning(messages: readonly { readonly reason: string }[]): string {
  const reasons = [...new Set(messages.map(({ reason }) => reason))].join(' or ');
  return `Warning: the work of ${counted(messages.length, 'message')} with the reason ${reasons} may already be done, and a redrive runs it again. Check with your provider.`;
}
