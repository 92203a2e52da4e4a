import { resolve } from 'node:path';
import { Duration, type RemovalPolicy } from 'aws-cdk-lib';
import type { ISecurityGroup, IVpc, SubnetSelection, Vpc } from 'aws-cdk-lib/aws-ec2';
import { ManagedPolicy, Role, ServicePrincipal } from 'aws-cdk-lib/aws-iam';
import { Architecture, type Runtime } from 'aws-cdk-lib/aws-lambda';
import {
  type BundlingOptions,
  NodejsFunction,
  type NodejsFunctionProps,
} from 'aws-cdk-lib/aws-lambda-nodejs';
import { type ILogGroup, LogGroup, RetentionDays } from 'aws-cdk-lib/aws-logs';
import type { Construct } from 'constructs';
import { bundlingOptions } from './bundling.ts';
import { checkHandlerExport } from './checks/handler-export.ts';
import { nodejs24 } from './older-cdk.ts';

/** The function, where it is made from `entry`. */
export interface BundledFunctionProps {
  /**
   * The name of the exported handler. Synth fails if it can see that `entry` has no such export.
   * @default 'handler'
   */
  readonly handler?: string;
  /**
   * The Node.js version Lambda runs the function on, `nodejs22.x` or newer.
   * @default Runtime.NODEJS_24_X
   */
  readonly runtime?: Runtime;
  /**
   * How long one call may take, at most 30 minutes, on Lambda Managed Instances 90 minutes.
   * @default Duration.seconds(30)
   */
  readonly timeout?: Duration;
  /**
   * Megabytes of memory. Lambda gives processor time in proportion.
   * @default 512
   */
  readonly memorySize?: number;
  /**
   * Environment variables of your own. Names that begin with `SQS_ONCE_` are set here.
   * @default - none
   */
  readonly environment?: Readonly<Record<string, string>>;
  /**
   * Calls kept free for this function, and at the same time the most it may have.
   * @default - none
   */
  readonly reservedConcurrentExecutions?: number;
  /**
   * How long the function's logs are kept.
   * @default RetentionDays.THREE_MONTHS, longer than any claim, so a duplicate's first run can be read up
   */
  readonly logRetention?: RetentionDays;
  /**
   * A log group of your own. Beside `function`, it says where that function already logs, for the alarms.
   * @default - made here; with `function`, the one this app creates for it
   */
  readonly logGroup?: ILogGroup;
  /**
   * What happens to the claim table and the logs made here when they leave the stack. `RemovalPolicy.DESTROY` is for
   * stacks that are thrown away: it also takes the table's deletion protection off.
   * @default RemovalPolicy.RETAIN
   */
  readonly removalPolicy?: RemovalPolicy;
  /**
   * Options for esbuild, over ours. In an ES module, CommonJS packages get `require`, `__dirname` and `__filename`,
   * unless your `banner` declares them. A package that reads `__dirname` through `eval` needs the format CJS.
   * @default - an ES module for the runtime's Node, not minified; the SDK comes with Lambda's runtime
   */
  readonly bundling?: BundlingOptions;
  /**
   * The VPC to run in, for example to reach a private database. Synth warns if the subnets have no route to DynamoDB
   * or SQS.
   * @default - none
   */
  readonly vpc?: IVpc | Vpc;
  /**
   * The subnets of `vpc` to run in.
   * @default - the private subnets, or the isolated ones if there are none
   */
  readonly vpcSubnets?: SubnetSelection;
  /**
   * The function's security groups in `vpc`. They must allow outbound HTTPS to DynamoDB and SQS.
   * @default - a new one that allows all outbound traffic
   */
  readonly securityGroups?: readonly ISecurityGroup[];
  /**
   * Other props of `NodejsFunction`, such as `layers`, `tracing`, `architecture` or `role`. Those that the construct
   * has itself are refused here.
   * @default - arm64, and a role made here
   */
  readonly functionProps?: Omit<NodejsFunctionProps, keyof BundledFunctionProps | 'entry' | 'code'>;
}

export const functionDefaults = { timeout: Duration.seconds(30), memorySize: 512 };

/** A function bundled from a TypeScript file, with a role that may write its log and join its VPC. */
export function bundledFunction(
  scope: Construct,
  id: string,
  entry: string,
  props: BundledFunctionProps,
): NodejsFunction {
  const { vpc, vpcSubnets, securityGroups, functionProps = {} } = props;
  const logGroup =
    props.logGroup ??
    new LogGroup(scope, `${id}Logs`, {
      retention: props.logRetention ?? RetentionDays.THREE_MONTHS,
      ...(props.removalPolicy && { removalPolicy: props.removalPolicy }),
    });
  const role =
    functionProps.role ??
    new Role(scope, `${id}Role`, { assumedBy: new ServicePrincipal('lambda.amazonaws.com') });
  logGroup.grantWrite(role);
  // The CDK adds this only to roles that it creates. Without it Lambda refuses to create the function.
  if (vpc)
    role.addManagedPolicy(
      ManagedPolicy.fromAwsManagedPolicyName('service-role/AWSLambdaVPCAccessExecutionRole'),
    );
  const runtime = props.runtime ?? nodejs24;
  const bundling = bundlingOptions(runtime, props.bundling);
  const fn = new NodejsFunction(scope, id, {
    ...functionProps,
    entry: resolve(entry),
    handler: props.handler ?? 'handler',
    runtime,
    architecture: functionProps.architecture ?? Architecture.ARM_64,
    timeout: props.timeout ?? functionDefaults.timeout,
    memorySize: props.memorySize ?? functionDefaults.memorySize,
    environment: { ...props.environment },
    role,
    logGroup,
    // Under `exactOptionalPropertyTypes` the CDK's Vpc does not fit its own interface.
    ...(vpc && { vpc: vpc as IVpc }),
    ...(vpcSubnets && { vpcSubnets }),
    ...(securityGroups && { securityGroups: [...securityGroups] }),
    ...(props.reservedConcurrentExecutions !== undefined && {
      reservedConcurrentExecutions: props.reservedConcurrentExecutions,
    }),
    bundling,
  });
  checkHandlerExport(fn, resolve(entry), bundling);
  return fn;
}
