import type { ParkReason } from '../../../lib/core/words.ts';
import type { deadLetteredReason } from '../dead-letter.ts';

type Reason = ParkReason | 'parked' | typeof deadLetteredReason;

interface Advice {
  readonly title: string;
  /** What it means and what to do. */
  readonly text: string;
}

const advice: Readonly<Record<Reason, Advice>> = {
  unparseable: {
    title: 'The body cannot be read',
    text: 'Fix the schema and deploy, or correct the body here. Then redrive.',
  },
  'no-key': {
    title: 'The body has no key',
    text: 'Fix the key function and deploy, or correct the body here. Then redrive.',
  },
  'key-reused': {
    title: 'The key was already used',
    text: 'Another message with different content has the same key, so a redrive is refused again. Make the key more specific, or delete this message if the other one did the work.',
  },
  'beyond-retention': {
    title: 'Too old to know whether it ran',
    text: 'The message is older than the records of finished work. Check whether its work was done: if not, redrive it, otherwise delete it.',
  },
  'step-unknown': {
    title: 'A step may or may not be done',
    text: 'Ask the provider whether the work was done. Then redrive with that answer: a step that was not done runs again.',
  },
  'limit-exceeded': {
    title: 'Your code went past a fixed limit',
    text: 'The error names the limit. Change the handler and deploy. Then redrive.',
  },
  poison: {
    title: 'Your code gave up on it',
    text: 'Fix what the error names, then redrive. Without a fix it fails again.',
  },
  'attempts-exhausted': {
    title: 'Every attempt failed',
    text: 'Fix the bug, or wait until the service that the error names is back. Then redrive.',
  },
  'last-delivery': {
    title: 'The last delivery failed',
    text: 'SQS makes no more deliveries after it. Fix the cause of the error, then redrive.',
  },
  outage: {
    title: 'An outage lasted too long',
    text: 'The message waited as long as it could. Redrive it when the service that the error names is back.',
  },
  abandoned: {
    title: 'A worker crashed, or a call was cut off',
    text: 'The work may be half done. Check that first, for example with your payment provider. Then redrive or delete the message.',
  },
  'let-go': {
    title: 'Left behind by its group',
    text: 'Somebody let the group continue without it. Redrive it if it can still run after the messages that have passed it.',
  },
  'effect-key-expired': {
    title: 'The provider may repeat the work',
    text: 'Your provider no longer remembers the first call. Check with the provider: if the work was not done, redrive with new effect keys. If it was, answer for its step with the command sqs-once dlq redrive, or delete the message if nothing else is left to do.',
  },
  'transaction-impossible': {
    title: 'DynamoDB rejects the transaction',
    text: 'Fix the write that the error names and deploy. Then redrive.',
  },
  'follow-ups-unsent': {
    title: 'Done, but follow-ups are missing',
    text: 'The follow-up messages could not be sent. Fix the queue that the error names, then redrive: only the follow-ups are sent.',
  },
  parked: {
    title: 'The consumer gave up on it',
    text: 'The reason did not fit into the message. Look into the log of the function, fix the cause, then redrive.',
  },
  'dead-lettered': {
    title: 'SQS gave up on it',
    text: 'It was delivered too often without a result. Usually the function was throttled, timed out or crashed. The command sqs-once doctor checks its settings. Fix the cause, then redrive.',
  },
};

/** Any sender can write a reason of its own. */
export function adviceFor(reason: string): Advice {
  return Object.hasOwn(advice, reason) ? advice[reason as Reason] : advice.parked;
}
