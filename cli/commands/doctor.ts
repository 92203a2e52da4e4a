import { styleText } from 'node:util';
import { Command } from 'commander';
import { durationInWords, minute } from '../../lib/core/duration.ts';
import type { Named } from '../doctor/consumers.ts';
import type { Facts } from '../doctor/facts.ts';
import type { Finding, Level } from '../doctor/finding.ts';
import type { SurvivedOutage } from '../doctor/outage.ts';
import { environmentHelp, exitCode } from '../terminal/exit-code.ts';
import { counted, jsonText, visible } from '../terminal/output.ts';

interface DoctorOptions extends Named {
  readonly json?: true;
}

/** `sqs-once doctor`: what is wrong with a deployed consumer. */
export function doctorCommand(): Command {
  return new Command('doctor')
    .description('Check a deployed consumer for configuration errors. Changes nothing.')
    .option('--queue <name>', "the queue's name, URL or ARN")
    .option('--function <name>', "the function's name or ARN")
    .option('--table <name>', 'the claim table (default: SQS_ONCE_TABLE of the function, then of your shell)')
    .option('--stack <name>', 'check every consumer of a CloudFormation stack')
    .option('--json', 'print JSON')
    .addHelpText('after', '\nGive --queue, --function or --stack. The other resources are found from there.')
    .addHelpText(
      'after',
      '\nExit codes:\n  0  no errors; there may be warnings\n  1  errors found, or invalid use',
    )
    .addHelpText('after', environmentHelp)
    .action(examine);
}

async function examine(options: DoctorOptions): Promise<void> {
  const { queue, function: fn, stack, json } = options;
  if (stack !== undefined && (queue !== undefined || fn !== undefined)) {
    throw new Error('give --stack, or --queue and --function, not both');
  }
  if (queue === undefined && fn === undefined && stack === undefined) {
    throw new Error('give --queue, --function or --stack');
  }
  // Loaded when it is asked for: the clients of these services are no use to the other commands.
  const [{ awsClients }, { lookAtConsumers }, { checkUp }, { survivedOutage }] = await Promise.all([
    import('../doctor/aws-clients.ts'),
    import('../doctor/consumers.ts'),
    import('../doctor/check-up.ts'),
    import('../doctor/outage.ts'),
  ]);
  const patients = await lookAtConsumers(awsClients(), options);
  const blind = patients.find(
    ({ facts }) => facts.queue.status === 'unseen' && facts.function.status === 'unseen',
  );
  if (blind !== undefined)
    throw new Error(`neither the queue nor the function can be checked: ${whyOf(blind.facts)}`);
  const reports = patients.map(({ name, facts }) => ({
    name,
    findings: checkUp(facts),
    outage: survivedOutage(facts),
  }));
  const errors = reports.flatMap(({ findings }) => findings).filter(({ level }) => level === 'error');
  if (json) {
    const consumers = reports.map(({ name, ...report }) => ({ consumer: name, ...report }));
    console.log(jsonText({ errors: errors.length, consumers }));
  } else {
    for (const report of reports) console.log(reportText(report));
  }
  if (errors.length > 0) process.exitCode = exitCode.failed;
}

/** Whatever was asked first says best what is in the way: rights, the Region, the network. */
function whyOf({ mapping, queue }: Facts): string {
  const look = [queue, mapping].find(({ status }) => status === 'unseen');
  return look?.status === 'unseen' ? look.why : 'nothing leads to them';
}

const looks: Readonly<Record<Level, { readonly colour: 'red' | 'yellow' | 'dim'; readonly word: string }>> = {
  error: { colour: 'red', word: 'error  ' },
  warning: { colour: 'yellow', word: 'warning' },
  unseen: { colour: 'dim', word: 'unseen ' },
};

interface Report {
  readonly name: string;
  readonly findings: readonly Finding[];
  readonly outage?: SurvivedOutage | undefined;
}

export function reportText({ name, findings, outage }: Report): string {
  const count = (level: Level) => findings.filter((finding) => finding.level === level).length;
  const sum =
    findings.length === 0
      ? styleText('green', 'nothing is wrong')
      : `${counted(count('error'), 'error')}, ${counted(count('warning'), 'warning')}, ${count('unseen')} not checked`;
  const notes = outage === undefined ? [] : [outageText(outage)];
  return [styleText('bold', visible(name)), ...findings.map(findingText), `  ${sum}`, ...notes, ''].join(
    '\n',
  );
}

function outageText({ withOptionSeconds, withoutOptionSeconds }: SurvivedOutage): string {
  const inWords = (seconds: number) =>
    durationInWords(seconds < minute ? seconds : seconds - (seconds % minute));
  const retries =
    withoutOptionSeconds === 0
      ? 'a message that fails is not retried'
      : `retries last ${durationInWords(withoutOptionSeconds)}`;
  return (
    `  ${retries}\n` +
    `  messages survive an outage of ${inWords(withOptionSeconds)} with the option outage, ` +
    `${inWords(withoutOptionSeconds)} without (if your code keeps the defaults)`
  );
}

function findingText({ id, level, what, why, fix }: Finding): string {
  const { colour, word } = looks[level];
  const head = `  ${styleText(colour, word)}  ${visible(what)} ${styleText('dim', `(${id})`)}`;
  if (level === 'unseen') return head;
  return [head, `           why  ${visible(why)}`, `           fix  ${visible(fix)}`].join('\n');
}
