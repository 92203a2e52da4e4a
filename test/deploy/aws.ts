/**
 * The laws of the deployed consumer on AWS itself, and the questions its documentation leaves open.
 *
 *   AWS_PROFILE=… AWS_REGION=… npm run test:aws
 *
 * Costs a few cents. The account and Region must be bootstrapped for the CDK. The stack is deleted at the end, also after
 * a failure or Ctrl-C. KMS deletes the topic's key after seven days, and the bundles stay in the CDK's bucket. Without
 * credentials it says so and ends with 0; that is not a pass, and it says that too.
 *
 * `npm run test:deploy` runs this with `--stand-in`, which leaves out what needs CloudWatch to read logs.
 */
import { randomBytes } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { SQSClient } from '@aws-sdk/client-sqs';
import { expectOutageToBeCounted } from './alarms.ts';
import { Cdk } from './cdk.ts';
import { cleanUp } from './clean-up.ts';
import { Deployment } from './deployment.ts';
import { lawsOfTheFifoConsumer } from './fifo-laws.ts';
import { type Law, lawsOfTheFirstDeployment, lawsOfTheSecondDeployment } from './laws.ts';
import { logLevelQuestion, openQuestions, type Question } from './questions.ts';
import { holdRightsAgainstCalls } from './rights.ts';
import { interruption, sideBySide, step } from './step.ts';

const onStandIn = process.argv.includes('--stand-in');
// A name of its own: the clean-up deletes nothing of another run, and no row of one counts as evidence.
const stackName = `SqsOnce-${randomBytes(4).toString('hex')}`;
const assembly = `cdk.out/${stackName}`;

async function main(): Promise<void> {
  const missing = await whatIsMissing();
  if (missing !== undefined) {
    console.log(`test:aws did not run: ${missing}. This is not a pass.`);
    return;
  }
  // Every time, because npm passes on the signal that the terminal has sent already.
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => interruption.abort());
  // Ctrl-C also ends a `tee` behind this program, which must not end the clean-up.
  process.stdout.on('error', () => interruption.abort());
  console.log(`Deploying the stack ${stackName}. If this process is killed, delete that stack by hand.`);
  try {
    await check();
  } catch (error) {
    if (!interruption.signal.aborted) console.error(error);
    process.exitCode = interruption.signal.aborted ? 130 : 1;
  }
  console.log(`Deleting ${stackName}. This can take minutes, and Ctrl-C does not stop it.`);
  await cleanUp(stackName);
  await rm(assembly, { recursive: true, force: true });
  console.log(`✓ ${stackName} is deleted`);
}

async function check(): Promise<void> {
  const cdk = new Cdk({ file: 'test/deploy/app.ts', assembly }, {});
  const context = { stackName, ephemeral: 'true', plainAlarms: String(onStandIn) };
  const outputs = await step('cdk deploy', () => cdk.deploy(context));
  const deployment = new Deployment(outputs, process.env.AWS_ENDPOINT_URL);
  await sideBySide(
    hold(lawsOfTheFirstDeployment, deployment),
    hold(lawsOfTheFifoConsumer, deployment),
    ...openQuestions.map((question) => ask(question, deployment)),
  );
  await step('cdk deploy, with three attempts a message and the SDK bundled', () =>
    cdk.deploy({ ...context, maxAttempts: '3', bundleAwsSDK: 'true' }),
  );
  await hold(lawsOfTheSecondDeployment, deployment);
  await step("the function's role lists what was used and nothing without a reason", () =>
    holdRightsAgainstCalls(deployment, assembly),
  );
  console.log(
    `? which fields of an event were null?\n  ${(await deployment.noted('null:')).join(', ') || 'none'}`,
  );
  if (!onStandIn) {
    await ask(logLevelQuestion, deployment);
    await step('the metric filter counts the lines of an outage', () => expectOutageToBeCounted(deployment));
  }
  deployment.outside.close();
}

async function hold(laws: readonly Law[], deployment: Deployment): Promise<void> {
  for (const [sentence, see] of laws) await step(sentence, () => see(deployment));
}

async function whatIsMissing(): Promise<string | undefined> {
  if (onStandIn && !process.env.AWS_ENDPOINT_URL) return '--stand-in needs AWS_ENDPOINT_URL';
  // A machine's own role must not be spent by a test that somebody tried out.
  process.env.AWS_EC2_METADATA_DISABLED ??= 'true';
  const client = new SQSClient();
  try {
    await client.config.credentials();
    await client.config.region();
    return undefined;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  } finally {
    client.destroy();
  }
}

async function ask([question, answer]: Question, deployment: Deployment): Promise<void> {
  const said = await answer(deployment).catch((error: unknown) => `no answer: ${error}`);
  interruption.signal.throwIfAborted();
  console.log(`? ${question}\n  ${onStandIn ? 'the stand-in, not AWS: ' : ''}${said}`);
}

await main();
