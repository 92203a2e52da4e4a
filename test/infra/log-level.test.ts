// Lambda treats a line without a valid level as INFO, so a higher log level drops it.
import { Annotations, Match } from 'aws-cdk-lib/assertions';
import { ApplicationLogLevel, LoggingFormat } from 'aws-cdk-lib/aws-lambda';
import { expect, it } from 'vitest';
import { IdempotentReceiver } from '../../infra/index.ts';
import { consumerIn, inlineFunction, newStack, warnings } from './stack.ts';

const { INFO, WARN, ERROR, FATAL } = ApplicationLogLevel;
const measured = { metrics: true, scope: 'pay' };
const at = (level: ApplicationLogLevel) => ({
  loggingFormat: LoggingFormat.JSON,
  applicationLogLevelV2: level,
});

it.each([WARN, ERROR, FATAL])('metrics at the level %s get a warning', (level) => {
  const warned = [expect.stringMatching(`log level is ${level}.*set the level to INFO.*sqs-once:logLevel`)];
  expect(warnings((stack) => consumerIn(stack, measured, at(level)))).toEqual(warned);
  expect(
    warnings(
      (stack) =>
        new IdempotentReceiver(stack, 'Hook', { ...measured, function: inlineFunction(stack, at(level)) }),
    ),
  ).toEqual(warned);
});

it('metrics at the level INFO get none', () => {
  expect(warnings((stack) => consumerIn(stack, measured, at(INFO)))).toEqual([]);
});

it.each([WARN, ERROR])(
  'without metrics, the level %s gets a note on pino, and no advice to turn them on',
  (level) => {
    const stack = newStack();
    consumerIn(stack, {}, at(level));
    const annotations = Annotations.fromStack(stack);
    annotations.hasInfo('*', Match.stringLikeRegexp('pino'));
    annotations.hasNoInfo('*', Match.stringLikeRegexp('turn metrics on'));
    annotations.hasNoWarning('*', Match.stringLikeRegexp('sqs-once:'));
  },
);
