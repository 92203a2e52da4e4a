import { describe, expect, test } from 'vitest';
import { bundles, expectOnce } from './bundles.ts';
import { calling, smtpProvider } from './provider.ts';

describe.each(bundles)('nodemailer, %s', (_, bundle) => {
  const call = (fault: string, work?: () => void) =>
    calling(smtpProvider(fault, work), fault, bundle.sendMail);

  describe.each([
    ['none', 'done', false],
    ['refused', 'done', true],
    ['421 greeting', 'done', true],
    ['421 EHLO', 'done', true],
    ['451 MAIL', 'done', true],
    ['450 RCPT', 'done', true],
    ['451 .', 'done', true],
    ['503 MAIL', 'done', false],
    ['550 RCPT', 'done', false],
    ['554 .', 'done', false],
    ['reset', 'step-unknown', true],
    ['closed', 'step-unknown', true],
    ['timeout', 'step-unknown', true],
    ['cut reply', 'step-unknown', true],
  ] as const)('%s', (fault, end, isOutage) => {
    test('neither repeats nor loses the work', () => expectOnce(bundle, call, fault, end));

    test(`is ${isOutage ? 'an' : 'no'} outage`, async () => {
      expect(await bundle.isOutage(() => call(fault))).toBe(isOutage);
    });
  });
});
