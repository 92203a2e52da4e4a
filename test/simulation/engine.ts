import { sqsSdk } from '../../lib/invocation/patient-sqs.ts';

// The time of a world does not wait for a module that is loading.
await sqsSdk();

/** What of the product runs in a world. A broken twin brings the same with one guard missing. */
export { consumeEvent } from '../../lib/consumer/consumer.ts';
export { createConsumer } from '../../lib/consumer/event.ts';
export { consumerSettings } from '../../lib/consumer/settings.ts';
export { attemptFor } from '../../lib/consumer/whole-event/attempt-for.ts';
export { WholeEventMiddleware } from '../../lib/consumer/whole-event/middleware.ts';
export { wrapHandlerIn } from '../../lib/consumer/whole-event/wrap-handler.ts';
export { createGate } from '../../lib/invocation/gate.ts';
export { batchedClaims } from '../../lib/store/batching.ts';
export { claimStore } from '../../lib/store/claim-store.ts';
