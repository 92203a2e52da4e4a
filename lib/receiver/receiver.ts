import type { IncomingMessage, ServerResponse } from 'node:http';
import { ConfigurationError } from '../core/errors.ts';
import { toError } from '../foreign-errors/thrown.ts';
import type { InvocationContext } from '../invocation/deadline.ts';
import { EventHandover, requireFunction } from '../middy/event-handover.ts';
import { refuseMiddy1 } from '../middy/old-middy.ts';
import { guardResponse, isTimeoutOfMiddy, type MiddlewareRequest } from '../middy/response-guard.ts';
import { stackOf } from '../observe/log.ts';
import { eachRequest, type RunRequest, replyBy } from './each-request.ts';
import { eventKind, incomingOf } from './lambda-event.ts';
import { completeResponse, eventResponse, type LambdaResponse } from './lambda-response.ts';
import {
  type AcceptedHandler,
  defaultBodyBytes,
  type HttpReceiverOptions,
  type ReceiverOptions,
  type ReceiverSettings,
  receiverSettings,
} from './options.ts';
import { type PlainResponse, responseOf } from './response.ts';
import { type OpenRequest, plainRequest, requestOfFetch, requestOfNode, sendResponse } from './servers.ts';

/** A Lambda handler of an HTTP endpoint. Its answer has the shape that what brought the request reads. */
export type LambdaReceiver = (event: unknown, context?: unknown) => Promise<LambdaResponse>;

/** A Middy middleware with a base handler of its own. */
export interface ReceiverMiddleware<Body> {
  before(request: MiddlewareRequest): Promise<unknown>;
  after(request: MiddlewareRequest): Promise<void>;
  onError(request: MiddlewareRequest): Promise<void>;
  /**
   * The recommended form: a base handler that runs `handler` for the request under an attempt. Called once, at
   * module load; from then on the middleware keeps the event for it.
   *
   * @throws ConfigurationError before any user code, when it runs without its middleware
   */
  eachRequest(handler: AcceptedHandler<Body>): LambdaReceiver;
}

/**
 * A Middy middleware that makes an HTTP endpoint idempotent: a retry with the same key gets the answer the
 * first request got. For API Gateway (REST and HTTP APIs), function URLs and load balancers. `use` it last,
 * behind what checks signatures, so that a forger neither learns nor uses up keys. Under a handler that is not
 * its own it guards that handler's whole response.
 *
 * @throws ConfigurationError at cold start, for options that are unknown or impossible
 * @example
 * ```ts
 * const orders = idempotentReceiver({ scope: 'create-order', caller: ({ request }) => tenantOf(request), schema: Order });
 *
 * export const handler = middy().use(orders).handler(
 *   orders.eachRequest(async ({ body: order }, attempt) => {
 *     attempt.transaction.put({ TableName: 'orders', Item: order });
 *     return { statusCode: 201, headers: { location: `/orders/${order.orderId}` } };
 *   }),
 * );
 * ```
 */
export function idempotentReceiver<Body = unknown>(options: ReceiverOptions<Body>): ReceiverMiddleware<Body> {
  const settings = receiverSettings(options, 'idempotentReceiver');
  const handover = new EventHandover<LambdaResponse>({
    middleware: 'idempotentReceiver',
    method: 'eachRequest',
    plain: 'receiveOnce',
  });
  const whole = wholeRequests(settings);

  return {
    async before(request) {
      if (!handover.hasHandler) return whole.before(request);
      // Refused here, where the event is not hidden yet.
      handover.refuseSecondUse(request);
      eventKind(request.event);
      handover.hide(request, {});
      return undefined;
    },
    async after(request) {
      return handover.hasHandler ? handover.finish(request) : whole.after(request);
    },
    async onError(request) {
      return handover.hasHandler ? handover.restore(request) : whole.onError(request);
    },
    eachRequest: (handler) => handover.handler(lambdaReceiver(settings, handler, 'eachRequest')),
  };
}

/**
 * The same without Middy: a plain Lambda handler.
 *
 * @throws ConfigurationError at cold start, for options that are unknown or impossible
 * @example
 * ```ts
 * export const handler = receiveOnce(
 *   { scope: 'carrier-webhook', caller: 'public', schema: CarrierEvent, key: ({ body }) => body.eventId, fingerprint: false },
 *   async ({ body: event }, attempt) => {
 *     attempt.followUps.send({ queueUrl: carrierEvents, body: event });
 *     return { statusCode: 202 };
 *   },
 * );
 * ```
 */
export function receiveOnce<Body = unknown>(
  options: ReceiverOptions<Body>,
  handler: AcceptedHandler<Body>,
): LambdaReceiver {
  return lambdaReceiver(receiverSettings(options, 'receiveOnce'), handler, 'receiveOnce');
}

/**
 * The same for whatever hands over a `Request` and takes a `Response`: Hono, Next.js, SvelteKit, Bun. What you pass
 * beside the request reaches `caller`, `key` and the handler as `original`; if it is Lambda's context, the time that is
 * left is known. Without it a request's lease is renewed while its handler runs. What the handler throws is thrown on.
 *
 * @throws ConfigurationError at once, for options that are unknown or impossible
 * @example
 * ```ts
 * const orders = receiveFetch({ scope: 'orders', caller: 'public' }, async ({ body }, attempt) => {
 *   attempt.followUps.send({ queueUrl: receipts, body });
 *   return Response.json({ taken: true }, { status: 202 });
 * });
 *
 * app.post('/orders', (c) => orders(c.req.raw));
 * ```
 */
