// The CDK's template rules still have Lambda's limits from before autumn 2026. With the flag
// `validateAgainstDefaultRules` they fail the synth. The constructs check these values themselves.
import type { CfnEventSourceMapping, IFunction } from 'aws-cdk-lib/aws-lambda';
import { validationsOf } from '../older-cdk.ts';
import { functionResource, known } from './settings.ts';

export function allowLongTimeout(fn: IFunction): void {
  const resource = functionResource(fn);
  if (resource === undefined || (known(resource.timeout) ?? 0) <= 900) return;
  validationsOf(resource).acknowledge?.({
    id: 'CloudFormation-Validate::E3717',
    reason: 'Lambda allows a timeout of 1,800 seconds.',
  });
}

export function allowLargeFifoBatches(mapping: CfnEventSourceMapping): void {
  validationsOf(mapping).acknowledge?.({
    id: 'CloudFormation-Validate::E3705',
    reason: 'Lambda allows FIFO batches over 10 with provisioned pollers.',
  });
}
