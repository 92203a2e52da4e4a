// The dlq commands in this process, with a person at the terminal and an SQS that can fail.
import type { SQSClient } from '@aws-sdk/client-sqs';
import { vi } from 'vitest';
import type { LocalAws } from '../../../testing/aws/local-aws.ts';
import { standingIn } from '../../support/stand-ins.ts';
import { saved } from '../local/saved-file.ts';
import { runCommand } from '../run-command.ts';

export interface Circumstances {
  /** What the person says to a question. Without it the command runs in a script. */
  readonly reply?: (question: string) => boolean | Promise<boolean>;
  /** Sees each call to SQS first, and may throw. */
  readonly beforeCall?: (command: object) => void;
}

export async function onCall(aws: LocalAws, tableName: string) {
  for (const [name, value] of Object.entries({ ...aws.env, SQS_ONCE_TABLE: tableName }))
    vi.stubEnv(name, value);
  let now: Circumstances = {};
  async function send(command: object) {
    now.beforeCall?.(command);
    return aws.sqs().send(command as never);
  }
  const { dlqCommand } = await standingIn(
    {
      canAsk: () => () => now.reply !== undefined,
      isConfirmed: () => async (question: string) => now.reply?.(question),
      sqsClient: () => () => ({ send }) as unknown as SQSClient,
    },
    () => import('../../../cli/commands/dlq.ts'),
  );
  return async (args: readonly string[], circumstances: Circumstances = {}) => {
    now = circumstances;
    let written = '';
    const stdout = vi.spyOn(process.stdout, 'write').mockImplementation((text, done: unknown) => {
      written += text;
      if (typeof done === 'function') done();
      return true;
    });
    const answer = await runCommand(dlqCommand(), args).finally(() => stdout.mockRestore());
    return { ...answer, out: answer.out + written };
  };
}

export type Dlq = Awaited<ReturnType<typeof onCall>>;

export function parseLines(text: string) {
  return text
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line));
}

export function savedLines(lines: readonly object[]): string {
  return saved(lines.map((line) => JSON.stringify(line)).join('\n'));
}
