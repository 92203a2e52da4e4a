// A person says what became of a step whose end is unknown. Without that answer the step does not run.

import { ReceiveMessageCommand } from '@aws-sdk/client-sqs';
import { beforeAll, expect, test, vi } from 'vitest';
import { claimsCommand } from '../../../cli/commands/claims.ts';
import { dlqCommand } from '../../../cli/commands/dlq.ts';
import { answersOf } from '../../../cli/commands/step-options.ts';
import { answerFlags, checkAnswers } from '../../../cli/dead-letters/steps.ts';
import type { ClaimRow } from '../../../lib/core/words.ts';
import { receiveOnce } from '../../../lib/receiver/receiver.ts';
import type { LocalAws } from '../../../testing/aws/local-aws.ts';
import { eventOf } from '../../support/http-events.ts';
import { sharedAws } from '../../support/shared-aws.ts';
import { park } from '../dead-letters/page/letters.ts';
import { openRoad } from '../dead-letters/rig.ts';
import { shipping } from '../dead-letters/shipping.ts';
import { runCommand } from '../run-command.ts';

let aws: LocalAws;
let table: string;
beforeAll(async () => {
  aws = await sharedAws();
  table = await aws.createClaimTable();
  for (const [name, value] of Object.entries({ ...aws.env, SQS_ONCE_TABLE: table })) vi.stubEnv(name, value);
});

async function parkedOrder({ work, effects } = shipping()) {
  const road = await openRoad(aws, table, { key: 'A-17', work });
  await road.send('order-1');
  await road.drain();
  const row = (await road.row('A-17')) as ClaimRow;
  const id = String(row.parkId);
  const queue = road.deadLetters.name;
  return {
    road,
    row,
    effects,
    show: (...args: string[]) => runCommand(dlqCommand(), ['show', queue, id, ...args]),
    redrive: (...args: string[]) =>
      runCommand(dlqCommand(), ['redrive', queue, '--message', id, '--limit', '1', ...args]),
    byKey: (...args: string[]) => runCommand(dlqCommand(), ['redrive', queue, '--key', 'A-17', ...args]),
    claims: (...args: string[]) => runCommand(claimsCommand(), [...args, '--scope', road.scope, 'A-17']),
  };
}

test.each([
  ['--step-done', 'courier={"trackingId":"T1"}', ['save', 'courier', 'mail T1']],
  ['--step-again', 'courier', ['save', 'courier', 'courier', 'mail T2']],
])('redrive %s lets the order finish', async (flag, value, expected) => {
  const { road, redrive, effects } = await parkedOrder();
  expect(await redrive(flag, value)).toMatchObject({ code: 0 });
  await road.drain();
  expect({ effects, left: await road.left() }).toEqual({ effects: expected, left: 0 });
});

test('a missing answer, a wrong one and a dry run change nothing', async () => {
  const { road, row, redrive } = await parkedOrder();
  for (const [args, code, text] of [
    [[], 2, '--step-done courier=JSON or --step-again courier'],
    [['--step-again', 'curier'], 2, 'is not in the claim'],
    [['--step-again', 'save'], 2, 'never runs again'],
    [['--step-again', 'courier', '--message', 'another'], 1, 'give --key or --message once'],
    [['--body'], 1, 'use dlq show --body'],
    [['--step-done', 'courier={"private":9400111899223197428490}'], 1, 'would be rounded'],
    [['--step-again', 'courier', '--table', ''], 1, 'give --table'],
    [['--step-done', 'courier={private'], 1, 'its result as JSON'],
    [['--step-done', 'courier="private"', '--dry-run'], 0, 'Add --body to check its result'],
  ] as const) {
    const answer = await redrive(...args);
    expect(answer.out + answer.err).toContain(text);
    expect(answer.out + answer.err).not.toContain('private');
    expect(answer.code).toBe(code);
  }
  expect({ row: await road.row('A-17'), left: await road.left() }).toEqual({ row, left: 1 });
});

const booked = ['--step-done', 'courier={ "trackingId": "T1" }'];

