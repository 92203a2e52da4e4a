import { Duration } from 'aws-cdk-lib';
import { ApplicationLogLevel, LoggingFormat } from 'aws-cdk-lib/aws-lambda';
import { SqsEventSource } from 'aws-cdk-lib/aws-lambda-event-sources';
import { FilterPattern, LogGroup } from 'aws-cdk-lib/aws-logs';
import { Queue } from 'aws-cdk-lib/aws-sqs';
import { bundledFunction } from '../../infra/bundled-function.ts';
import { IdempotentConsumer } from '../../infra/idempotent-consumer.ts';
import { type DeployedStack, tell } from './stack.ts';

export const partNames = [
  'Fifo',
  'FifoFunction',
  'Misnaming',
  'UnreadFifoArn',
  'Moved',
  'MovedDead',
  'MovedDeadArn',
] as const;
export type Parts = Readonly<Record<(typeof partNames)[number], string>>;

export const misnamingVisibilitySeconds = 10;
export const linesNamespace = 'SqsOnceCheck';

/**
 * What `test:aws` needs beside the first consumer. All of it is in the stack, so that it is deleted with it. That
 * includes each function's log group, and no role may create one again.
 */
export function addAccountParts(stack: DeployedStack): void {
  const fifo = fifoConsumer(stack);
  const unread = new Queue(stack, 'UnreadFifo', { fifo: true, visibilityTimeout: Duration.minutes(2) });
  unread.grantConsumeMessages(fifo.function);
  const dead = new Queue(stack, 'MovedDead');
  const moved = new Queue(stack, 'Moved', { deadLetterQueue: { queue: dead, maxReceiveCount: 1 } });
  tell(stack, {
    Fifo: fifo.queue.queueUrl,
    FifoFunction: fifo.function.functionName,
    Misnaming: misnamingQueue(stack).queueUrl,
    UnreadFifoArn: unread.queueArn,
    Moved: moved.queueUrl,
    MovedDead: dead.queueUrl,
    MovedDeadArn: dead.queueArn,
  } satisfies Parts);
}

/** It has a short timeout, and JSON logs at the level WARN whose lines are counted. */
function fifoConsumer(stack: DeployedStack): IdempotentConsumer {
  const logGroup = new LogGroup(stack, 'FifoLogs');
  const consumer = new IdempotentConsumer(stack, 'Fifo', {
    entry: 'test/deploy/handlers/in-order.ts',
    fifo: true,
    claimTable: stack.claimTable,
    timeout: Duration.seconds(5),
    dashboard: false,
    logGroup,
    environment: { RUNS: stack.runs.tableName },
    functionProps: { loggingFormat: LoggingFormat.JSON, applicationLogLevelV2: ApplicationLogLevel.WARN },
  });
  stack.runs.grantWriteData(consumer.function);
  for (const logger of ['console', 'pino']) {
    logGroup.addMetricFilter(logger, {
      filterPattern: FilterPattern.allTerms(`a warning of ${logger}`),
      metricNamespace: linesNamespace,
      metricName: `${consumer.function.functionName}-${logger}`,
    });
  }
  return consumer;
}

function misnamingQueue(stack: DeployedStack): Queue {
  const timeout = Duration.seconds(misnamingVisibilitySeconds);
  const queue = new Queue(stack, 'Misnaming', { visibilityTimeout: timeout });
  const fn = bundledFunction(stack, 'Misnames', 'test/deploy/handlers/misnames.ts', {
    timeout,
    environment: { RUNS: stack.runs.tableName },
  });
  stack.runs.grantWriteData(fn);
  fn.addEventSource(new SqsEventSource(queue, { reportBatchItemFailures: true }));
  return queue;
}
