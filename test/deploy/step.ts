/** Aborted by Ctrl-C. Steps and waits then throw, so that the check goes on to its clean-up. */
export const interruption = new AbortController();

/** Does one thing and says how it went. */
export async function step<Answer>(title: string, act: () => Promise<Answer>): Promise<Answer> {
  interruption.signal.throwIfAborted();
  const start = performance.now();
  try {
    const answer = await act();
    console.log(`✓ ${title} (${((performance.now() - start) / 1_000).toFixed(1)} s)`);
    return answer;
  } catch (error) {
    console.log(`✗ ${title}`);
    throw error;
  }
}

/** Waits for all, so that nothing still runs during a clean-up. Then throws the first error. */
export async function sideBySide(...running: Promise<unknown>[]): Promise<void> {
  for (const end of await Promise.allSettled(running)) if (end.status === 'rejected') throw end.reason;
}
