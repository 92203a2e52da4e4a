import { ConfigurationError } from '../../core/errors.ts';
import type { SqsBatchResponse } from '../../message/record.ts';
import { refuseUnquotedBodies } from '../../middy/event-normalizer.ts';
import { explainEnvelopeError } from '../../middy/powertools-parser.ts';
import {
  guardResponse,
  isTimeoutOfMiddy,
  type MiddlewareRequest,
  type ResponseGuard,
} from '../../middy/response-guard.ts';
import { type Consumer, recordsOf } from '../event.ts';
import { WholeEvent } from './whole-event.ts';

/** The middleware under a handler that takes its event whole: claims before it, settles by what it answered. */
export class WholeEventMiddleware {
  private readonly consumer: Consumer;
  private readonly underway = new WeakMap<
    MiddlewareRequest,
    { readonly event: WholeEvent; readonly guard: ResponseGuard }
  >();

  constructor(consumer: Consumer) {
    this.consumer = consumer;
  }

  async before(request: MiddlewareRequest): Promise<SqsBatchResponse | undefined> {
    if (this.underway.has(request)) {
      throw new ConfigurationError('this idempotentConsumer is used twice for one handler; use it once');
    }
    // A middleware behind us that answers early counts as the handler, like everything behind us.
    const guard = guardResponse(request, (answer) => this.settle(request, () => answer));
    try {
      const received = recordsOf(request.event);
      refuseUnquotedBodies(received);
      const event = new WholeEvent(this.consumer, received, request.context);
      const records = await event.begin();
      if (records.length === 0) {
        const response = await event.settle([]);
        guard.answer(response);
        return response;
      }
      this.underway.set(request, { event, guard });
      request.event = { ...(request.event as object), Records: records };
      return undefined;
    } catch (error) {
      guard.answer(undefined);
      throw error;
    }
  }

  after(request: MiddlewareRequest): Promise<void> {
    return this.answer(request, () => request.response);
  }

  async onError(request: MiddlewareRequest): Promise<void> {
    if (!this.underway.has(request)) request.error = explainEnvelopeError(request.error);
    // A middleware behind us has made an answer of the error, and so it is the handler's answer.
    if (request.response !== undefined) return this.after(request);
    const failing = () => Promise.reject(request.error);
    // Without an answer of ours Middy throws the handler's error on.
    await this.answer(request, failing).catch(() => {});
  }

  private async answer(request: MiddlewareRequest, respond: () => unknown): Promise<void> {
    const guard = this.underway.get(request)?.guard ?? guardResponse(request, () => undefined);
    let answer: unknown;
    try {
      answer = await this.settle(request, respond);
    } finally {
      guard.answer(answer);
    }
  }

  private async settle(request: MiddlewareRequest, respond: () => unknown): Promise<unknown> {
    const event = this.underway.get(request)?.event;
    this.underway.delete(request);
    // Whatever a middleware made of Middy's timeout, the handler still runs: its claims stay.
    if (isTimeoutOfMiddy(request.error)) event?.abandon();
    else return event?.answer(respond, () => Reflect.get(request.event as object, 'Records'));
    throw request.error;
  }
}
