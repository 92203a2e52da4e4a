import { isExported, type LocalMessage, messageOfExported } from '../dead-letters/export-line.ts';
import { readJsonFile } from '../terminal/json-file.ts';
import { visible } from '../terminal/output.ts';

/** The largest message SQS accepts. */
const largestBytes = 1_048_576;

/**
 * The messages in a file: bodies, or the dead letters that `dlq export` wrote. All are checked before anything is sent, so
 * that a mistake in the last one does not leave half the file in the queue.
 *
 * @throws Error that names the file when it cannot be read, or the first message that cannot be sent, without quoting it
 */
export function readMessages(file: string): readonly (string | LocalMessage)[] {
  const { entries, isJsonLines } = readJsonFile('--send', file, 'nothing was sent');
  const messages = entries.map(({ json, line }, index) => {
    try {
      const value: unknown = JSON.parse(json);
      const exported = isExported(value) ? messageOfExported(value) : undefined;
      checkBody(exported?.body ?? json);
      return exported ?? json;
    } catch (error) {
      const place = isJsonLines ? `line ${line}` : `message ${index + 1}`;
      throw new Error(`${place} of ${file} ${(error as Error).message}; nothing was sent`);
    }
  });
  if (isJsonLines && entries.length === 1 && entries[0]?.json.startsWith('[')) {
    console.error(
      `${visible(file)} has one line, so its array is one message. To send each item, print the array over several lines.`,
    );
  }
  return messages;
}

function checkBody(body: string): void {
  const bytes = Buffer.byteLength(body);
  if (bytes > largestBytes) throw new Error(`has ${bytes} bytes, and SQS takes at most ${largestBytes}`);
  if (/[\ufffe\uffff]/.test(body)) throw new Error('has the character U+FFFE or U+FFFF, which SQS refuses');
}
