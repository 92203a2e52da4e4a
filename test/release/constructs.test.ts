// CloudFormation replaces a resource whose logical id changes. For a queue or a table that loses data.
import * as cdk from 'aws-cdk-lib';
import { expect, test } from 'vitest';
import * as infra from '../../infra/index.ts';
import { recorded, releases } from './recordings.ts';
import { createStack } from './stack.ts';

test.each(releases)('every resource of %s keeps its logical id', (version) => {
  expect(createStack(cdk, infra).resources()).toMatchObject(recorded(version, 'resources'));
});

test('every resource of format 0 keeps its logical id after the upgrade step of docs/deployments.md', () => {
  const deployed = recorded('format-0', 'resources');
  const mappings = Object.keys(deployed).filter((id) => deployed[id] === 'AWS::Lambda::EventSourceMapping');
  const { consumers, resources } = createStack(cdk, infra);
  for (const { node } of consumers) {
    const mapping = node.findChild('Messages') as cdk.CfnResource;
    mapping.overrideLogicalId(mappings.find((id) => id.startsWith(node.id)) ?? '');
  }
  expect(resources()).toMatchObject(deployed);
});
