/** What came of user code. A handler may throw anything at all, so what it threw is kept as it is. */
export type Handled =
  | { readonly status: 'returned'; readonly value: unknown }
  | { readonly status: 'threw'; readonly error: unknown };

/** Runs user code to its end; thenables of any kind and realm are awaited. Never rejects. */
export async function handled(run: () => unknown): Promise<Handled> {
  try {
    const value = await run();
    if (!isUnfinished(value)) return { status: 'returned', value };
    // All of a list's work has to end before anything is said of it, whatever fails first.
    const ends = await Promise.allSettled(value);
    const failed = ends.find((end) => end.status === 'rejected');
    if (failed !== undefined) return { status: 'threw', error: failed.reason };
    return { status: 'returned', value: ends.map((end) => Reflect.get(end, 'value')) };
  } catch (error) {
    return { status: 'threw', error };
  }
}

/** Whether a list holds work that still runs: somebody forgot `Promise.all`. What cannot be read is a result like any other. */
export function isUnfinished(value: unknown): value is readonly unknown[] {
  try {
    return Array.isArray(value) && value.some((item) => typeof item?.then === 'function');
  } catch {
    return false;
  }
}
