// node scripts/docs/dead-letter-page.ts: takes the pictures of docs/dead-letter-page.md into docs/images.
import { mkdirSync, writeFileSync } from 'node:fs';
import type { Page } from 'puppeteer-core';
import { openPage } from '../../cli/dead-letters/page/page.ts';
import { findDeadLetters } from '../../cli/dead-letters/queue.ts';
import { dynamoClaims } from '../../lib/store/dynamo.ts';
import { chromium, startBrowser, whyNot } from '../../test/cli/chaos/report/chromium.ts';
import { startLocalAws } from '../../testing/aws/local-aws.ts';
import { badNight } from './page-world.ts';
import { root } from './pages.ts';

if (chromium === undefined) throw new Error(`pictures need a browser${whyNot}`);

const folder = `${root}docs/images`;
mkdirSync(folder, { recursive: true });

const aws = await startLocalAws();
const ended = new AbortController();
const browser = await startBrowser();
try {
  const { pair, tableName, sqs } = await badNight(aws);
  const client = aws.dynamo();
  const server = await openPage({
    ...{ sqs, queue: await findDeadLetters(sqs, pair.queueUrl), scope: undefined, readOnly: false },
    claims: { store: dynamoClaims({ client, tableName }), client },
    signal: ended.signal,
  });
  for (const scheme of ['light', 'dark'] as const) {
    const page = await browser.newPage();
    page.on('console', (message) => console.log(message.text()));
    page.on('pageerror', (error) => console.log(error));
    await page.emulateMediaFeatures([{ name: 'prefers-color-scheme', value: scheme }]);
    await page.setViewport({ width: 1_100, height: 1_090, deviceScaleFactor: 1.5 });
    await page.goto(server.link);
    await page.waitForSelector('.summary button:enabled');
    await page.locator('[aria-label="A-1760: result as JSON"]').fill('{"trackingId":"T-4711"}');
    for (const key of ['A-1761', 'A-1762']) await page.locator(`[aria-label="${key}: not done"]`).click();
    await take(page, scheme);
    await page.setViewport({ width: 390, height: 844, deviceScaleFactor: 1.5 });
    await page.evaluate("document.querySelector('.group:has(table)').scrollIntoView({ block: 'center' })");
    await take(page, `phone-${scheme}`);
    await page.setViewport({ width: 1_100, height: 820, deviceScaleFactor: 1.5 });
    await page.locator('.group summary').click();
    await page.locator('.line').click();
    await page.locator('.timeline').wait();
    await take(page, `message-${scheme}`);
    await page.close();
  }
  ended.abort();
  await server.close();
} finally {
  await browser.close();
  await aws.stop();
}

async function take(page: Page, name: string): Promise<void> {
  writeFileSync(
    `${folder}/dead-letter-page-${name}.webp`,
    await page.screenshot({ type: 'webp', quality: 80 }),
  );
}
