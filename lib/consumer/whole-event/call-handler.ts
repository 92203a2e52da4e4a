import { warnOnce } from '../../core/errors.ts';
import type { Handled } from '../../core/handled.ts';

/** A Lambda handler in any of the styles that the Node.js runtimes have taken. */
// biome-ignore lint/suspicious/noExplicitAny: each handler has its own types for these, and all must fit
export type ExistingHandler = (event: any, context: any, callback: any) => unknown;

type Callback = (error?: unknown, value?: unknown) => void;

/**
 * Calls a handler as Lambda would, and waits for its promise or its callback.
 *
 * @param third what our caller passed after the context: Lambda's callback, Middy's `{ signal }`, or nothing
 */
export async function callHandler(
  handler: ExistingHandler,
  event: unknown,
  context: unknown,
  third: unknown,
): Promise<unknown> {
  const called = Promise.withResolvers<void>();
  let end: Handled | undefined;
  const callback: Callback = (error, value) => {
    end ??=
      error === undefined || error === null ? { status: 'returned', value } : { status: 'threw', error };
    called.resolve();
  };
  const waitsForCallback = mayCallBack(handler);
  const getsCallback = typeof third === 'function' || (third === undefined && waitsForCallback);
  const restoreContext = redirectContext(context, callback);
  try {
    const returned = handler(event, context, getsCallback ? callback : third);
    const isOpen = end === undefined && !isAnswer(returned);
    if (isOpen && waitsForCallback) {
      warnOnce(
        'callback',
        'the handler returned no promise, so wrapHandler waits for its callback. If it never calls one, the function times out: make the handler async. This is logged once.',
      );
      await called.promise;
    } else if (isOpen && process.env.AWS_LAMBDA_FUNCTION_NAME !== undefined) {
      warnOnce(
        'no-promise',
        'the handler returned no promise, so its work counts as done, and Lambda no longer waits for an empty event loop. Make the handler async, and await its work. This is logged once.',
      );
    }
    const value = await returned;
    if (end?.status === 'threw') throw end.error;
    return end?.value ?? value;
  } finally {
    restoreContext();
  }
}

/** Whether a handler's return value tells how it ended: a promise, or a list of failures. */
function isAnswer(returned: unknown): boolean {
  const { then, batchItemFailures } = Object(returned);
  return typeof then === 'function' || Array.isArray(batchItemFailures);
}

/** Parameters that `length` does not count: a rest parameter, a third one with a default, and `arguments`. */
const hiddenParameters = /^[\w$\s]*\((?:[^)]*\.\.\.|[^),]*,[^),]*,[^)]*=)|\barguments\b/;
const contextMethods = /(?:\.|[{,]\s*)(?:done|succeed|fail)\b/;

/**
 * Whether a handler that returns no promise may still be working. Lambda finds out by waiting for an empty event loop,
 * which our own timers prevent.
 */
function mayCallBack(handler: ExistingHandler): boolean {
  if (handler.length >= 3) return true;
  if (handler.constructor.name === 'AsyncFunction') return false;
  const source = String(handler);
  return hiddenParameters.test(source) || (handler.length === 2 && contextMethods.test(source));
}

/**
 * Up to Node.js 22, `context.succeed()` ends the invocation at once. Lambda would then delete the messages that the
 * handler was never given. The context is changed in place, because wrappers around ours keep their state on it.
 */
function redirectContext(context: unknown, callback: Callback): () => void {
  const target = Object(context);
  const methods = Object.entries({
    done: callback,
    succeed: (value: unknown) => callback(null, value),
    fail: (error: unknown) => callback(error ?? new Error('the handler called context.fail()')),
  }).filter(([name]) => typeof target[name] === 'function');
  const originals = methods.map(([name]) => [name, target[name]] as const);
  for (const [name, method] of methods) Reflect.set(target, name, method);
  return () => {
    for (const [name, original] of originals) Reflect.set(target, name, original);
  };
}
