// The peer range allows every CDK, so that it never blocks an install. Loading the constructs checks the version instead.
import { Stack } from 'aws-cdk-lib';
import { ConfigurationError } from '../../lib/core/errors.ts';

const oldestMinor = 200;

// Each class of the CDK carries its version. A package.json found by path could belong to another copy.
const version: string = Reflect.get(Stack, Symbol.for('jsii.rtti'))?.version ?? '';
const [major, minor = 0] = version.split('.').map(Number);

if (major === 2 && minor < oldestMinor) {
  throw new ConfigurationError(
    `aws-cdk-lib is ${version}; sqs-once/infra needs 2.${oldestMinor}.0 or newer. Update aws-cdk-lib, ` +
      'or create the table and its rights yourself (docs/existing-consumer.md)',
  );
}
