// A consumer whose event source mapping points at an alias is found by the name of its function.
import { expect, test } from 'vitest';
import type { Clients } from '../../../cli/doctor/clients.ts';
import { lookAtFunction, mappingsOf } from '../../../cli/doctor/look-at-function.ts';

const arnOf = (name: string) => `arn:aws:lambda:us-east-1:000000000000:function:${name}`;

/** A Lambda that takes a name as it is written, and knows reserved concurrency only of a whole function. */
function lambdaWith(...mapped: string[]): Clients {
  const send = async (command: { input: { FunctionName?: string } }) => {
    const name = command.input.FunctionName?.replace(arnOf(''), '');
    if (command.constructor.name === 'GetFunctionConcurrencyCommand' && name !== 'pay')
      throw new Error('not allowed for an alias');
    return {
      FunctionName: 'pay',
      ReservedConcurrentExecutions: 7,
      EventSourceMappings: mapped
        .filter((one) => name === undefined || one === name)
        .map((one) => ({ FunctionArn: arnOf(one), EventSourceArn: 'arn:aws:sqs:us-east-1:000000000000:q' })),
    };
  };
  return { lambda: { send } } as unknown as Clients;
}

test.each([
  ['pay', ['pay:live']],
  [arnOf('pay'), ['pay:live']],
  ['pay:live', ['pay:live']],
  ['pay:next', []],
  ['pa', []],
])('%s has the mappings of %j', async (functionName, names) => {
  const found = await mappingsOf(lambdaWith('pay:live', 'payouts:live', 'repay:live'), { functionName });
  expect(found.map((mapping) => mapping.functionName)).toEqual(names.map(arnOf));
});

test("an alias has its function's reserved concurrency", async () => {
  expect(await lookAtFunction(lambdaWith(), arnOf('pay:live'))).toMatchObject({
    part: { reservedConcurrency: { status: 'seen', part: 7 } },
  });
});