test('a dry run shows the result as it would be stored, and only with the body', async () => {
  const { road, row, redrive } = await parkedOrder();
  const dryRun = async (...args: string[]) => (await redrive(...booked, '--dry-run', ...args)).out;
  expect(await dryRun('--body')).toContain(
    'Body: {"id":"order-1"}\nStep courier would be recorded as done, with the result: {"trackingId":"T1"}',
  );
  expect(JSON.parse(await dryRun('--body', '--json'))).toMatchObject({
    body: '{"id":"order-1"}',
    answers: [{ name: 'courier', status: 'done', result: '{"trackingId":"T1"}' }],
  });
  expect(await dryRun('--json')).not.toMatch(/trackingId|order-1/);
  expect(await road.row('A-17')).toEqual(row);
});

test('--key takes the answer once, also where the order was sent twice', async () => {
  const { road, byKey, effects } = await parkedOrder();
  await road.send('order-1');
  await road.drain();
  const { code, out, err } = await byKey(...booked);
  expect({ code, err }).toEqual({ code: 0, err: expect.stringContaining('leaves 1 other message') });
  expect(out + err).not.toMatch(/A-17|trackingId|Run the command again/);
  await road.drain();
  expect({ effects, left: await road.left() }).toEqual({ effects: ['save', 'courier', 'mail T1'], left: 1 });
});

test('--key needs --scope where another consumer has the same key', async () => {
  const { road, row, byKey } = await parkedOrder();
  await park({ aws, pair: road, tableName: table, scope: 'billing' }, [
    { key: 'A-17', body: '{}', reason: 'poison', error: 'Error: no', attempts: 1, ageMillis: 0 },
  ]);
  for (const [args, code, text] of [
    [[], 1, `--scope billing or --scope ${road.scope}`],
    [['--key', 'A-18'], 1, 'give --key or --message once'],
    [['--scope', 'another'], 3, 'No matching message'],
  ] as const) {
    expect(await byKey(...booked, ...args)).toEqual({ code, out: '', err: expect.stringContaining(text) });
  }
  expect({ row: await road.row('A-17'), left: await road.left() }).toEqual({ row, left: 2 });
});

test('--key needs --scope where a message could not be read', async () => {
  const { road, byKey } = await parkedOrder();
  await road.send('order-1');
  await road.drain();
  await aws
    .sqs()
    .send(new ReceiveMessageCommand({ QueueUrl: road.deadLetterQueueUrl, VisibilityTimeout: 600 }));
  expect(await byKey(...booked)).toMatchObject({
    code: 1,
    err: expect.stringContaining('could not be read'),
  });
  expect(await byKey(...booked, '--scope', road.scope, '--dry-run')).toMatchObject({ code: 0 });
});

test('a repeated --key --step-again does not answer for the call that it caused', async () => {
  const { road, byKey, effects } = await parkedOrder(shipping({ timeouts: 2 }));
  expect(await byKey('--step-again', 'courier')).toMatchObject({ code: 0 });
  await road.drain();
  const { code, err } = await byKey('--step-again', 'courier');
  await road.drain();
  expect({ code, effects }).toEqual({ code: 1, effects: ['save', 'courier', 'courier'] });
  const [, id = ''] = /--message (\S+)/.exec(err) ?? [];
  expect(await byKey('--step-again', 'courier', '--message', id, '--dry-run')).toMatchObject({
    code: 0,
    out: expect.stringContaining('Step courier would run again.'),
  });
});

test('a repeated --step-again is refused by the first message id too, but not by the new park id', async () => {
  const { road, row, effects } = await parkedOrder(shipping({ timeouts: 2 }));
  const command = ['redrive', road.deadLetters.name, '--step-again', 'courier', '--message'];
  const again = (id = '', ...args: string[]) => runCommand(dlqCommand(), [...command, id, ...args]);
  expect(await again(row.messageId)).toMatchObject({ code: 0 });
  await road.drain();
  expect(await again(row.messageId)).toMatchObject({
    code: 2,
    out: expect.stringMatching(/redriven before.*--message [\da-f-]{36}/),
  });
  await road.drain();
  expect(effects).toEqual(['save', 'courier', 'courier']);
  expect(await again((await road.row('A-17'))?.parkId, '--dry-run')).toMatchObject({ code: 0 });
});

