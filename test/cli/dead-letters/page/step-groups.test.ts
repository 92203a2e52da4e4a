// Messages that wait for one step are one group, and the page names no flag for it.
import { expect, test } from 'vitest';
import { readDeadLetter } from '../../../../cli/dead-letters/dead-letter.ts';
import { cardOf, groupsOf, withClaim } from '../../../../cli/dead-letters/page/survey.ts';
import { withoutFlags, withoutStepFlags } from '../../../../cli/dead-letters/page/without-flags.ts';
import { type StepRecord, stepUnknownError } from '../../../../lib/core/steps.ts';
import { errorSummary } from '../../../../lib/foreign-errors/error-summary.ts';
import { row } from '../../../support/claims.ts';

function card(names: readonly string[], cause?: Error) {
  const once = {
    v: 1,
    parkId: 'p',
    reason: 'step-unknown',
    error: errorSummary(stepUnknownError(names, cause)),
  } as const;
  return cardOf({ ...readDeadLetter({}, 0), once }, { status: 'unknown' });
}

function claimed(step: Partial<StepRecord>) {
  const steps = JSON.stringify([{ name: 'courier', status: 'started', at: 0, ...step }]);
  return withClaim(card([]), { status: 'found', row: row({ status: 'parked', steps }) }, 0);
}

const titlesOf = (...cards: ReturnType<typeof card>[]) =>
  groupsOf(cards).map(({ count, title }) => [count, title]);

test('one step is one group, whatever the cause and whether its claim was read', () => {
  expect(
    titlesOf(card(['courier']), card(['courier'], new TypeError()), claimed({}), card(['a "b"'])),
  ).toEqual([
    [3, 'Step courier may or may not be done'],
    [1, 'Step a "b" may or may not be done'],
  ]);
});

test('steps that are named after items are one group, and so are the same steps in any order', () => {
  expect(titlesOf(card(['pay-17']), card(['pay-f3a']), card(['s3', 'fax']), card(['fax', 's3']))).toEqual([
    [2, 'Step pay-* may or may not be done'],
    [2, 'Steps fax and s3 may or may not be done'],
  ]);
});

test('a missing result and a step that can be reconciled get their own advice', () => {
  expect(
    groupsOf([claimed({ status: 'done', notKept: 'too large' }), claimed({ canReconcile: true })]),
  ).toMatchObject([
    { title: 'Step courier: done, but the result is missing', waiting: 1 },
    { text: expect.stringContaining('No answer is needed'), waiting: 1 },
  ]);
});

test("our advice on flags is left out, and a user's error is kept", () => {
  expect(card(['courier']).letter.once?.error?.message).toMatch(/whether the work was done$/);
  expect(withoutStepFlags('failed; git clone --depth 1')).toBe('failed; git clone --depth 1');
  expect(withoutFlags('its queue was not found; give --to')).toBe('its queue was not found');
  expect(withoutFlags('Released. Redrive it with --message 1')).toBe('Released.');
});
