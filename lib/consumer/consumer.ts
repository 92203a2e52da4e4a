import type { ConsumerOptions, MessageHandler } from '../api/options.ts';
import type { Delivery, Ending } from '../invocation/delivery.ts';
import { runLanes } from '../invocation/lanes.ts';
import type { SqsBatchResponse, SqsRecord } from '../message/record.ts';
import { EventHandover, requireFunction } from '../middy/event-handover.ts';
import { lendToNormalizer, type NormalizedRecords, refuseUnquotedBodies } from '../middy/event-normalizer.ts';
import { explainEnvelopeError } from '../middy/powertools-parser.ts';
import { guardResponse, type MiddlewareRequest, type ResponseGuard } from '../middy/response-guard.ts';
import { unstarted } from '../settle/give-back.ts';
import { eachMessage } from './each-message.ts';
import { answerEvent, type Consumer, captureAll, createConsumer, messageIdsOf, recordsOf } from './event.ts';
import { consumerSettings } from './settings.ts';
import { WholeEventMiddleware } from './whole-event/middleware.ts';

/** A Lambda handler: what Lambda calls. */
export type LambdaHandler = (event: unknown, context?: unknown) => Promise<SqsBatchResponse>;

/** A Middy middleware with a base handler of its own. */
export interface ConsumerMiddleware<Body> {
  before(request: MiddlewareRequest): Promise<SqsBatchResponse | undefined>;
  after(request: MiddlewareRequest): Promise<void>;
  onError(request: MiddlewareRequest): Promise<void>;
  /**
   * The recommended form: a base handler that runs `handler` for each message, claiming each just before it
   * starts. Called once, at module load; from then on the middleware keeps the records for it.
   *
   * @throws ConfigurationError before any user code, when it runs without its middleware
   */
  eachMessage(handler: MessageHandler<Body>): LambdaHandler;
}

/**
 * A Middy middleware that makes a consumer of an SQS queue idempotent, typed by the body. Add it as the last
 * middleware; only `@middy/event-normalizer` goes after it (docs/middy.md).
 * Under a handler that takes the event whole it claims all
 * records before and settles them after it.
 *
 * @throws ConfigurationError at cold start, for options that are unknown or impossible
 * @example
 * ```ts
 * const payments = idempotentConsumer({ scope: 'capture-payment', schema: CapturePayment, key: ({ body }) => body.orderId });
 *
 * export const handler = middy().use(payments).handler(
 *   payments.eachMessage(async ({ body: order }, attempt) => {
 *     await gateway.capture(order, { idempotencyKey: attempt.effectKey('capture') });
 *   }),
 * );
 * ```
 */
export function idempotentConsumer<Body = unknown>(options: ConsumerOptions<Body>): ConsumerMiddleware<Body> {
  const consumer = createConsumer(consumerSettings(options));
  const each = new EachMessage(consumer);
  const whole = new WholeEventMiddleware(consumer);
  const chosen = () => (each.handover.hasHandler ? each : whole);
  return {
    before: async (request) => chosen().before(request),
    after: async (request) => chosen().after(request),
    onError: async (request) => chosen().onError(request),
    eachMessage(handler) {
      requireFunction(handler, 'eachMessage', 'message');
      return each.handler(handler as MessageHandler<unknown>);
    },
  };
}

/**
 * The same without Middy: a plain Lambda handler that runs `handler` for each message.
 *
 * @throws ConfigurationError at cold start, for options that are unknown or impossible
 * @example
 * ```ts
 * export const handler = consumeOnce({ scope: 'send-welcome-mail' }, async ({ body }, attempt) => {
 *   await mailer.send(body, { idempotencyKey: attempt.effectKey('mail') });
 * });
 * ```
 */
export function consumeOnce<Body = unknown>(
  options: ConsumerOptions<Body>,
  handler: MessageHandler<Body>,
): LambdaHandler {
  const consumer = createConsumer(consumerSettings(options, process.env, 'consumeOnce'));
  requireFunction(handler, 'consumeOnce', 'message');
  return async (event, context) =>
    consumeEvent(consumer, recordsOf(event), context, handler as MessageHandler<unknown>);
}

/** One event, message by message. */
export async function consumeEvent(
  { settings, open }: Consumer,
  records: readonly SqsRecord[],
  context: unknown,
  handler: MessageHandler<unknown>,
  normalized?: NormalizedRecords,
): Promise<SqsBatchResponse> {
  const invocation = open(records, context);
  const messageIds = messageIdsOf(records);
  try {
    const endings = new Map<Delivery, Ending>();
    await runLanes(
      captureAll(records, invocation, normalized),
      ({ fifoGroup }) => fifoGroup,
      settings.concurrency,
      async (delivery) => {
        const ending = await eachMessage(delivery, handler);
        endings.set(delivery, ending);
        return ending.status === 'acknowledged' ? 'settled' : 'unsettled';
      },
      (delivery) => endings.set(delivery, unstarted(delivery)),
    );
    return await answerEvent(invocation, messageIds, endings);
  } finally {
    invocation.close();
  }
}

/** The middleware with a handler of its own: the records wait for it, and nobody else answers for them. */
class EachMessage {
  readonly handover = new EventHandover<SqsBatchResponse>({
    middleware: 'idempotentConsumer',
    method: 'eachMessage',
    plain: 'consumeOnce',
  });
  private readonly consumer: Consumer;
  private readonly guards = new WeakMap<MiddlewareRequest, ResponseGuard>();
  private readonly normalizedByEvent = new WeakMap<object, NormalizedRecords>();

  constructor(consumer: Consumer) {
    this.consumer = consumer;
  }

  before(request: MiddlewareRequest): undefined {
    this.handover.refuseSecondUse(request);
    const guard = guardResponse(request, () => this.handover.responseOf(request));
    this.guards.set(request, guard);
    const event = request.event as object;
    const records = recordsOf(event);
    refuseUnquotedBodies(records);
    this.handover.hide(request, { ...event, Records: [] });
    this.normalizedByEvent.set(event, lendToNormalizer(request.event as object, records));
  }

  async after(request: MiddlewareRequest): Promise<void> {
    await this.handover.finish(request);
    this.guards.get(request)?.answer(request.response);
  }

  async onError(request: MiddlewareRequest): Promise<void> {
    this.handover.restore(request);
    request.error = explainEnvelopeError(request.error);
    (this.guards.get(request) ?? guardResponse(request, () => undefined)).answer(undefined);
  }

  handler(handler: MessageHandler<unknown>): LambdaHandler {
    return this.handover.handler((event, context) =>
      consumeEvent(this.consumer, recordsOf(event), context, handler, this.normalizedByEvent.get(event)),
    );
  }
}
