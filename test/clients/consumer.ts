// The entry of the bundles: sqs-once, its testing kit and the clients, as a user's function would hold them.
import { inspect } from 'node:util';
import { consumeOnce, isTransient, logTo, type StepOptions } from '../../lib/index.ts';
import { onceAttributeName } from '../../lib/message/once-attribute.ts';
import { handClock, memoryClaims, sqsEvent } from '../../testing/index.ts';

export * from './calls.ts';

/** Delivers a message with one step until it is done or parked. An outage ends with the reason `outage`. */
export async function deliver(work: () => unknown, options: StepOptions = {}, maxAttempts = 3) {
  const sentAt = new Date();
  const clock = handClock(sentAt);
  const claims = memoryClaims({ clock });
  const lines: unknown[] = [];
  const log = (...line: unknown[]) => lines.push(line);
  const handler = consumeOnce(
    {
      scope: 'ship',
      claims,
      maxAttempts,
      partialResponses: true,
      outage: { when: isTransient, maxSeconds: 3_000 },
      observers: [logTo({ info: log, warn: log, error: log })],
    },
    async (_, attempt) => void (await attempt.step('call', work, options)),
  );
  for (let receives = 1; receives <= 15; receives += 1) {
    const { batchItemFailures } = await handler(sqsEvent([{ body: {}, receives, sentAt }]));
    clock.passSeconds(3_600);
    if (batchItemFailures.length > 0) continue;
    const { sent, returned } = claims.sqs;
    const story = sent[0]?.attributes[onceAttributeName];
    return {
      end: story === undefined ? 'done' : String(JSON.parse(story).reason),
      firstWaitSeconds: returned[0]?.visibleInSeconds,
      /** The log, the row and the dead letter. */
      texts: [lines, claims.items(), sent].map((kept) =>
        inspect(kept, { depth: null, maxStringLength: null }),
      ),
    };
  }
  throw new Error('the message was neither done nor parked');
}

/** Whether the work's error makes the message wait for an outage. */
export async function isOutage(work: () => unknown): Promise<boolean> {
  return (await deliver(work, {}, 1)).end === 'outage';
}
