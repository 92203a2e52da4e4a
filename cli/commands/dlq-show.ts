import { Command } from 'commander';
import { claimFacts, claimJson, claimWord } from '../dead-letters/claim-facts.ts';
import type { DeadLetter } from '../dead-letters/dead-letter.ts';
import { letterFacts, viewOf } from '../dead-letters/dead-letter-view.ts';
import { look, type Seen } from '../dead-letters/look.ts';
import { unreadNotes } from '../dead-letters/next-steps.ts';
import { confirmReading } from '../dead-letters/questions.ts';
import { findQueue } from '../dead-letters/queue.ts';
import { markOf } from '../dead-letters/redriven-message.ts';
import { answerFlags, openSteps, stepResults, stepsForPerson } from '../dead-letters/steps.ts';
import { exitCode } from '../terminal/exit-code.ts';
import { factsTable, jsonText, shellWord, visible } from '../terminal/output.ts';
import { interrupted } from '../terminal/prompts.ts';
import {
  type ClaimOptions,
  operandsOf,
  queueArgsOf,
  resolveOptions,
  withClaims,
  withQueue,
} from './dlq-options.ts';

interface ShowOptions extends ClaimOptions {
  readonly body?: true;
}

export function dlqShowCommand(): Command {
  const command = withQueue(new Command('show'))
    .description('Show one message: its key, why it was parked, the error, and its claim.')
    .argument('[message]', 'message id (its present or its first one) or park id')
    .option('--body', 'show the body and the results of steps too');
  return withClaims(command).action(show);
}

async function show(
  first: string | undefined,
  second: string | undefined,
  options: ShowOptions,
): Promise<void> {
  const [queueName, id] = operandsOf(options, [first, second], 'queue', 'message id');
  const resolved = await resolveOptions({ ...options, message: [id] }, (sqs) => findQueue(sqs, queueName));
  const { sqs, queue } = resolved;
  if (
    !(await confirmReading(sqs, queue, options, (name) => `npx sqs-once dlq show ${name} ${shellWord(id)}`))
  )
    return;
  const { found, pass } = await look({ ...resolved, limit: 1, signal: interrupted() });
  await pass.end();
  const queueArgs = queueArgsOf(queueName, options);
  const [seen] = found;
  if (seen === undefined) {
    process.exitCode = exitCode.notFound;
    const notes = [
      `No message ${id} found in ${queue.name}.`,
      `To find a message by its key: npx sqs-once dlq list ${queueArgs} --key KEY`,
      ...unreadNotes(queueArgs, await pass.unread()),
    ];
    console.error(notes.map(visible).join('\n'));
    return;
  }
  console.log(options.json ? jsonText(storyJson(seen, options)) : storyText(queueArgs, seen, options));
}

function storyText(queueArgs: string, { letter, claim }: Seen, options: ShowOptions): string {
  const nowMillis = Date.now();
  const story = factsTable({
    ...letterFacts(letter, nowMillis),
    claim: claimWord(claim, nowMillis),
    body: options.body ? letter.body : undefined,
  });
  if (claim.status !== 'found') return story;
  const parts = [story, `Its claim:\n${factsTable(claimFacts(claim.row, nowMillis))}`];
  const results = options.body && stepResults(claim);
  if (results !== undefined) parts.push(`Results of its steps:\n${factsTable(results)}`);
  const open = openSteps(claim.row, nowMillis);
  const waiting = stepsForPerson(open);
  if (open.length > 0) {
    const advice =
      waiting.length > 0
        ? `A step needs your answer. Ask its provider, then add ${answerFlags(waiting)} to:`
        : `After a redrive, the step's reconcile asks its provider again. To answer yourself, add ${answerFlags(open)} to:`;
    parts.push(`${visible(advice)}\nnpx sqs-once dlq redrive ${queueArgs} --message ${letter.messageId}`);
  }
  return parts.join('\n\n');
}

function storyJson({ letter, name, claim }: Seen, options: ShowOptions): object {
  return {
    ...storyOf(letter),
    // After the story, which tells of the message that was parked: this one has another id, and may lie here again.
    ...viewOf(letter, name, claim, Date.now()),
    mark: markOf(letter),
    row: claim.status === 'found' ? claimJson(claim.row) : undefined,
    ...(options.body ? { body: letter.body, stepResults: stepResults(claim) } : {}),
  };
}

function storyOf({ once, movedFrom, groupId }: DeadLetter): object {
  return { ...once, source: movedFrom ?? once?.source, groupId };
}
