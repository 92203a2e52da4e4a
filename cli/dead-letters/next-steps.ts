// What the dlq commands advise. A suggested redrive never includes messages that need a person's decision.
import { counted, shellWord } from '../terminal/output.ts';
import { knownReasons, uncertainReasons } from './dead-letter.ts';
import { mostHeld, type Unread } from './unread.ts';

const reasonsToCheck = [...uncertainReasons, 'step-unknown', 'effect-key-expired'];

/** Whether somebody has to ask a provider before a message with this reason is redriven. */
export function needsCheck(reason: string): boolean {
  return reasonsToCheck.includes(reason);
}

/** `limit-exceeded` may wait for the result of a step, which only its claim tells. */
const mayBeRefused = ['key-reused', 'limit-exceeded'];

/** The command that redrives those of these reasons that need no decision, if there are any. */
export function safeRedrive(queueArgs: string, reasons: readonly string[]): string | undefined {
  const safe = knownReasons.filter(
    (reason) => reasons.includes(reason) && !needsCheck(reason) && !mayBeRefused.includes(reason),
  );
  if (safe.length === 0) return undefined;
  return `npx sqs-once dlq redrive ${queueArgs} ${safe.map((reason) => `--reason ${reason}`).join(' ')}`;
}

/** Why `--key` may find nothing although the message is there. */
export const keylessNote =
  'Messages that SQS moved itself, and those with the reason unparseable, no-key or key-reused, usually cannot be found by key.';

/** For a command that an error ended after it had done something. */
export function cutShortNote(error: string): string {
  return `The command was cut short: ${error}\nFix that and run it again. Messages that it was reading stay hidden for half a minute, or up to five minutes after a long run.`;
}

/** Says which messages a command could not read, and what helps. */
export function unreadNotes(queueArgs: string, unread: Unread): readonly string[] {
  const { unseen, blockedGroups, onlyCounted, isTooMany } = unread;
  if (blockedGroups.length > 0) return blockedNotes(queueArgs, unread);
  if (isTooMany) {
    return [
      `The search ended after ${mostHeld} messages, because SQS cannot hide many more at once. Redrive or delete some first.`,
    ];
  }
  if (unseen > 0) {
    return [
      `About ${unseen} more could not be read. Another command may hold them, or one that was killed. Run the command again in a minute.`,
    ];
  }
  if (onlyCounted === 0) return [];
  return [
    `SQS still counts ${counted(onlyCounted, 'message')} that it did not hand out. Its counts can be a minute old. If another command is reading the queue, or was killed, look again later.`,
  ];
}

const mostGroupsShown = 5;

function blockedNotes(queueArgs: string, { unseen, blockedGroups }: Unread): readonly string[] {
  const amount =
    unseen > blockedGroups.length ? `About ${unseen} more could not be read` : 'There may be more';
  const others = blockedGroups.length - mostGroupsShown;
  return [
    `${amount}: the first messages of a FIFO group block the rest of it. Redrive or delete those first.`,
    ...blockedGroups.slice(0, mostGroupsShown).flatMap(({ groupId, reasons }) => {
      const group = `--group ${shellWord(groupId)}`;
      const redrive = reasons.some(needsCheck) ? undefined : safeRedrive(queueArgs, reasons);
      return [
        `  Group ${groupId} starts with ${counted(reasons.length, 'message')}: npx sqs-once dlq list ${queueArgs} ${group}`,
        ...(redrive === undefined
          ? []
          : [
              `    To redrive them and those behind them: ${redrive} ${group}`,
              '    Messages with another reason stay in the queue, so later ones can overtake them.',
            ]),
      ];
    }),
    ...(others > 0 ? [`  And ${counted(others, 'other group')}.`] : []),
  ];
}
