// Some clients fail by returning, not by throwing. A getter of their result may throw.

/** Whether it is a response of `fetch`, of any implementation, with an error status. */
export function isFailedResponse(value: unknown): value is Response {
  return Object.prototype.toString.call(value) === '[object Response]' && (value as Response).status >= 400;
}

/**
 * The `error` of a result that has it in place of its data, as in `{ data: null, error }`, or beside a failed response.
 * An `error` alone may be a decline that the work returns on purpose.
 */
export function returnedErrorOf(result: object): unknown {
  const { data, error, response } = result as Record<string, unknown>;
  if (!error) return undefined;
  return ('data' in result && holdsNothing(data)) || isFailedResponse(response) ? error : undefined;
}

/** Supabase Auth fails with `data: { user: null, session: null }`. */
function holdsNothing(data: unknown): boolean {
  if (data === null || data === undefined) return true;
  const members = Array.isArray(data) ? [] : Object.values(data);
  return members.length > 0 && members.every((member) => member === null);
}
