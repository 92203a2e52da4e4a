// A named import that a CDK lacks would fail before its version is checked.
import * as cdk from 'aws-cdk-lib';
import type { IConstruct } from 'constructs';
import { validationsOf, warningTarget } from './older-cdk.ts';

/** Runs once the app is built, so that it does not matter in which order the user wrote it. */
export function runAtSynth(scope: IConstruct, run: () => void): void {
  const visit = (node: IConstruct): void => {
    if (node === scope) run();
  };
  // After an aspect of a later priority, the CDK would refuse tags that the user's own aspects add.
  cdk.Aspects.of(scope).add({ visit }, { priority: cdk.AspectPriority.MUTATING });
}

/** Adds a warning that can be acknowledged as `sqs-once:<id>`. Without a message it does nothing. */
export function warn(scope: IConstruct, id: string, message: string | undefined): void {
  if (message === undefined) return;
  const target = warningTarget(scope);
  const validations = validationsOf(target);
  if (validations.addWarning) validations.addWarning(`sqs-once:${id}`, message);
  else cdk.Annotations.of(target).addWarningV2(`sqs-once:${id}`, message);
}
