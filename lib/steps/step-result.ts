/**
 * The most JSON text that is stored for all steps of a message together, or for one piece of work in the SQL inbox.
 * Every write to a claim is billed by the size of its row.
 */
export const mostResultBytes = 64 * 1_024;

/** A result as JSON text, or why it cannot be stored. The reason never quotes the result. */
export type EncodedResult = { readonly result: string | undefined } | { readonly notKept: string };

/**
 * Encodes the result of a step, or of work in the SQL inbox. Never throws.
 *
 * @param beside the results that share the limit with this one
 */
export function encodeResult(
  value: unknown,
  beside: readonly { readonly result?: string | undefined }[] = [],
): EncodedResult {
  let result: string | undefined;
  try {
    result = JSON.stringify(value);
  } catch {
    return {
      notKept: 'JSON cannot hold it (it is cyclic, is nested too deep, has a bigint, or reading it throws)',
    };
  }
  const bytes = Buffer.byteLength(result ?? '');
  const usedBytes = beside.reduce((sum, other) => sum + Buffer.byteLength(other.result ?? ''), 0);
  if (usedBytes + bytes <= mostResultBytes) return { result };
  const used = usedBytes === 0 ? '' : `, of which other steps use ${usedBytes}`;
  return { notKept: `it has ${bytes} bytes of JSON, and the limit is ${mostResultBytes}${used}` };
}

/** The value that the first run and every later run get. */
export function decodeResult(result: string | undefined): unknown {
  return result === undefined ? undefined : JSON.parse(result);
}
