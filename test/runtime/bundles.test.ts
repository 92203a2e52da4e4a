// Each kind of bundle starts on AWS's runtime client, and answers a duplicate.
import { type BundlingOptions, OutputFormat } from 'aws-cdk-lib/aws-lambda-nodejs';
import { expect, test } from 'vitest';
import { acknowledged, deploy } from './deploy.ts';

const format = OutputFormat.CJS;
const ownRequire = "import { createRequire } from 'module'; const require = createRequire(import.meta.url);";
const steps = ['book a', 'mail a'];

test.each<[name: string, file: string, bundling: BundlingOptions, effects: string[]]>([
  ['the defaults', 'orders.ts', {}, steps],
  ['a dependency that uses __dirname', 'with-dirname.ts', {}, ['index.mjs']],
  ['__dirname and an old target', 'with-dirname.ts', { target: 'es2019' }, ['index.mjs']],
  ['the format CJS', 'orders.ts', { format }, steps],
  ['the format CJS, Middy and pg', 'with-pg.ts', { format }, ['"orders"']],
  ['a banner and pg', 'with-pg.ts', { banner: '/* licence */' }, ['"orders"']],
  ['a banner that declares require', 'with-pg.ts', { banner: ownRequire }, ['"orders"']],
  ['the SDK, minified', 'orders.ts', { bundleAwsSDK: true, minify: true }, steps],
])('a bundle with %s answers a duplicate', async (_, file, bundling, effects) => {
  const consumer = await deploy(file, { bundling });
  const sandbox = await consumer.start();
  const event = await consumer.send({ id: 'a' });
  expect(await sandbox.invoke(event)).toEqual(acknowledged);
  expect(await sandbox.invoke(event)).toEqual(acknowledged);
  expect(consumer.effects()).toEqual(effects);
});
