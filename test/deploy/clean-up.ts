import { setTimeout as sleep } from 'node:timers/promises';
import {
  CloudFormationClient,
  DeleteStackCommand,
  DescribeStacksCommand,
} from '@aws-sdk/client-cloudformation';
import {
  DeleteEventSourceMappingCommand,
  LambdaClient,
  paginateListEventSourceMappings,
} from '@aws-sdk/client-lambda';

const patienceMinutes = 30;

/** Deletes a stack in whatever state an error or Ctrl-C left it, and the mappings made for its functions outside it. */
export async function cleanUp(stackName: string): Promise<void> {
  const cloudFormation = new CloudFormationClient();
  const lambda = new LambdaClient();
  try {
    await untilGone(`the stack ${stackName}`, () => deleteStack(cloudFormation, stackName));
  } finally {
    await untilGone(`a mapping of ${stackName}`, () => deleteMappings(lambda, stackName));
    cloudFormation.destroy();
    lambda.destroy();
  }
}

async function untilGone(what: string, tryToDelete: () => Promise<boolean>): Promise<void> {
  const end = Date.now() + patienceMinutes * 60_000;
  while (!(await tryToDelete())) {
    if (Date.now() > end)
      throw new Error(`${what} is still there after ${patienceMinutes} minutes; delete it by hand`);
    await sleep(2_000);
  }
}

/** Whether the stack is gone. */
async function deleteStack(client: CloudFormationClient, StackName: string): Promise<boolean> {
  const described = await client.send(new DescribeStacksCommand({ StackName })).catch((error: Error) => {
    if (!error.message.includes('does not exist')) throw error;
  });
  const { StackStatus = 'DELETE_COMPLETE', StackStatusReason } = described?.Stacks?.[0] ?? {};
  if (StackStatus === 'DELETE_COMPLETE') return true;
  if (StackStatus === 'DELETE_FAILED')
    throw new Error(`delete the stack ${StackName} by hand: ${StackStatusReason}`);
  // CloudFormation goes on when the CDK is stopped. Only a stack in review waits for ever.
  const isBusy = StackStatus.endsWith('_IN_PROGRESS') && StackStatus !== 'REVIEW_IN_PROGRESS';
  if (!isBusy) await client.send(new DeleteStackCommand({ StackName }));
  return false;
}

/** Whether all are gone. A mapping outlives its function, and cannot be deleted while it is being created. */
async function deleteMappings(client: LambdaClient, stackName: string): Promise<boolean> {
  let areGone = true;
  for await (const { EventSourceMappings = [] } of paginateListEventSourceMappings({ client }, {})) {
    for (const { UUID, FunctionArn } of EventSourceMappings) {
      if (!FunctionArn?.includes(`:function:${stackName}-`)) continue;
      areGone = false;
      await client.send(new DeleteEventSourceMappingCommand({ UUID })).catch((error: Error) => {
        if (!['ResourceInUseException', 'ResourceNotFoundException'].includes(error.name)) throw error;
      });
    }
  }
  return areGone;
}
