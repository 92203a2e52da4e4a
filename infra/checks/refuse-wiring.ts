import { durationInWords } from '../../lib/core/duration.ts';
import { mostReceives } from './sums.ts';
import type { Wiring } from './wiring.ts';

/** What AWS would refuse, and what loses messages or their claims: each with the value got and the value allowed. */
export function refuseWiring(wiring: Wiring): string[] {
  return [
    ...refuseTypes(wiring),
    ...refuseVisibility(wiring),
    ...refuseRedrive(wiring),
    ...refuseReceives(wiring.maxReceiveCount),
    ...refuseDeadLetterRetention(wiring),
    ...refuseClaimRetention(wiring),
    ...refuseReserved(wiring),
  ];
}

function refuseTypes({ fifo, deadLetterFifo = fifo }: Wiring): string[] {
  if (fifo === deadLetterFifo) return [];
  const name = (isFifo: boolean): string => (isFifo ? 'FIFO' : 'standard');
  return [
    `the queue is ${name(fifo)} and its dead-letter queue is ${name(deadLetterFifo)}; make both ${name(fifo)}: SQS moves messages between queues of one type only`,
  ];
}

function refuseVisibility({ functionTimeoutSeconds = 0, visibilityTimeoutSeconds }: Wiring): string[] {
  if (visibilityTimeoutSeconds === undefined || visibilityTimeoutSeconds >= functionTimeoutSeconds) return [];
  return [
    `the visibility timeout is ${visibilityTimeoutSeconds} s; give at least ${functionTimeoutSeconds} s, the function's timeout: ` +
      'Lambda refuses less',
  ];
}

function refuseRedrive({ redrive }: Wiring): string[] {
  if (redrive !== 'names-itself') return [];
  return [
    'queue and deadLetterQueue are the same queue; give two: a message that always fails would come back for ever',
  ];
}

/** SQS's own range, asked of the prop at once and of any other queue at synth. */
export function refuseReceives(maxReceiveCount: number | undefined): string[] {
  if (maxReceiveCount === undefined) return [];
  if (Number.isInteger(maxReceiveCount) && maxReceiveCount >= 1 && maxReceiveCount <= mostReceives) return [];
  return [
    `maxReceiveCount is ${maxReceiveCount}; give a whole number from 1 to ${mostReceives}, what SQS counts to`,
  ];
}

function refuseDeadLetterRetention(wiring: Wiring): string[] {
  const { fifo, retentionSeconds = 0, deadLetterRetentionSeconds = Infinity } = wiring;
  if (fifo || deadLetterRetentionSeconds >= retentionSeconds) return [];
  return [
    `the dead-letter queue keeps messages for ${durationInWords(deadLetterRetentionSeconds)}; give at least ` +
      `${durationInWords(retentionSeconds)}, as long as the source queue, better 14 days: ` +
      "a standard message's age counts from when it was sent, so one that is moved late would be deleted as it arrives",
  ];
}

function refuseClaimRetention({ claimRetentionSeconds, window }: Wiring): string[] {
  if (claimRetentionSeconds === undefined || claimRetentionSeconds >= window.seconds) return [];
  return [
    `retention is ${durationInWords(claimRetentionSeconds)}; give at least ${durationInWords(window.seconds)}, ` +
      `because SQS can deliver a message that long after its claim: ${window.explanation}`,
  ];
}

function refuseReserved(wiring: Wiring): string[] {
  const { reservedConcurrentExecutions: reserved = Infinity, maxConcurrency = Infinity } = wiring;
  if (maxConcurrency === Infinity || maxConcurrency <= reserved) return [];
  const problem =
    reserved < 2
      ? `reservedConcurrentExecutions is ${reserved}; give at least ${maxConcurrency}, the mapping's maxConcurrency`
      : `maxConcurrency is ${maxConcurrency} and reservedConcurrentExecutions ${reserved}; give maxConcurrency at most ${reserved}`;
  return [`${problem}: Lambda refuses the pair`];
}