test('claims release asks for the answer, and takes it', async () => {
  const { road, claims, redrive, effects } = await parkedOrder();
  expect((await claims('release')).out).toContain('a step still needs your answer');
  expect((await claims('release', '--step-done', 'courier={"trackingId":"T1"}')).out).toMatch(
    /step courier +│ done/,
  );
  await redrive();
  await road.drain();
  expect(effects).toEqual(['save', 'courier', 'mail T1']);
});

test('claims release undoes a step that is done only with --yes', async () => {
  const { claims } = await parkedOrder();
  const args = ['release', '--step-again', 'save'];
  expect(await claims(...args)).toMatchObject({ code: 1, err: expect.stringContaining('give --yes') });
  expect(await claims(...args, '--yes')).toMatchObject({
    code: 0,
    out: expect.not.stringContaining('step save'),
  });
});

test('a request gets 503 until claims release has the answer', async () => {
  const { work, effects } = shipping();
  const receiver = receiveOnce(
    { scope: 'checkout', caller: () => 'ann', observers: [] },
    async (_, attempt) => {
      await work(attempt);
      return { statusCode: 201 };
    },
  );
  const post = () =>
    receiver(eventOf('function URL', { headers: [['Idempotency-Key', 'A-17']], body: '{}' }) as never);
  expect([await post(), await post()]).toMatchObject([{ statusCode: 503 }, { statusCode: 503 }]);
  const claim = ['--scope', 'checkout', '--caller', 'ann', 'A-17'];
  await runCommand(claimsCommand(), ['release', ...claim, '--step-done', 'courier={"trackingId":"T1"}']);
  expect(await post()).toMatchObject({ statusCode: 201 });
  expect(effects).toEqual(['save', 'courier', 'mail T1']);
});

test('steps are shown everywhere, their results only with the body', async () => {
  const { show, claims } = await parkedOrder();
  const texts = [await show(), await claims('show')];
  const json = await claims('show', '--json');
  for (const { out } of texts)
    expect(out).toMatch(/step save +│ done.*\n.*step courier +│ started, end unknown/);
  expect(JSON.parse(json.out).steps).toMatchObject([
    { name: 'save', status: 'done' },
    { name: 'courier', status: 'unknown' },
  ]);
  for (const { out } of [...texts, json, await show('--json')]) expect(out).not.toContain('Elm Street');
  expect((await show('--body')).out).toContain('Elm Street');
  expect(JSON.parse((await show('--body', '--json')).out).stepResults).toEqual({ save: '"1 Elm Street"' });
});

test('an answer counts only for the run that parked this message, and must be complete', async () => {
  const { road, row } = await parkedOrder();
  const [seen] = await road.look();
  if (seen === undefined) throw new Error('nothing was parked');
  const answer = (changes: Partial<ClaimRow>) => () =>
    checkAnswers(seen.letter, { status: 'found', row: { ...row, ...changes } }, [
      { name: 'courier', status: 'again' },
    ]);
  const steps = JSON.stringify(['courier', 'label'].map((name) => ({ name, status: 'started', at: 1 })));
  expect(answer({ status: 'released', attempts: 0 })).not.toThrow();
  expect(answer({ status: 'released', attempts: 0, claimedAt: Date.now() + 1 })).toThrow('an earlier call');
  expect(answer({ parkId: 'later' })).toThrow('--message later');
  expect(answer({ status: 'leased', leaseEndsAt: 1 })).toThrow('another message');
  expect(answer({ status: 'leased', leaseEndsAt: Date.now() + 60_000 })).toThrow('a worker is handling');
  expect(answer({ expiresAt: 1 })).toThrow('expired');
  expect(answer({ steps })).toThrow('--step-again label');
});

test.each([
  ['a="x=1"', 'a', 'x=1'],
  ['pay:YQ==="Yg=="', 'pay:YQ==', 'Yg=='],
  ['item=7=null', 'item=7', null],
  ['a="9400111899223197428490"', 'a', '9400111899223197428490'],
  ['mail=undefined', 'mail', undefined],
])('--step-done %s', (text, name, result) => {
  expect(answersOf({ stepDone: [text] })).toEqual([{ name, status: 'done', result }]);
});

test('a name in a suggested command is quoted for the shell', () => {
  expect(answerFlags([{ name: "Ann's $HOME", status: 'done', at: 1 }])).toBe(
    `--step-done 'Ann'\\''s $HOME'=JSON`,
  );
});
