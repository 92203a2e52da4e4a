// The sender of a long list never leaves out a payout in silence. test/e2e/payouts.test.ts runs the whole recipe.
import { SQSClient } from '@aws-sdk/client-sqs';
import { afterEach, expect, test, vi } from 'vitest';
import { sendPayouts } from '../../handlers/send-payouts.ts';

const payout = { recipientId: 'r-1', amountCents: 100 };
const answerWith = (answer: object) =>
  vi.spyOn(SQSClient.prototype, 'send').mockResolvedValue(answer as never);

afterEach(() => void vi.restoreAllMocks());

test('a recipient who is listed twice is refused before anything is sent', async () => {
  const send = answerWith({});
  await expect(sendPayouts('run', [payout, payout])).rejects.toThrow('listed twice');
  expect(send).not.toHaveBeenCalled();
});

test('a message that SQS refuses fails the sending', async () => {
  answerWith({ Failed: [{ Id: '0', Code: 'InternalError' }] });
  await expect(sendPayouts('run', [payout])).rejects.toThrow('(InternalError); send the run again');
});
