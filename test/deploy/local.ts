/**
 * Deploys the construct for real, without AWS: the CDK's own command line against ministack, a whole AWS on
 * loopback with Lambda processes and an event source mapping of its own. A second opinion about everything
 * our own runner does.
 *
 *   npm run test:deploy
 *
 * What ministack does not have, met here: alarms over expressions (the two are deployed as plain ones), a
 * Lambda runtime with the SDK in it (functions find ours), IAM's judgement (rights are compared with the calls that
 * were made; its simulation of a role it does have), a table's TTL, backups and protection at deployment (they are
 * switched on by hand for the doctor, who then has nothing to say), host names of function URLs
 * (served under a path).
 *
 * It needs Python 3.10, and PyPI for its first run.
 */
import assert from 'node:assert/strict';
import { Cdk, type Context } from './cdk.ts';
import { Deployment } from './deployment.ts';
import { holdDoctor } from './doctor/check.ts';
import { runExample } from './example.ts';
import { type Ministack, startMinistack } from './ministack.ts';
import { rehearse, rehearseInterrupted } from './rehearsal.ts';
import { sideBySide, step } from './step.ts';

async function main(): Promise<void> {
  // A profile or an endpoint could lead to a real account. The stand-in would pass them on to its functions.
  for (const name of Object.keys(process.env)) if (name.startsWith('AWS_')) delete process.env[name];
  process.env.AWS_EC2_METADATA_DISABLED = 'true';
  const ministack = await startMinistack();
  try {
    await check(ministack);
  } finally {
    await ministack.stop();
  }
}

async function check({ endpoint }: Ministack): Promise<void> {
  const surroundings = {
    AWS_ENDPOINT_URL: endpoint,
    AWS_IGNORE_CONFIGURED_ENDPOINT_URLS: 'false',
    AWS_ACCESS_KEY_ID: 'local',
    AWS_SECRET_ACCESS_KEY: 'local',
    AWS_REGION: 'us-east-1',
    AWS_DEFAULT_REGION: 'us-east-1',
    CDK_DISABLE_CLI_TELEMETRY: 'true',
    CDK_DISABLE_VERSION_CHECK: 'true',
  };
  Object.assign(process.env, surroundings);
  const context = { plainAlarms: 'true' };
  const cdk = new Cdk({ file: 'test/deploy/app.ts', assembly: 'cdk.out/deploy' }, surroundings);
  await step('cdk bootstrap', () => cdk.bootstrap(context));
  // Most of the time each waits for the CDK, which asks every few seconds how far it is.
  await sideBySide(
    rehearse(endpoint),
    checkLastingStack(cdk, context, endpoint).then(() => rehearseInterrupted(endpoint)),
    runExample(surroundings, endpoint),
  );
}

/** The consumer with the default removal policy, which `test:aws` cannot use. */
async function checkLastingStack(cdk: Cdk, context: Context, endpoint: string): Promise<void> {
  const deployment = new Deployment(
    await step('cdk deploy for the doctor', () => cdk.deploy(context)),
    endpoint,
  );
  await deployment.deliver({ orderId: 'kept' });
  await holdDoctor(deployment);
  await step('the claim table outlives its stack, and still knows what was done', async () => {
    await cdk.destroy(context);
    assert.equal((await deployment.claim('kept'))?.status, 'completed');
  });
  deployment.outside.close();
}

await main();
