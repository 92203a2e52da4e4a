/**
 * Shows progress on standard error, for a command whose output goes to a file. A terminal gets one line that is updated
 * in place. A log gets a new line every few seconds.
 */
export async function withStatusLine<Result>(
  text: () => string,
  work: () => Promise<Result>,
): Promise<Result> {
  const { stderr, stdout } = process;
  if (stdout.isTTY) return work();
  const clearLine = '\r\u001b[K';
  const timer = stderr.isTTY
    ? setInterval(() => stderr.write(clearLine + text()), 200)
    : setInterval(() => console.error(text()), 3_000);
  try {
    return await work();
  } finally {
    clearInterval(timer);
    if (stderr.isTTY) stderr.write(clearLine);
  }
}
