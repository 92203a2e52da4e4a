// The page in a real browser, over a real queue, a real table and a consumer: from the alarm to an empty queue.

import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ReceiveMessageCommand } from '@aws-sdk/client-sqs';
import type { Browser, BrowserContext, Page } from 'puppeteer-core';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { openPage, type PageOptions } from '../../cli/dead-letters/page/page.ts';
import { countsOf } from '../../cli/dead-letters/queue.ts';
import type { Attempt } from '../../lib/api/attempt.ts';
import { PoisonMessageError } from '../../lib/core/errors.ts';
import { dynamoClaims } from '../../lib/store/dynamo.ts';
import { type LocalAws, startLocalAws } from '../../testing/aws/local-aws.ts';
import { chromium, startBrowser, whyNot } from '../cli/chaos/report/chromium.ts';
import { openRoad, type Road, type RoadOptions } from '../cli/dead-letters/rig.ts';
import { shipping } from '../cli/dead-letters/shipping.ts';

// A skipped test says why, also where titles are not shown.
if (whyNot !== '') console.log(`skipped in test/e2e/dead-letter-page.test.ts${whyNot}`);

describe.skipIf(chromium === undefined)(`the dead-letter page${whyNot}`, { timeout: 60_000 }, () => {
  let aws: LocalAws;
  let table: string;
  let browser: Browser;
  let downloads: string;
  const ended = new AbortController();
  const closing = new Set<() => Promise<unknown>>();

  beforeAll(async () => {
    aws = await startLocalAws();
    table = await aws.createClaimTable();
    browser = await startBrowser();
    downloads = await mkdtemp(join(tmpdir(), 'sqs-once-downloads-'));
  }, 60_000);
  afterAll(async () => {
    ended.abort();
    for (const close of closing) await close();
    await browser.close();
    await aws.stop();
    await rm(downloads, { recursive: true });
  });

  interface Opened {
    readonly road: Road;
    readonly page: Page;
    readonly context: BrowserContext;
    readonly link: string;
    /** Closes the page; resolves when nothing goes on behind it. */
    close(): Promise<void>;
    /** Whatever the browser complained of. */
    readonly complaints: readonly string[];
  }

  /** A queue whose messages fail until `road.trouble` is cleared, and the page open over its dead letters. */
  async function open(
    ids: readonly string[],
    road: RoadOptions = {},
    options: Partial<PageOptions> = {},
  ): Promise<Opened> {
    const made = await openRoad(aws, table, road);
    for (const id of ids) made.trouble.set(id, new PoisonMessageError(`no such currency in ${id}`));
    for (const id of ids) await made.send(id);
    await made.drain();
    const client = aws.dynamo();
    const server = await openPage({
      ...{ sqs: aws.sqs(), queue: made.deadLetters, scope: undefined, readOnly: false, signal: ended.signal },
      claims: { store: dynamoClaims({ client, tableName: table }), client },
      ...options,
    });
    closing.add(server.close);
    const context = await browser.createBrowserContext({
      downloadBehavior: { policy: 'allow', downloadPath: downloads },
    });
    const page = await context.newPage();
    page.setDefaultTimeout(20_000);
    const complaints: string[] = [];
    page.on('pageerror', (error) => void complaints.push(String(error)));
    page.on('console', (message) => void complaints.push(message.text()));
    await page.goto(server.link);
    const close = async () => {
      await page.close();
      closing.delete(server.close);
      await server.close();
    };
    return { road: made, page, context, link: server.link, complaints, close };
  }

  const press = (page: Page, name: string) =>
    page.locator(`::-p-aria([name="${name}"][role="button"])`).click();
  const shows = (page: Page, text: string) => page.locator(`::-p-text(${text})`).wait();

  test('leads from the alarm to an empty queue', async () => {
    const { road, page, complaints } = await open(['order-1', 'order-2', 'order-3']);
    await shows(page, '3 messages in 1 group.');
    await shows(page, 'Your code gave up on it');
    road.trouble.clear();
    const stop = road.consume();
    await press(page, 'Redrive all 3…');
    await shows(page, '3 messages go back to');
    await press(page, 'Redrive');
    await shows(page, '3 messages have done their work.');
    await shows(page, 'No dead letters. There is nothing to do.');
    await stop();
    expect(road.completed.toSorted()).toEqual(['order-1', 'order-2', 'order-3']);
    expect(await road.left()).toBe(0);
    expect(complaints).toEqual([]);
  });

  test('shows the steps of a message, and asks about the one whose end is unknown', async () => {
    const { work, effects } = shipping();
    const { road, page } = await open([], { work });
    await road.send('order-1');
    await road.drain();
    await shows(page, 'Account 000000000000');
    await shows(page, 'Each bar is 1 minute.');
    await page.locator('summary').click();
    await page.locator('.line').click();
    await shows(page, 'Step save: done');
    await shows(page, 'Step courier: started, end unknown');
    expect(await page.content()).not.toContain('Elm Street');
    await press(page, 'Show the body (16 bytes)');
    await shows(page, 'Elm Street');
    await press(page, 'Correct the body…');
    await shows(page, 'The message keeps its finished steps: save.');
    await press(page, 'Close');
    await press(page, 'Redrive…');
    await page.locator('button[type=submit]:disabled').wait();
    await page.locator('input[value=done]').click();
    await page.locator('fieldset textarea').fill('{"trackingId":"T1"');
    await press(page, 'Redrive');
    await shows(page, 'the result of step courier is not JSON');
    await page.locator('fieldset textarea').fill('{"trackingId":"T1"}');
    await press(page, 'Redrive');
    await shows(page, '1 sent back.');
    await road.drain();
    expect(effects).toEqual(['save', 'courier', 'mail T1']);
  });

  describe('with several messages that wait for one step', () => {
    const field = (page: Page, label: string) => page.locator(`[aria-label="${label}"]`);

    async function openTable(count: number, options: RoadOptions) {
      const road = await openRoad(aws, table, options);
      for (let place = 1; place <= count; place += 1)
        await road.send(`order-${place}`, { group: `g${place}` });
      await road.drain();
      const opened = await open([], {}, { queue: road.deadLetters });
      await opened.page.locator('.key').wait();
      const keys = await opened.page.$$eval('.key', (buttons) => buttons.map((button) => button.textContent));
      return { ...opened, road, keys };
    }

    test('redrives each with its own answer, and leaves the unanswered', async () => {
      const { work, effects } = shipping({ timeouts: 3 });
      const { road, page, keys } = await openTable(3, { work });
      await shows(page, 'Step courier may or may not be done');
      await press(page, 'Redrive the answered…');
      await shows(page, 'First mark a message');
      await field(page, `${keys[0]}: result as JSON`).fill('T1');
      await field(page, `${keys[1]}: not done`).click();
      await press(page, 'Redrive 2 of 3…');
      await shows(page, `${keys[0]}: the result of step courier is not JSON`);
      await press(page, 'Close');
      await field(page, `${keys[0]}: result as JSON`).fill('{"trackingId":"T1"}');
      await press(page, 'Redrive 2 of 3…');
      await shows(page, '1 step marked as not done will run again.');
      await press(page, 'Redrive');
      await shows(page, '2 sent back.');
      await road.drain();
      expect(effects.slice(6).toSorted()).toEqual(['courier', 'mail T1', 'mail T4']);
      expect(await road.row(String(keys[2]))).toMatchObject({ status: 'parked' });
      expect(await road.left()).toBe(1);
    });

    test('marks the rest at once, warns of FIFO order, and keeps no answer for the next parking', async () => {
      const { work, effects } = shipping({ timeouts: 5 });
      const { road, page, keys } = await openTable(3, { work, fifo: true });
      await field(page, `${keys[0]}: result as JSON`).fill('{"trackingId":"T1"}');
      await field(page, 'Not done: all without an answer').click();
      await press(page, 'Redrive 3 of 3…');
      await shows(page, 'comes after the newer messages of its group');
      const stop = road.consume();
      await press(page, 'Redrive');
      await shows(page, '2 messages failed again and came back.');
      await stop();
      await shows(page, 'Redrive the answered…');
      expect(effects.slice(6).toSorted()).toEqual(['courier', 'courier', 'mail T1']);
    });

    test('redrives steps that can be reconciled without an answer', async () => {
      const book = vi.fn(() => Promise.reject<void>(new Error('cut off')));
      const reconcile = () => ({ done: true, result: undefined }) as const;
      const work = (attempt: Attempt) => attempt.step('courier', book, { atMostOnce: true, reconcile });
      const { road, page } = await openTable(2, { work, maxReceiveCount: 1 });
      await press(page, 'Redrive 2 of 2…');
      await shows(page, 'For 2 steps without an answer');
      await press(page, 'Redrive');
      await shows(page, '2 sent back.');
      await road.drain();
      expect(road.completed).toHaveLength(2);
      expect(book).toHaveBeenCalledTimes(2);
    });

    test('exports them, fits a narrow window, and names no flag', async () => {
      const { road, page, keys, complaints } = await openTable(2, shipping({ timeouts: 2 }));
      await page.setViewport({ width: 360, height: 740 });
      await press(page, 'Export');
      await shows(page, 'Exported 2 messages, with bodies.');
      const text = await vi.waitFor(
        () => readFile(join(downloads, `${road.deadLetters.name}.jsonl`), 'utf8'),
        20_000,
      );
      const lines = text
        .trimEnd()
        .split('\n')
        .map((line) => JSON.parse(line));
      expect(new Set(lines.map(({ key }) => key))).toEqual(new Set(keys));
      expect(lines[0]).toMatchObject({ unknownSteps: ['courier'], body: expect.stringContaining('order-') });
      expect(await road.left()).toBe(2);
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(360);
      await page.locator('.key').click();
      await shows(page, 'What happened');
      expect(await page.evaluate('document.body.innerText')).not.toMatch(/--[a-z]/);
      expect(complaints).toEqual([]);
    });
  });

  test('names the message that it asks about, keeps the digits of its body, and wraps a long step name', async () => {
    const timeOut = () => Promise.reject(new DOMException('no answer', 'TimeoutError'));
    const { road, page } = await open([], {
      key: 'A-17',
      work: (attempt) => attempt.step('print_label_'.repeat(5), timeOut, { abandoned: 'park' }),
    });
    await road.send('order-1', { body: '{"id":9007199254740993123,"price":1.10}' });
    await road.drain();
    await page.setViewport({ width: 360, height: 740 });
    await press(page, 'Redrive…');
    await shows(page, `Key A-17 in ${road.scope}`);
    await press(page, 'Close');
    await page.locator('summary').click();
    await page.locator('.line').click();
    await press(page, 'Show the body (39 bytes)');
    await page.locator('pre').wait();
    expect(await page.$eval('pre', (body) => body.textContent)).toBe(
      '{\n  "id": 9007199254740993123,\n  "price": 1.10\n}',
    );
    const width = (name: string) => page.evaluate(`document.querySelector('dialog').${name}`);
    expect(await width('scrollWidth')).toBe(await width('clientWidth'));
  });

  test('without a claim table, says that a message with an unknown step will come back', async () => {
    const { road, page } = await open([], { work: shipping().work }, { claims: undefined });
    await road.send('order-1');
    await road.drain();
    await press(page, 'Redrive…');
    await shows(page, '1 message will come back until you answer for a step.');
  });

  test('does not call a queue empty whose messages another command hides', async () => {
    const road = await openRoad(aws, table);
    await road.deadLetter('order-1');
    await aws
      .sqs()
      .send(new ReceiveMessageCommand({ QueueUrl: road.deadLetterQueueUrl, VisibilityTimeout: 600 }));
    const { page } = await open([], {}, { queue: road.deadLetters });
    await shows(page, 'No message could be read.');
    expect(await page.content()).not.toContain('nothing to do');
  });

  test('takes the answer for a step that holds a FIFO group', async () => {
    const { work, effects } = shipping();
    const { road, page } = await open([], { work, fifo: true, fifoPoison: 'hold' });
    await road.send('order-1');
    const { records } = await road.deliver();
    await press(page, 'Look for them…');
    await press(page, 'Read the table');
    await press(page, 'Answer…');
    await page.locator('input[value=again]').click();
    await press(page, 'Release the claim');
    await shows(page, 'Released.');
    await road.reveal(records);
    await road.drain();
    expect(effects).toEqual(['save', 'courier', 'courier', 'mail T2']);
  });

  test('says what came back when the cause was not fixed', async () => {
    const { road, page } = await open(['order-1', 'order-2']);
    road.trouble.delete('order-1');
    const stop = road.consume();
    await press(page, 'Redrive all 2…');
    await press(page, 'Redrive');
    await shows(page, '1 message failed again and came back.');
    await shows(page, '1 message has done its work.');
    await stop();
    expect(road.completed).toEqual(['order-1']);
    expect(await road.left()).toBe(1);
  });

  test('shows the body of a message only when it is asked for, and its way without', async () => {
    const { page } = await open(['order-1']);
    const said: string[] = [];
    page.on('response', async (response) => {
      if (response.request().method() === 'POST') said.push(`${response.url()} ${await response.text()}`);
    });
    await page.locator('summary').click();
    await page.locator('.line').click();
    await shows(page, 'Moved here by the consumer after 1 delivery');
    await shows(page, 'The only attempt');
    expect(await page.content()).not.toContain('{"id":"order-1"}');
    expect(said.join()).not.toContain('{\\"id');
    await press(page, 'Show the body (16 bytes)');
    await page.locator('pre').wait();
    expect(await page.$eval('pre', (body) => body.textContent)).toBe('{\n  "id": "order-1"\n}');
    expect(said.map((text) => text.split(' ')[0]).join()).not.toContain('order');
  });

  test('a page closed in the middle of a redrive: the rest stays, visible to all, and nothing runs twice', async () => {
    const { road, page, close } = await open([]);
    // At one a second, the redrive cannot finish before the test times out.
    const ids = Array.from({ length: 70 }, (_, place) => `order-${place}`);
    for (const id of ids) await road.deadLetter(id);
    await shows(page, '70 messages in 1 group.');
    await press(page, 'Redrive all 70…');
    await page.locator('input[type="number"]').fill('1');
    await press(page, 'Redrive');
    await page.waitForFunction('document.querySelector(".work progress")?.value >= 1');
    await close();
    const { visible, inFlight } = await countsOf(aws.sqs(), road.deadLetterQueueUrl);
    expect(inFlight).toBe(0);
    expect(visible).toBeGreaterThan(0);
    expect(visible).toBeLessThan(70);
    await road.drain();
    expect(road.completed).toHaveLength(70 - visible);
    await road.redrive();
    await road.drain();
    expect(road.completed.toSorted()).toEqual(ids.toSorted());
  });

  test('a page closed while it reads gives everything back', async () => {
    const { road, page, close } = await open([]);
    await shows(page, 'No dead letters.');
    for (let place = 0; place < 40; place += 1) await road.deadLetter(`order-${place}`);
    await press(page, 'Refresh');
    await close();
    expect(await countsOf(aws.sqs(), road.deadLetterQueueUrl)).toEqual({ visible: 40, inFlight: 0 });
  });

  test('shows what it does to whoever started it, however far down the page', async () => {
    const { road, page } = await open(['order-1']);
    for (let place = 0; place < 40; place += 1) await road.deadLetter(`order-${place}`);
    await press(page, 'Refresh');
    await shows(page, '41 messages in 2 groups.');
    await page.setViewport({ width: 360, height: 500 });
    await press(page, 'Redrive…');
    await press(page, 'Redrive');
    await page.waitForFunction(`(() => {
      const { top, bottom } = document.querySelector('.work')?.getBoundingClientRect() ?? {};
      return top >= 0 && bottom <= innerHeight;
    })()`);
  });

  test('a corrected body runs under the claim of the message', async () => {
    const { road, page } = await open(['order-x'], { key: 'A-17' });
    const before = await road.row('A-17');
    const stop = road.consume();
    await page.locator('summary').click();
    await page.locator('.line').click();
    await press(page, 'Correct the body…');
    await page.locator('textarea').fill('{"id":"order-1"}');
    await press(page, 'Send the corrected message');
    await shows(page, '1 message has done its work.');
    await stop();
    expect(road.completed).toEqual(['order-1']);
    const after = await road.row('A-17');
    expect(after).toMatchObject({ status: 'completed', fence: (before?.fence ?? 0) + 1 });
    expect(after?.fingerprint).not.toBe(before?.fingerprint);
  });

  test('finds a FIFO group that is held, and lets it continue', async () => {
    const { road, page } = await open([], { fifo: true, fifoPoison: 'hold', key: 'held-2' });
    road.trouble.set('order-1', new PoisonMessageError('no such currency'));
    await road.send('order-1');
    await road.deliver();
    await press(page, 'Look for them…');
    await press(page, 'Read the table');
    await shows(page, 'held-2');
    await press(page, 'Continue without it…');
    await shows(page, 'its FIFO group continues');
    await press(page, 'Release the claim');
    await shows(page, 'The next delivery is parked and does not run.');
    expect(await road.row('held-2')).toMatchObject({ status: 'released', reason: 'let-go' });
  });

  test('what was selected stays selected when more messages come', async () => {
    const { road, page } = await open([]);
    for (const id of ['order-1', 'order-2']) await road.deadLetter(id);
    await press(page, 'Refresh');
    await page.locator('summary').click();
    await page.locator('.lines input').click();
    await shows(page, 'Redrive 1 selected…');
    await road.deadLetter('order-3');
    await page.waitForFunction('document.querySelectorAll(".lines input").length === 3');
    await press(page, 'Redrive 1 selected…');
    await shows(page, '1 message goes back to');
  });

  test('deletes only once the name of the queue is typed', async () => {
    const { road, page } = await open(['order-1', 'order-2']);
    await press(page, 'Delete all 2…');
    const isDisabled = () =>
      page.$eval('dialog [type="submit"]', (button) => (button as { disabled?: boolean }).disabled);
    await page.waitForFunction('document.activeElement.type === "text"');
    await page.keyboard.type('yes');
    expect(await isDisabled()).toBe(true);
    await page.locator('input[type="text"]').fill(road.deadLetters.name);
    await press(page, 'Delete 2 messages');
    await shows(page, 'No dead letters.');
    expect(await road.left()).toBe(0);
  });

  test('read-only has no actions, and refuses them', async () => {
    const { page } = await open(['order-1'], {}, { readOnly: true });
    await shows(page, 'read-only');
    await page.locator('summary').click();
    await page.locator('.line').click();
    await shows(page, 'What happened');
    const names = await page.$$eval('button', (buttons) => buttons.map((button) => button.textContent));
    expect(names.filter((name) => /redrive|delete|correct|try/i.test(name ?? ''))).toEqual([]);
    const answer = await page.evaluate(`fetch('/preview', {
      method: 'POST', headers: { 'content-type': 'application/json' }, body: '{"action":"drop"}',
    }).then(async (response) => [response.status, await response.text()])`);
    expect(answer).toEqual([409, expect.stringContaining('read-only')]);
  });

  test('works by keyboard: a dialog takes the focus, Escape gives it back', async () => {
    const { page } = await open(['order-1']);
    const focused = () => page.evaluate('document.activeElement.textContent');
    await page.locator('.group button').wait();
    await page.focus('.group button');
    const opener = await focused();
    await page.keyboard.press('Enter');
    await shows(page, 'goes back to');
    expect(await page.evaluate('document.querySelector("dialog").contains(document.activeElement)')).toBe(
      true,
    );
    await page.keyboard.press('Escape');
    await page.waitForFunction('document.querySelector("dialog") === null');
    expect(await focused()).toBe(opener);
  });

  test('long errors stay inside their group', async () => {
    const { page } = await open([`order-${'1 '.repeat(150)}`]);
    await page.setViewport({ width: 1_100, height: 800 });
    await page.locator('summary').click();
    await page.locator('.line').wait();
    const right = (selector: string) =>
      page.$eval(
        selector,
        (element) =>
          (element as { getBoundingClientRect?(): { right: number } }).getBoundingClientRect?.().right ?? 0,
      );
    expect(await right('.line')).toBeLessThan(await right('.group'));
  });

  test('fits a phone, and is dark in dark mode', async () => {
    const { page } = await open(['order-1']);
    await page.setViewport({ width: 360, height: 740 });
    await page.emulateMediaFeatures([{ name: 'prefers-color-scheme', value: 'dark' }]);
    await shows(page, '1 message in 1 group.');
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(360);
    const lightness = 'getComputedStyle(document.body).backgroundColor.match(/\\d+/g).map(Number)[0]';
    expect(await page.evaluate(lightness)).toBeLessThan(60);
  });

  test('another page in the same browser cannot use it, and without the token there is nothing to see', async () => {
    const { page, context, link } = await open(['order-1']);
    const { origin } = new URL(link);
    await shows(page, '1 message in 1 group.');
    const stranger = createServer(
      (_, response) => void response.end('<!doctype html><p>free vouchers</p>'),
    ).listen(0, '127.0.0.1');
    closing.add(async () => stranger.close());
    await vi.waitFor(() => expect(stranger.address()).not.toBeNull());
    const other = await context.newPage();
    const statuses: number[] = [];
    other.on('response', (response) => {
      if (response.url().startsWith(origin)) statuses.push(response.status());
    });
    await other.goto(`http://127.0.0.1:${(stranger.address() as AddressInfo).port}`);
    const tried = await other.evaluate(`Promise.all([
      fetch('${origin}/look', { method: 'POST', credentials: 'include', mode: 'no-cors', body: '{}' }),
      fetch('${origin}/look', { method: 'POST', credentials: 'include', headers: { 'content-type': 'application/json' }, body: '{}' }),
      fetch('${origin}/page.js', { credentials: 'include' }),
      fetch('${origin}/events', { credentials: 'include', mode: 'no-cors' }),
    ].map((one) => one.then(() => 'answered', () => 'blocked')))`);
    expect(tried).toEqual(expect.arrayContaining(['blocked']));
    expect(statuses.filter((status) => status < 400)).toEqual([]);
    const nobody = await (await browser.createBrowserContext()).newPage();
    const response = await nobody.goto(origin);
    expect([response?.status(), await response?.text()]).toEqual([
      403,
      expect.stringContaining('Open the link'),
    ]);
  });
});