export function receiveFetch<Body = unknown>(
  options: HttpReceiverOptions<Body>,
  handler: AcceptedHandler<Body>,
): (request: Request, original?: unknown) => Promise<Response> {
  const receive = serverReceiver(options, handler, 'receiveFetch');
  return async (request, original) =>
    responseOf(await receive(requestOfFetch(request), original, original as InvocationContext | undefined));
}

/**
 * The same for a server of `node:http`, or a framework that takes its listeners. What the handler throws is written to
 * the console, and the sender gets 500.
 *
 * @throws ConfigurationError at once, for options that are unknown or impossible
 * @example
 * ```ts
 * createServer(receiveHttp({ scope: 'orders', caller: 'public' }, async ({ body }, attempt) => {
 *   attempt.followUps.send({ queueUrl: orders, body });
 *   return { statusCode: 202 };
 * })).listen(8080);
 * ```
 */
export function receiveHttp<Body = unknown>(
  options: HttpReceiverOptions<Body>,
  handler: AcceptedHandler<Body>,
): (request: IncomingMessage, response: ServerResponse) => Promise<void> {
  const receive = serverReceiver(options, handler, 'receiveHttp');
  return async (original, response) => {
    // The sender is gone, and its body with it.
    if (original.destroyed && !original.readableEnded) return;
    try {
      sendResponse(await receive(requestOfNode(original), original), original, response);
    } catch (error) {
      console.error(stackOf(toError(error)));
      sendResponse(failure, original, response);
    }
  };
}

/** What a sender is told of a handler that threw: nothing. */
const failure: PlainResponse = {
  statusCode: 500,
  headers: { 'content-type': 'application/problem+json' },
  body: JSON.stringify({ type: 'about:blank', title: 'Internal Server Error', status: 500 }),
};

function serverReceiver<Body>(
  options: HttpReceiverOptions<Body>,
  handler: AcceptedHandler<Body>,
  of: string,
) {
  const settings = receiverSettings(options, of, defaultBodyBytes.server);
  requireFunction(handler, of, 'request');
  return async (open: OpenRequest, original: unknown, context?: InvocationContext) => {
    const request = await plainRequest(open, settings.maxBodyBytes);
    if ('statusCode' in request) return request;
    return eachRequest(settings, { request, original, context }, runBy(handler));
  };
}

function lambdaReceiver<Body>(
  settings: ReceiverSettings<Body>,
  handler: AcceptedHandler<Body>,
  of: string,
): LambdaReceiver {
  requireFunction(handler, of, 'request');
  return async (event, context) => {
    const kind = eventKind(event);
    return eventResponse(kind, await eachRequest(settings, incomingOf(event, context), runBy(handler)));
  };
}

function runBy<Body>(handler: AcceptedHandler<Body>): RunRequest<Body> {
  return (received, attempt) => replyBy(() => handler(received, attempt));
}

/**
 * The receiver around a handler that knows nothing of it. The request goes its usual path up to the handler, and waits
 * there for what the user's handler answers.
 */
function wholeRequests<Body>(settings: ReceiverSettings<Body>) {
  /** What tells each request how its handler ended, and answers the response to be given. */
  const underway = new WeakMap<MiddlewareRequest, (response: unknown, failed: boolean) => Promise<unknown>>();

  async function before(request: MiddlewareRequest): Promise<LambdaResponse | undefined> {
    refuseMiddy1(request);
    // It would meet its own claim in flight, and record its own 409 as what the handler answered.
    if (underway.has(request)) {
      throw new ConfigurationError('this idempotentReceiver is used twice for one handler; use it once');
    }
    // Of the event as it came: what stands behind us may put another in its place.
    const kind = eventKind(request.event);
    const atHandler = Promise.withResolvers<undefined>();
    const handler = Promise.withResolvers<unknown>();
    const expiry = Promise.withResolvers<void>();
    const reply = replyBy(() => handler.promise);
    const incoming = { ...incomingOf(request.event, request.context), expiry: expiry.promise };
    const answer = eachRequest(settings, incoming, () => {
      atHandler.resolve(undefined);
      return reply;
    });
    const early = await Promise.race([atHandler.promise, answer]);
    if (early !== undefined) return eventResponse(kind, early);

    const end = async (response: unknown, failed: boolean): Promise<unknown> => {
      underway.delete(request);
      guard.letGo();
      if (isTimeoutOfMiddy(request.error)) {
        // Middy stopped waiting for the handler, which still runs, and its claim stays.
        expiry.resolve();
        return response;
      }
      if (failed) {
        handler.reject(request.error);
        // A failure that is thrown on is Middy's already, for the error handlers around us.
        const answered = await answer.catch(() => undefined);
        return answered && eventResponse(kind, answered);
      }
      handler.resolve(response);
      const [answered, { isUsable, response: own }] = await Promise.all([answer, reply]);
      return isUsable && answered === own ? completeResponse(kind, response) : eventResponse(kind, answered);
    };
    // A middleware behind us that answers early counts as the handler, like everything behind us.
    const guard = guardResponse(request, (response) => end(response, false));
    underway.set(request, end);
    return undefined;
  }

  async function after(request: MiddlewareRequest, failed = false): Promise<void> {
    // Middy 1 takes an error as handled unless its hook throws too.
    refuseMiddy1(request);
    const response = await underway.get(request)?.(request.response, failed);
    if (response !== undefined) request.response = response;
  }

  return {
    before,
    after,
    // Where a middleware behind us has made an answer of the error, it is the handler's answer.
    onError: (request: MiddlewareRequest) => after(request, request.response === undefined),
  };
}
