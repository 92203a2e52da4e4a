import middy from '@middy/core';
import type { ConsumerOptions } from '../../../lib/api/options.ts';
import type { SqsBatchResponse, SqsRecord } from '../../../lib/message/record.ts';
import type { Engine } from '../world/world.ts';
import type { Setting, Trial } from './trial.ts';

/** The work for one message. */
export type Work = (record: SqsRecord) => Promise<void>;

interface Event {
  Records: SqsRecord[];
}

export type Lambda = (event: Event, context: unknown) => Promise<unknown>;

/** The handler that its owners have today. */
function existingHandler({ order, answer, fifo }: Setting, work: Work): Lambda {
  const inOrder = async (records: readonly SqsRecord[]) => {
    const results: PromiseSettledResult<void>[] = [];
    for (const record of records) {
      const stop = (fifo || answer === 'throws') && results.find(({ status }) => status === 'rejected');
      results.push(stop || (await Promise.allSettled([work(record)]))[0]);
    }
    return results;
  };
  return async ({ Records }) => {
    const results = await (order === 'loop' ? inOrder(Records) : Promise.allSettled(Records.map(work)));
    if (answer === 'settled results') return results;
    if (answer === 'failure list') return failuresOf(Records, results);
    for (const result of results) if (result.status === 'rejected') throw result.reason;
    return undefined;
  };
}

function failuresOf(
  records: readonly SqsRecord[],
  results: readonly PromiseSettledResult<void>[],
): SqsBatchResponse {
  const failed = records.filter((_, place) => results[place]?.status === 'rejected');
  return { batchItemFailures: failed.map(({ messageId }) => ({ itemIdentifier: messageId })) };
}

/** Without sqs-once. A middleware turns settled results into a failure list there. */
export function bareHandler(setting: Setting, work: Work): Lambda {
  return existingHandler(
    { ...setting, answer: setting.answer === 'throws' ? 'throws' : 'failure list' },
    work,
  );
}

/** With sqs-once and its default options. A handler for each message keeps the concurrency of the old one. */
export function protectedHandler(
  engine: Engine,
  { setting, form, seed }: Trial,
  work: Work,
  given: ConsumerOptions,
): Lambda {
  const gate = engine.createGate();
  const existing = existingHandler(setting, work);
  const concurrency = setting.order === 'loop' ? 1 : 50;
  if (form === 'wrapHandler' || form === 'perRecord') {
    // One changed line does not say that the mapping has partial responses.
    const options = { ...given, partialResponses: setting.partialResponses && seed % 2 === 0 };
    return engine.wrapHandlerIn(
      gate,
      { ...options, ...(form === 'perRecord' && { perRecord: true, concurrency }) },
      existing,
    );
  }
  const options = {
    ...given,
    partialResponses: setting.partialResponses,
    ...(form === 'consumeOnce' && { concurrency }),
  };
  const consumer = engine.createConsumer(engine.consumerSettings(options, {}), gate);
  if (form === 'consumeOnce')
    return ({ Records }, context) =>
      engine.consumeEvent(consumer, Records, context, ({ record }) => work(record));
  const ours = new engine.WholeEventMiddleware(consumer);
  // Middy's own timer runs on real time.
  return middy(existing, { timeoutEarlyInMillis: 0 }).use({
    before: (request) => ours.before(request),
    after: (request) => ours.after(request),
    onError: (request) => ours.onError(request),
  }) as Lambda;
}
