export type {
  Attempt,
  AttemptFollowUps,
  AttemptTransaction,
  CheckInput,
  DeleteInput,
  FollowUp,
  FollowUpAttribute,
  MachineTransition,
  PlainTransition,
  PreviousAttempt,
  PutInput,
  StateMachine,
  UpdateInput,
} from './api/attempt.ts';
export type { Backoff, ConsumerOptions, Keyed, Message, Outage } from './api/options.ts';
export type { Jsonified, StepOptions } from './api/step.ts';
export {
  type ConsumerMiddleware,
  consumeOnce,
  idempotentConsumer,
  type LambdaHandler,
} from './consumer/consumer.ts';
export { attemptFor } from './consumer/whole-event/attempt-for.ts';
export { type WrapHandlerOptions, wrapHandler } from './consumer/whole-event/wrap-handler.ts';
export {
  ConfigurationError,
  EffectKeyExpiredError,
  FencedOutError,
  KeyReusedError,
  NoKeyError,
  PoisonMessageError,
  RetryLaterError,
  StepUnknownError,
  TransactionRejectedError,
} from './core/errors.ts';
export type { Outcome, TraceCarrier } from './core/words.ts';
export {
  type HttpRequest,
  type MemoryClaims,
  type MemoryClaimsOptions,
  memoryClaims,
  type NativeAttributes,
} from './deprecated.ts';
export { isTransient } from './foreign-errors/transient.ts';
export { stateMachine } from './handle/transition.ts';
export { keyFrom } from './message/key-from.ts';
export { largeIntegersAsStrings } from './message/large-integers.ts';
export type { SqsBatchResponse, SqsEvent, SqsMessageAttribute, SqsRecord } from './message/record.ts';
export { toSqsRecord } from './message/sdk-message.ts';
export type { MiddlewareRequest } from './middy/response-guard.ts';
export type { Observer, OnceEvent, OnceEventType } from './observe/events.ts';
export { type LoggerLike, logTo } from './observe/log.ts';
export { emitMetrics } from './observe/metrics.ts';
export { type OpenTelemetryApi, traceTo } from './observe/trace.ts';
export type { LambdaResponse } from './receiver/lambda-response.ts';
export type {
  AskedRequest,
  HttpReceiverOptions,
  KeyedRequest,
  ReceivedRequest,
  ReceiverOptions,
  RequestHandler,
} from './receiver/options.ts';
export {
  idempotentReceiver,
  type LambdaReceiver,
  type ReceiverMiddleware,
  receiveFetch,
  receiveHttp,
  receiveOnce,
} from './receiver/receiver.ts';
export type { HttpResponse } from './receiver/response.ts';
export { type DynamoClaimsOptions, type DynamoClient, dynamoClaims } from './store/dynamo.ts';
export type { ClaimStore } from './store/port.ts';
