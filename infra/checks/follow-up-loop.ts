import type { IQueue } from 'aws-cdk-lib/aws-sqs';
import { processWide } from '../../lib/core/process-wide.ts';
import { runAtSynth, warn } from '../at-synth.ts';
import { functionResource } from './settings.ts';
import type { ConsumerParts } from './wiring.ts';

/** By source queue: the queues to which its consumer may send. */
const targets = processWide('follow-up targets', () => new WeakMap<IQueue, readonly IQueue[]>());

/** Records that the consumer sends to `target`, and warns if messages can come back from there to its own queue. */
export function warnIfLoop(consumer: ConsumerParts, target: IQueue): void {
  targets.set(consumer.queue, [...(targets.get(consumer.queue) ?? []), target]);
  runAtSynth(consumer.construct, () => {
    const isAllowed = functionResource(consumer.function)?.recursiveLoop === 'Allow';
    if (isAllowed || !leadsTo(target, consumer.queue)) return;
    warn(
      consumer.construct,
      'followUpLoop',
      `follow-ups to ${target.node.path} come back to this function. Lambda stops such a chain after about 16 invocations, ` +
        'and the message ends in the dead-letter queue. To wait, throw RetryLaterError. For a longer chain that is sure to end, ' +
        'set recursiveLoop: RecursiveLoop.ALLOW in functionProps or on your own function',
    );
  });
}

function leadsTo(start: IQueue, goal: IQueue): boolean {
  const reached = new Set([start]);
  for (const queue of reached) {
    if (queue.queueArn === goal.queueArn) return true;
    for (const next of targets.get(queue) ?? []) reached.add(next);
  }
  return false;
}
