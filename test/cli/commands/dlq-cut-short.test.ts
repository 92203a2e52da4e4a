// A command whose credentials expire half-way says what it did.
import { DeleteMessageCommand } from '@aws-sdk/client-sqs';
import { beforeAll, expect, test } from 'vitest';
import { release } from '../../../cli/dead-letters/claim-release.ts';
import type { ClaimRow } from '../../../lib/core/words.ts';
import { dynamoClaims } from '../../../lib/store/dynamo.ts';
import type { LocalAws } from '../../../testing/aws/local-aws.ts';
import { sharedAws } from '../../support/shared-aws.ts';
import { type Dlq, onCall } from '../dead-letters/on-call.ts';
import { openRoad } from '../dead-letters/rig.ts';
import { shipping } from '../dead-letters/shipping.ts';

let aws: LocalAws;
let table: string;
let dlq: Dlq;
beforeAll(async () => {
  aws = await sharedAws();
  table = await aws.createClaimTable();
  dlq = await onCall(aws, table);
});

const expired = new Error('the token has expired');

test.each([
  [['redrive'], /12 redriven, 0 dropped, 8 failed/],
  [['redrive', '--json'], /"redriven": 12,.*"error": "the token has expired"/s],
  [['drop', '--yes'], /Deleted 12 messages/],
  [['drop', '--yes', '--json'], /"dropped": 12,.*"error": "the token has expired"/s],
])('%j', async (args, report) => {
  const road = await openRoad(aws, table);
  for (let place = 0; place < 20; place += 1) await road.deadLetter(`order-${place}`);
  let deleted = 0;
  const answer = await dlq([...args, road.deadLetters.name], {
    beforeCall(command) {
      if (deleted === 12) throw expired;
      if (command instanceof DeleteMessageCommand) deleted += 1;
    },
  });
  expect(answer).toEqual({
    code: 2,
    out: expect.stringMatching(report),
    err: expect.stringContaining('cut short: the token has expired'),
  });
  expect(await road.left()).toBe(8);
});

test.each([
  ['reopen', 'your answers are stored, but the release failed'],
  ['read', 'the claim is released, but could not be read'],
])('a release that fails at %s', async (method, text) => {
  const road = await openRoad(aws, table, { ...shipping(), key: 'A-17' });
  await road.send('a');
  await road.drain();
  const store = {
    ...dynamoClaims({ client: aws.dynamo(), tableName: table }),
    [method]: () => Promise.reject(expired),
  };
  const row = (await road.row('A-17')) as ClaimRow;
  await expect(release(store, row, 'run', [{ name: 'courier', status: 'again' }])).rejects.toThrow(text);
});
