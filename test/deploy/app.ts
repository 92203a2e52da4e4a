import { App } from 'aws-cdk-lib';
import { addAccountParts } from './account-parts.ts';
import { DeployedStack } from './stack.ts';

const app = new App();
const told = (name: string): string | undefined => app.node.tryGetContext(name);

const ephemeral = told('ephemeral') === 'true';
const stack = new DeployedStack(app, 'SqsOnceCheck', {
  stackName: told('stackName') ?? 'SqsOnceCheck',
  maxAttempts: Number(told('maxAttempts') ?? 2),
  bundleAwsSDK: told('bundleAwsSDK') === 'true',
  ephemeral,
  plainAlarms: told('plainAlarms') === 'true',
});
if (ephemeral) addAccountParts(stack);
