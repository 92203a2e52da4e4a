import { processWide } from '../core/process-wide.ts';
import { isNamed } from '../foreign-errors/thrown.ts';
import { refusalOfOldMiddy } from './old-middy.ts';
import { addSettledResults, failingResponse } from './partial-batch-failure.ts';

/** What a middleware is given and may change; Middy 6 and 7 both fit. */
export interface MiddlewareRequest {
  event: unknown;
  context: unknown;
  response: unknown;
  error: unknown;
}

/**
 * Turns another middleware's early response into our own. It may throw or return a promise: Middy awaits the response.
 */
type OnEarlyResponse = (response: unknown) => unknown;

/** Our middleware's control over `request.response`. */
export interface ResponseGuard {
  /** Sets the final response. `undefined` makes the invocation fail. */
  answer(response: unknown): void;
  /** Ends the guard without a response, so that the middlewares added before ours may set one. */
  letGo(): void;
}

const byRequest = processWide('guarded responses', () => new WeakMap<MiddlewareRequest, GuardedResponse>());

/**
 * Keeps other middlewares from acknowledging messages. Lambda deletes every message that the response does not list
 * as failed, and Middy lets any middleware set the response:
 *
 * - early, which skips our `after` hook. `onEarlyResponse` then runs when Middy reads the response.
 * - after our `after` or `onError` hook. That is ignored.
 */
export function guardResponse(request: MiddlewareRequest, onEarlyResponse: OnEarlyResponse): ResponseGuard {
  let guarded = byRequest.get(request);
  if (guarded === undefined) {
    guarded = new GuardedResponse(request);
    byRequest.set(request, guarded);
  }
  return guarded.addGuard(onEarlyResponse);
}

/** Replaces `request.response` with a getter and a setter. Two consumers on one handler share it. */
class GuardedResponse {
  private readonly request: MiddlewareRequest;
  /** The guards that have not answered yet, outermost first. */
  private readonly pending: OnEarlyResponse[] = [];
  private value: unknown;
  private state: 'open' | 'answered' | 'failed' = 'open';

  constructor(request: MiddlewareRequest) {
    this.request = request;
    this.value =
      request.response ??
      refusalOfOldMiddy(request, (failure) => this.pending.splice(0).map((end) => end(failure)));
    Object.defineProperty(request, 'response', {
      configurable: true,
      enumerable: true,
      get: () => this.read(),
      set: (value: unknown) => this.write(value),
    });
  }

  addGuard(onEarlyResponse: OnEarlyResponse): ResponseGuard {
    this.pending.push(onEarlyResponse);
    const letGo = () => {
      const place = this.pending.indexOf(onEarlyResponse);
      if (place >= 0) this.pending.splice(place, 1);
    };
    return {
      letGo,
      answer: (response) => {
        letGo();
        addSettledResults(response, this.request.event);
        this.state = response === undefined ? 'failed' : 'answered';
        this.value = response;
      },
    };
  }

  private write(value: unknown): void {
    if (this.state === 'open' || this.pending.length > 0) this.value = value;
    else if (this.state === 'failed') this.value = failingResponse(value, this.request.error);
  }

  private read(): unknown {
    if (this.pending.length > 0 && Object.hasOwn(this.request, 'earlyResponse')) {
      const [innermost, ...outer] = this.pending.splice(0).reverse();
      const response = innermost?.(this.value);
      this.value = outer.length === 0 ? response : passOutwards(response, outer);
    }
    return this.value;
  }
}

async function passOutwards(inner: unknown, guards: readonly OnEarlyResponse[]): Promise<unknown> {
  let response = await inner;
  for (const onEarlyResponse of guards) response = await onEarlyResponse(response);
  return response;
}

/**
 * Whether Middy stopped waiting just before the function's timeout. The handler is still running then. A `TimeoutError`
 * of `fetch` or of the SDK is an ordinary failure.
 */
export function isTimeoutOfMiddy(error: unknown): boolean {
  if (!isNamed(error, 'TimeoutError')) return false;
  const { cause } = error as Error;
  return typeof cause === 'object' && cause !== null && Reflect.get(cause, 'package') === '@middy/core';
}
