import { stripVTControlCharacters } from 'node:util';
import { describe, expect, test } from 'vitest';
import type { OutcomeStep } from '../../../cli/chaos/worker-messages.ts';
import { localLines, verdictOf } from '../../../cli/local/lines.ts';
import { toRecord } from '../../../cli/runner/record.ts';
import type { Delivery, RunnerEvent } from '../../../testing/aws/events.ts';

const at = new Date(2026, 10, 30, 12, 0, 1, 42);
const invocation = { worker: 1, requestId: 'r', durationMillis: 34.6 };

function delivery(messageId: string, receives: number): Delivery {
  const Attributes = { ApproximateReceiveCount: String(receives) };
  const message = { MessageId: messageId, ReceiptHandle: 'secret-receipt', Body: 'secret body', Attributes };
  return { record: toRecord(message, 'arn:aws:sqs:us-east-1:000000000000:tea'), duplicated: false };
}

/** The lines of the last of these events. */
function lines(...events: readonly RunnerEvent[]): string[] {
  const linesOf = localLines(3);
  return (events.map((event) => linesOf(event, at)).at(-1) ?? []).map(stripVTControlCharacters);
}

function told(messageId: string, step: Pick<OutcomeStep, 'event'> & Partial<OutcomeStep>): RunnerEvent {
  return { type: 'step', worker: 1, step: { type: 'sqs-once', at: 0, messageId, ...step } };
}

