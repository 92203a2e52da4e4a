// An export has each message as it was sent, and says what it lacks.
import { ReceiveMessageCommand, SendMessageCommand } from '@aws-sdk/client-sqs';
import { beforeAll, expect, test } from 'vitest';
import { exportDeadLetters } from '../../../cli/dead-letters/export.ts';
import { countsOf } from '../../../cli/dead-letters/queue.ts';
import { readMessages } from '../../../cli/local/message-file.ts';
import { placeOf, sendLine } from '../../../cli/local/send.ts';
import type { LocalAws } from '../../../testing/aws/local-aws.ts';
import { sharedAws } from '../../support/shared-aws.ts';
import { type Dlq, onCall, parseLines } from '../dead-letters/on-call.ts';
import { openRoad } from '../dead-letters/rig.ts';
import { shipping } from '../dead-letters/shipping.ts';
import { saved } from '../local/saved-file.ts';

let aws: LocalAws;
let table: string;
let dlq: Dlq;
beforeAll(async () => {
  aws = await sharedAws();
  table = await aws.createClaimTable();
  dlq = await onCall(aws, table);
});

test('--send makes the same message of an exported line', async () => {
  const body = ' {"id": 9007199254740993,\r\n"price": 1.10, "to": "Jörg 🎉\u0085\u2028"}\n';
  const MessageAttributes = {
    account: { DataType: 'Number', StringValue: '9400111899223197428491' },
    signature: { DataType: 'Binary', BinaryValue: Uint8Array.of(0, 255, 10) },
  };
  const road = await openRoad(aws, table, { ...shipping(), key: 'A-17', fifo: true });
  await aws.sqs().send(
    new SendMessageCommand({
      QueueUrl: road.queueUrl,
      MessageBody: body,
      MessageAttributes,
      MessageGroupId: 'ann',
    }),
  );
  const [sent] = (await road.deliver()).records;
  const { code, out } = await dlq(['export', road.deadLetters.name]);
  expect(parseLines(out)).toMatchObject([
    {
      key: 'A-17',
      reason: 'step-unknown',
      error: expect.stringContaining('courier'),
      unknownSteps: ['courier'],
      body,
    },
  ]);
  expect(out).not.toMatch(/[\u0085\u2028]/);
  expect({ code, ...(await countsOf(aws.sqs(), road.deadLetterQueueUrl)) }).toEqual({
    code: 0,
    visible: 1,
    inFlight: 0,
  });

  const laptop = await openRoad(aws, table, { fifo: true });
  for (const line of readMessages(saved(out))) await sendLine(placeOf(aws, laptop, undefined), line);
  expect((await laptop.deliver()).records).toMatchObject([
    { body, messageAttributes: sent?.messageAttributes, attributes: { MessageGroupId: 'ann' } },
  ]);
});

test('standard error names the messages and claims that were not read', async () => {
  const road = await openRoad(aws, table, shipping({ timeouts: 2 }));
  for (const id of ['a', 'b']) await road.send(id);
  await road.drain();
  await aws
    .sqs()
    .send(new ReceiveMessageCommand({ QueueUrl: road.deadLetterQueueUrl, VisibilityTimeout: 600 }));
  const { code, out, err } = await dlq(['export', road.deadLetters.name, '--table', '']);
  expect({ code, lines: parseLines(out) }).toMatchObject({ code: 2, lines: [{ unknownSteps: null }] });
  expect(err).toMatch(/1 claim could not be read.*About 1 more could not be read/s);
});

test('a full disk ends the export, and the messages are visible again', async () => {
  const road = await openRoad(aws, table);
  await road.deadLetter('a');
  const error = new Error('no space left');
  const options = { sqs: aws.sqs(), queue: road.deadLetters, selection: {}, limit: 1 };
  expect(await exportDeadLetters(options, () => Promise.reject(error))).toMatchObject({ count: 0, error });
  expect(await countsOf(aws.sqs(), road.deadLetterQueueUrl)).toEqual({ visible: 1, inFlight: 0 });
});

test('--contains takes its text literally, and refuses an empty one', async () => {
  const road = await openRoad(aws, table);
  for (const id of ['a.c', 'abc', 'A.C']) await road.deadLetter(id);
  const drop = ['drop', road.deadLetters.name, '--yes', '--contains'];
  expect(await dlq([...drop, ''])).toMatchObject({ code: 1, err: expect.stringContaining('not empty') });
  expect((await dlq([...drop, 'a.c'])).out).toContain('Deleted 1 message');
});
