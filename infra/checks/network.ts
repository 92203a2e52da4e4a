import { Stack } from 'aws-cdk-lib';
import { CfnRoute, CfnVPCEndpoint, type ISubnet, type IVpc, Subnet } from 'aws-cdk-lib/aws-ec2';
import type { IFunction } from 'aws-cdk-lib/aws-lambda';
import type { IConstruct } from 'constructs';
import { runAtSynth, warn } from '../at-synth.ts';
import { isCfn } from '../older-cdk.ts';
import { functionResource } from './settings.ts';

const services = {
  DynamoDB: {
    id: 'noRouteToDynamoDB',
    addEndpoint: "vpc.addGatewayEndpoint('DynamoDb', { service: GatewayVpcEndpointAwsService.DYNAMODB })",
  },
  SQS: {
    id: 'noRouteToSQS',
    addEndpoint: "vpc.addInterfaceEndpoint('Sqs', { service: InterfaceVpcEndpointAwsService.SQS })",
  },
};

type Service = keyof typeof services;

/** Warns if the function runs in a subnet that has neither a default route nor an endpoint for the service. */
export function warnIfUnreachable(scope: IConstruct, fn: IFunction, service: Service): void {
  const { id, addEndpoint } = services[service];
  runAtSynth(scope, () => {
    const config = functionResource(fn)?.vpcConfig;
    if (config === undefined || !('subnetIds' in config)) return;
    const app = scope.node.root.node.findAll();
    for (const vpc of app.filter(isVpc)) {
      const cutOff = [...vpc.isolatedSubnets, ...vpc.privateSubnets, ...vpc.publicSubnets]
        .filter(({ subnetId }) => config.subnetIds?.includes(subnetId))
        .filter((subnet) => !hasDefaultRoute(app, vpc, subnet) && !hasEndpoint(app, vpc, subnet, service));
      if (cutOff.length === 0) continue;
      warn(
        scope,
        id,
        `the function runs in ${cutOff.map(({ node }) => node.path).join(', ')}, from where this app has no route to ${service}, ` +
          `so its calls would time out; add ${addEndpoint}, or choose subnets with a NAT gateway. ` +
          'If the route exists outside this app, acknowledge this warning',
      );
    }
  });
}

/** Imported VPCs have no exported class to test for. */
function isVpc(construct: IConstruct): construct is IVpc {
  return 'isolatedSubnets' in construct && 'selectSubnets' in construct;
}

function hasDefaultRoute(app: readonly IConstruct[], vpc: IVpc, subnet: ISubnet): boolean {
  // A function has no public address, so an internet gateway is of no use to it.
  if (vpc.publicSubnets.includes(subnet)) return false;
  // The routes of an imported subnet cannot be seen, only its type.
  if (!(subnet instanceof Subnet)) return vpc.privateSubnets.includes(subnet);
  return app
    .filter(isCfn(CfnRoute))
    .some(
      (route) =>
        route.routeTableId === subnet.routeTable.routeTableId && route.destinationCidrBlock === '0.0.0.0/0',
    );
}

function hasEndpoint(app: readonly IConstruct[], vpc: IVpc, subnet: ISubnet, service: Service): boolean {
  return app.filter(isCfn(CfnVPCEndpoint)).some((endpoint) => {
    // Text, or an Fn::Join around the Region.
    const name = JSON.stringify(Stack.of(endpoint).resolve(endpoint.serviceName ?? ''));
    if (endpoint.vpcId !== vpc.vpcId || !name.includes(`.${service.toLowerCase()}"`)) return false;
    // The SDK finds an interface endpoint only under the service's usual host name.
    if (endpoint.vpcEndpointType === 'Interface') return Boolean(endpoint.privateDnsEnabled);
    return endpoint.routeTableIds?.includes(subnet.routeTable.routeTableId) === true;
  });
}
