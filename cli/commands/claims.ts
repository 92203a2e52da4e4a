import { Command, Option } from 'commander';
import { checkedScope } from '../../lib/core/checks.ts';
import type { ClaimRow } from '../../lib/core/words.ts';
import { callerScope, rowKey, unkeyedRowKey } from '../../lib/message/key.ts';
import { requiredClaimTable } from '../clients.ts';
import { confirmUndoing } from '../dead-letters/answers/flags.ts';
import { claimFacts, claimJson } from '../dead-letters/claim-facts.ts';
import {
  PartlyReleasedError,
  release,
  releaseConsequence,
  releaseRefusal,
  runningWarning,
} from '../dead-letters/claim-release.ts';
import { environmentHelp, exitCode, exitCodeHelp } from '../terminal/exit-code.ts';
import { errorText, factsTable, jsonText, visible } from '../terminal/output.ts';
import { canAsk, isConfirmed } from '../terminal/prompts.ts';
import { answersOf, type StepOptions, withStepAnswers } from './step-options.ts';

interface ClaimsOptions {
  readonly scope: string;
  readonly message?: string;
  readonly caller?: string;
  readonly public?: true;
  readonly table?: string;
  readonly json?: true;
}

interface ReleaseOptions extends ClaimsOptions, StepOptions {
  readonly park?: true;
  readonly yes?: true;
}

const limit = { timeoutMillis: 10_000 };

/** `sqs-once claims`: shows or releases the claim of one message. */
export function claimsCommand(): Command {
  const show = new Command('show').description('Show the claim of one message.').action(showClaim);
  const release = withStepAnswers(new Command('release'))
    .description('Release a claim: the next delivery of its message runs as a first attempt.')
    .option('--park', 'park the next delivery instead of running it, so that a held FIFO group continues')
    .option(
      '--yes',
      'do not ask, even if a worker may still be running or --step-again names a step that is done',
    )
    .action(releaseClaim);
  const claims = new Command('claims').description('Show or release the claim of one message.');
  for (const command of [show, release]) {
    command
      .argument('[key]', 'the key')
      .requiredOption('--scope <scope>', "the consumer's scope")
      .option('--message <id>', 'message id, for a message that had no usable key')
      .option('--caller <name>', 'for an HTTP receiver: the caller')
      .addOption(new Option('--public', "for an HTTP receiver with caller: 'public'").conflicts('caller'))
      .option('--table <name>', 'claim table (default: SQS_ONCE_TABLE)')
      .option('--json', 'print JSON')
      .addHelpText('after', exitCodeHelp)
      .addHelpText('after', environmentHelp);
    claims.addCommand(command);
  }
  return claims;
}

async function showClaim(key: string | undefined, options: ClaimsOptions): Promise<void> {
  const store = await requiredClaimTable(options.table);
  const row = await store.read(rowKeyOf(key, options), limit);
  if (row === undefined) return notFound();
  print(row, options);
}

async function releaseClaim(key: string | undefined, options: ReleaseOptions): Promise<void> {
  const answers = answersOf(options);
  const store = await requiredClaimTable(options.table);
  const row = await store.read(rowKeyOf(key, options), limit);
  if (row === undefined) return notFound();
  const next = options.park ? 'park' : 'run';
  const refusal = releaseRefusal(row, next);
  if (refusal !== undefined) throw new Error(refusal);
  if (!(await isMeant(row, options))) return console.log('Nothing was changed.');
  try {
    const after = await release(store, row, next, await confirmUndoing(row, answers, options));
    if (after !== undefined) print(after, options);
    if (!options.json) console.log(visible(releaseConsequence(row, after, next)));
  } catch (error) {
    if (!(error instanceof PartlyReleasedError)) throw error;
    console.error(errorText(error));
    process.exitCode = exitCode.partly;
  }
}

function rowKeyOf(key: string | undefined, options: ClaimsOptions): string {
  const { message } = options;
  if ((key === undefined) === (message === undefined))
    throw new Error('give either a key or --message with a message id');
  const scope = scopeOf(options);
  return message === undefined ? rowKey(scope, key ?? '') : unkeyedRowKey(scope, message);
}

/** A receiver's claims are its callers', each in a scope of its own. */
function scopeOf({ scope, caller, public: isPublic }: ClaimsOptions): string {
  const checked = checkedScope(scope);
  if (isPublic) return callerScope(checked, '');
  return caller === undefined ? checked : callerScope(checked, caller);
}

function notFound(): void {
  process.exitCode = exitCode.notFound;
  console.error(
    "No claim found. Check --scope and the key: both must be spelled as in your code. For a receiver, add --caller NAME, or --public if its caller is 'public'.",
  );
}

async function isMeant(row: ClaimRow, options: ReleaseOptions): Promise<boolean> {
  const warning = runningWarning(row, Date.now());
  if (options.yes || warning === undefined) return true;
  if (!canAsk(options)) throw new Error(`${warning}; give --yes to release it anyway`);
  return isConfirmed(`${warning}. Release it?`);
}

function print(row: ClaimRow, { json }: ClaimsOptions): void {
  console.log(json ? jsonText(claimJson(row)) : factsTable(claimFacts(row, Date.now())));
}
