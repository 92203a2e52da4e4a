// What the person on call reads: what happened, and a command to run first. None of the commands changes anything.
import type { IQueue } from 'aws-cdk-lib/aws-sqs';
import type { OutcomeEventType } from '../lib/observe/events.ts';
import type { IClaimTable } from './claim-table.ts';
import { type LogSource, logGroupNameOf } from './function-logs.ts';

interface Receiver extends LogSource {
  readonly claimTable: IClaimTable;
}

interface Consumer extends Receiver {
  readonly queue: IQueue;
  readonly deadLetterQueue?: IQueue | undefined;
}

/** Without the table, the page cannot tell whose work is done. */
export function openCommand({ queue, deadLetterQueue, claimTable }: Consumer): string {
  return `\`npx sqs-once dlq open ${(deadLetterQueue ?? queue).queueName} --table ${claimTable.table.tableName}\``;
}

function logCommand(source: LogSource, event?: OutcomeEventType): string {
  const filter = event === undefined ? '' : ` --filter-pattern '"sqs-once ${event}"'`;
  return `\`aws logs tail ${logGroupNameOf(source)} --since 1h${filter}\``;
}

function tableCommand({ claimTable }: Receiver): string {
  return `\`aws dynamodb describe-table --table-name ${claimTable.table.tableName}\``;
}

const crashCauses = 'a module that throws while loading, a missing permission, a missing table, or a timeout';

function describeFencedOut(source: LogSource): string {
  return (
    'An attempt outlived its lease and another took over. The first wrote nothing, but its calls to other services ' +
    `may have happened twice. Run ${logCommand(source, 'fenced-out')} to find it. ` +
    'Look for a frozen or overlong run, and give calls an effect key.'
  );
}

export function describeConsumerAlarms(consumer: Consumer) {
  const doctor = `\`npx sqs-once doctor --queue ${consumer.queue.queueName}\``;
  return {
    deadLetters:
      `There are messages in the dead-letter queue. Run ${openCommand(consumer)} first: its page shows why ` +
      'each is there and what to do. Some may have done their work already, so read that before you redrive.',
    stalled:
      `Messages are waiting and none is finished. Run ${doctor}: it finds a disabled event source mapping ` +
      'and missing rights. Also check whether the function is throttled.',
    crashing:
      `Invocations fail and no message is finished. Run ${logCommand(consumer)} and look for ${crashCauses}. ` +
      `${doctor} checks the settings.`,
    inFlight:
      `Nearly 120,000 messages are in flight; past that SQS hands out no more. Run ${logCommand(consumer)} to see ` +
      `what they wait for. In an outage, pause the event source mapping. ${doctor} checks the settings.`,
    tableThrottled:
      'The claim table refuses writes, so messages go back to the queue. Nothing is lost. ' +
      `Run ${tableCommand(consumer)} to see its capacity and warm throughput. Raise them, or lower maxConcurrency.`,
    outage:
      'A service that the handler calls is down. Messages wait in the queue and are retried automatically. ' +
      `Run ${logCommand(consumer, 'outage')} to see the error. ${doctor} says how long they can wait.`,
    parked: `A message was moved to the dead-letter queue. Run ${openCommand(consumer)} to see the reason.`,
    fencedOut: describeFencedOut(consumer),
    outcomeUnrecorded:
      'Work was done and its message acknowledged, but the outcome could not be stored. ' +
      `Run ${logCommand(consumer, 'outcome-unrecorded')} to find the message. Check whether the claim table is reachable.`,
    parkFailed:
      `A message could not be moved to the dead-letter queue. It stays in the source queue. Run ${doctor} to check ` +
      "that the function may send there. It must also be allowed to use that queue's key.",
  };
}

export function describeReceiverAlarms(receiver: Receiver) {
  return {
    crashing: `Invocations fail, so callers get an error. Run ${logCommand(receiver)} and look for ${crashCauses}.`,
    tableThrottled:
      'The claim table refuses writes, so callers are told to try again. ' +
      `Run ${tableCommand(receiver)} to see its capacity and warm throughput, and raise them.`,
    fencedOut: describeFencedOut(receiver),
    outcomeUnrecorded:
      'A request was answered, but its answer could not be stored: a retry after the lease runs it again. ' +
      `Run ${logCommand(receiver, 'outcome-unrecorded')} to find it. Check whether the claim table is reachable.`,
  };
}
