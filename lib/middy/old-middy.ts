// Middy before version 6 does not mark an early response, so another middleware could acknowledge messages unnoticed.
// Middy does not say its version, and a bundle has no package.json to read. An old one is known by what it does.
import { ConfigurationError } from '../core/errors.ts';

function oldMiddyError(): Error {
  return new ConfigurationError(
    'this middleware needs Middy 6 or newer, and runs under an older one; upgrade @middy/core, or use wrapHandler around your whole handler (receiveOnce for HTTP requests)',
  );
}

/** @throws ConfigurationError under Middy 1, whose request has Lambda's callback */
export function refuseMiddy1(request: object): void {
  if ('callback' in request && !('internal' in request)) throw oldMiddyError();
}

/**
 * A value for `request.response` before the handler. Middy 6 and 7 overwrite it. Middy 2 to 5 skip the handler and
 * return it, and then it rejects.
 *
 * @param release ends what was claimed, as if the handler had returned this rejected promise
 * @throws ConfigurationError under Middy 1
 */
export function refusalOfOldMiddy(
  request: object,
  release: (failure: Promise<never>) => readonly unknown[],
): object | undefined {
  refuseMiddy1(request);
  // Middy 7's `internal` has no prototype, and a request that a test wrote has none at all.
  if (Reflect.get(request, 'internal')?.constructor === undefined) return undefined;

  async function reject(_: unknown, onRejected: (error: Error) => void): Promise<void> {
    const error = oldMiddyError();
    const failure = Promise.reject(error);
    await Promise.allSettled([failure, ...release(failure)]);
    onRejected(error);
  }
  const refusal = {};
  // A later middleware may fill this object to make its early response.
  const get = () => (Object.keys(refusal).length === 0 ? reject : undefined);
  // Unlike a promise, it does nothing until it is awaited.
  return Object.defineProperty(refusal, 'then', { get });
}