describe('what the terminal shows', () => {
  test('is one line for each message: time, message, delivery, outcome', () => {
    const acknowledged = [delivery('11111111-aaaa', 1), delivery('22222222-bbbb', 2)];
    const returned = [delivery('33333333-cccc', 1)];
    expect(lines({ type: 'answered', ...invocation, acknowledged, returned })).toEqual([
      '12:00:01.042  11111111  delivery 1  acknowledged  35 ms, worker 1',
      '12:00:01.042  22222222  delivery 2  acknowledged  35 ms, worker 1',
      '12:00:01.042  33333333  delivery 1  returned      35 ms, worker 1',
    ]);
  });

  test('names each step once, with what became of it', () => {
    const deliveries = [delivery('m1', 2)];
    const step = (name: string, event: 'skipped' | 'started' | 'done') =>
      told('m1', { name, event: `step-${event}` });
    const [line] = lines(
      { type: 'delivered', ...invocation, deliveries },
      step('courier', 'skipped'),
      step('mail', 'started'),
      step('mail', 'done'),
      told('m1', { event: 'completed' }),
      { type: 'answered', ...invocation, acknowledged: deliveries, returned: [] },
    );
    expect(line).toContain('  courier skipped → mail done → completed  ');
  });

  test('says why a whole batch failed, with one stack', () => {
    const returned = [delivery('11111111-aaaa', 1), delivery('22222222-bbbb', 1)];
    const error = { name: 'TypeError', message: 'no tea', stack: 'TypeError: no tea\n    at pour' };
    expect(lines({ type: 'failed', ...invocation, reason: 'threw', error, returned })).toEqual([
      '12:00:01.042  11111111  delivery 1  returned      the handler threw: TypeError: no tea',
      '12:00:01.042  22222222  delivery 1  returned      the handler threw: TypeError: no tea',
      '    at pour',
    ]);
  });

  test('says when a message goes to the dead-letter queue next', () => {
    const returned = [delivery('11111111-aaaa', 3)];
    expect(lines({ type: 'failed', ...invocation, reason: 'timed-out', returned })).toEqual([
      '12:00:01.042  11111111  delivery 3  returned, then to the dead-letter queue  timed out, worker killed',
    ]);
  });

  test('does not call a step failed whose work may be done', () => {
    const failed = { type: 'sqs-once', at: 0, event: 'step-failed' } as const;
    const steps = [
      { ...failed, name: 'mail' },
      { ...failed, name: 'courier', reason: 'step-unknown' },
    ];
    expect(verdictOf(steps)).toBe('mail failed → courier unknown');
    const found = { ...failed, event: 'step-done', name: 'courier', reason: 'reconciled' } as const;
    expect(verdictOf([found])).toBe('courier reconciled');
  });

  test('includes what the workers print', () => {
    expect(lines({ type: 'output', worker: 0, stream: 'stdout', line: 'hot' })).toEqual([
      '12:00:01.042  worker 0 │ hot',
    ]);
  });

  test.each([
    ['    at process.processTicksAndRejections (node:internal/process/task_queues:105:5)', 0],
    ['    at async runOnce (file:///shop/node_modules/sqs-once/dist/lib/sql/once.js:31:19)', 0],
    ['    at ship (file:///shop/ship.ts:12:9)', 1],
    ['    at /shop/node_modules/pg/lib/client.js:545:17', 1],
  ])('leaves out only internal stack frames: %s', (line, count) => {
    expect(lines({ type: 'output', worker: 0, stream: 'stderr', line })).toHaveLength(count);
  });

  test('shows the outcomes of a handler with claims, in order', () => {
    const one = delivery('11111111-aaaa', 2);
    const line = (...steps: RunnerEvent[]) =>
      lines({ type: 'delivered', ...invocation, deliveries: [one] }, ...steps, {
        type: 'answered',
        ...invocation,
        acknowledged: [one],
        returned: [],
      })[0]?.slice('12:00:01.042  11111111  delivery 2  acknowledged  '.length, -'  35 ms, worker 1'.length);
    const { messageId } = one.record;
    const claimed = told(messageId, { event: 'claimed', attempt: 1 });
    expect(line(claimed)).toBe('claimed, attempt 1');
    expect(line(claimed, told(messageId, { event: 'completed', attempt: 1 }))).toBe('completed, attempt 1');
    expect(line(told(messageId, { event: 'duplicate', reason: 'parked' }))).toBe('duplicate: parked');
    expect(
      line(
        told(messageId, { event: 'taken-over', attempt: 3 }),
        told(messageId, { event: 'failed', attempt: 3, error: 'TypeError: no tea\n  at the counter' }),
        told(messageId, { event: 'parked', attempt: 3, reason: 'attempts-exhausted' }),
      ),
    ).toBe('taken-over → failed (TypeError: no tea) → parked: attempts-exhausted, attempt 3');
    const sent = told(messageId, { event: 'follow-up-sent' });
    expect(line(claimed, sent, sent, told(messageId, { event: 'completed', attempt: 1 }))).toBe(
      'completed, attempt 1, 2 follow-ups sent',
    );
  });

  test('shows the outcomes so far when the worker is killed', () => {
    const returned = [delivery('11111111-aaaa', 1)];
    expect(
      lines(
        { type: 'delivered', ...invocation, deliveries: returned },
        told('11111111-aaaa', { event: 'claimed', attempt: 1 }),
        { type: 'failed', ...invocation, reason: 'died', returned },
      ),
    ).toEqual([
      '12:00:01.042  11111111  delivery 1  returned      claimed, attempt 1  the worker exited while running',
    ]);
  });

  test('shows an outcome later when the handler continues after its response', () => {
    expect(
      lines(
        { type: 'delivered', ...invocation, deliveries: [delivery('22222222-bbbb', 1)] },
        told('11111111-aaaa', { event: 'fenced-out', attempt: 1 }),
      ),
    ).toEqual(['12:00:01.042  11111111  later       fenced-out, attempt 1']);
  });

  test('never quotes a body that could not be parsed', () => {
    const one = delivery('11111111-aaaa', 1);
    expect(
      lines(
        { type: 'delivered', ...invocation, deliveries: [one] },
        told('11111111-aaaa', { event: 'parked', reason: 'unparseable', error: 'SyntaxError: secret body' }),
        { type: 'answered', ...invocation, acknowledged: [one], returned: [] },
      ),
    ).toEqual(['12:00:01.042  11111111  delivery 1  acknowledged  parked: unparseable  35 ms, worker 1']);
  });

  test.each([
    [
      'unparseable',
      'UnparseableError: the body does not match the schema at /amountCents',
      '(at /amountCents)',
    ],
    [
      'unparseable',
      'UnparseableError: the body does not match the schema at /a/0, at /m/* and 2 more places',
      '(at /a/0, at /m/* and 2 more places)',
    ],
    [
      'unparseable',
      'UnparseableError: the body is not JSON: position 4',
      '(the body is not JSON: position 4)',
    ],
    ['unparseable', 'UnparseableError: parse threw RangeError', '(parse threw RangeError)'],
    ['no-key', 'NoKeyError: the key function threw TypeError', '(the key function threw TypeError)'],
    [
      'no-key',
      'NoKeyError: key is undefined; give a string that is not blank, or a safe integer',
      '(key is undefined)',
    ],
    ['no-key', 'NoKeyError: there is none in "secret body"', ''],
    ['unparseable', 'UnparseableError: the body does not match the schema: "secret body" is no number', ''],
  ])('says where a body could not be read, in our own words only: %s, %s', (reason, error, place) => {
    const one = delivery('11111111-aaaa', 1);
    const verdict = `parked: ${reason} ${place}`.trim();
    expect(
      lines(
        { type: 'delivered', ...invocation, deliveries: [one] },
        told('11111111-aaaa', { event: 'parked', reason, error }),
        { type: 'answered', ...invocation, acknowledged: [one], returned: [] },
      ),
    ).toEqual([`12:00:01.042  11111111  delivery 1  acknowledged  ${verdict}  35 ms, worker 1`]);
  });

  test('never shows a body or a receipt', () => {
    const returned = [delivery('11111111-aaaa', 1)];
    const shown = [
      ...lines({ type: 'delivered', ...invocation, deliveries: returned }),
      ...lines({ type: 'failed', ...invocation, reason: 'died', returned }),
    ].join('\n');
    expect(shown).toContain('11111111');
    expect(shown).not.toContain('secret');
  });
});
