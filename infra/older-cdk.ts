// Stand-ins for what the CDK has added since the oldest version that we support.
import * as cdk from 'aws-cdk-lib';
import { Runtime, RuntimeFamily } from 'aws-cdk-lib/aws-lambda';
import { Construct, type IConstruct } from 'constructs';

/** What this CDK has of `Validations`. A named import would fail to load where the class is missing. */
export function validationsOf(scope: IConstruct): Partial<cdk.Validations> {
  return cdk.Validations?.of(scope) ?? {};
}

/** `isCfn(CfnQueue)` stands in for `CfnQueue.isCfnQueue`. */
export function isCfn<Resource extends cdk.CfnResource>(type: {
  readonly CFN_RESOURCE_TYPE_NAME: string;
  readonly prototype: Resource;
}): (construct: unknown) => construct is Resource {
  return (construct): construct is Resource =>
    cdk.CfnResource.isCfnResource(construct) && construct.cfnResourceType === type.CFN_RESOURCE_TYPE_NAME;
}

export const nodejs24: Runtime =
  Runtime.NODEJS_24_X ?? new Runtime('nodejs24.x', RuntimeFamily.NODEJS, { supportsInlineCode: true });

/**
 * Where to put a warning so that acknowledging it on `scope` works. Older versions apply an acknowledgement to later
 * warnings of the children only, and most of ours come at synth.
 */
export function warningTarget(scope: IConstruct): IConstruct {
  const annotations = cdk.Annotations.of(scope);
  const probe = 'sqs-once:probe';
  const entries = scope.node.metadata.length;
  annotations.acknowledgeWarning(probe);
  annotations.addWarningV2(probe, probe);
  if (scope.node.metadata.length === entries) return scope;
  // Acknowledging it again removes it.
  annotations.acknowledgeWarning(probe);
  return scope.node.tryFindChild('Warnings') ?? new Construct(scope, 'Warnings');
}
