import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, test } from 'vitest';
import { errorSummary } from '../../lib/foreign-errors/error-summary.ts';
import { toError } from '../../lib/foreign-errors/thrown.ts';
import { parkedIn, storyOf } from '../support/parking/dead-letters.ts';
import { keyed, receiver } from '../support/receiver-rig.ts';
import { record } from '../support/records.ts';
import { world } from '../support/rig.ts';

const coded = (code: unknown, message = 'secret') => Object.assign(new Error(message), { code });
const failed = (cause: unknown) => new TypeError('failed', { cause });
class GatewayError extends Error {}

test.each([
  ['failed (caused by Error ECONNREFUSED)', failed(coded('ECONNREFUSED'))],
  [
    'failed (caused by AggregateError, Error EPIPE)',
    failed(new AggregateError([coded('EPIPE'), coded('EPIPE')])),
  ],
  ['failed (caused by GatewayError, Error 14)', failed(new GatewayError('secret', { cause: coded(14) }))],
  ['failed (caused by TimeoutError)', failed(new DOMException('secret', 'TimeoutError'))],
  ['failed (caused by Error ENOTFOUND)', failed({ code: 'ENOTFOUND' })],
  ['duplicate key (code 23505)', coded('23505', 'duplicate key')],
  ['read ECONNRESET', coded('ECONNRESET', 'read ECONNRESET')],
  ['failed', failed(coded('a whole sentence'))],
  ['failed (status 503)', failed(new Response(null, { status: 503 }))],
  ['answered 503', Object.assign(new Error('answered 503'), { status: 503 })],
  ['order 15030 (status 503)', Object.assign(new Error('order 15030'), { status: 503 })],
  ['Busy (status 429)', Object.assign(coded(429, 'Busy'), { response: {} })],
  ['failed', failed({ name: 'Alice' })],
])('class and code are kept, and no text of a cause: %s', (message, error) => {
  expect(errorSummary(error).message).toBe(message);
});

const queueUrl = 'https://sqs.eu-west-1.amazonaws.com/111122223333/orders.fifo';

test.each([
  ['POST https://user:secret@a.example:8443/secret?k=secret#secret', 'POST https://a.example:8443'],
  [
    'in "HTTP://a.example?secret", (http://[::1]:81/it\'s(secret)x).',
    'in "HTTP://a.example", (http://[::1]:81).',
  ],
  ['postgres://user:secret@db.example/shop failed', 'postgres://db.example failed'],
  ['https://user:sec/ret@a.example', 'https://…'],
  ['https://a.example/111122223333/secret', 'https://a.example'],
  [`(queue ${queueUrl})`, `(queue ${queueUrl})`],
  ['file:///var/task/@scope/a.js', 'file:///var/task/@scope/a.js'],
])('only the origin of a URL is kept: %s', (text, kept) => {
  for (const error of [toError(text), toError(new Error(text)), toError(failed(new Error(text))).cause]) {
    expect(error).toMatchObject({ message: kept, stack: expect.not.stringContaining('secret') });
  }
});

test.each([
  [
    'GraphQL Error (Code: 502): {"response":{"status":502},"request":{"variables":{"card":"secret"}}}',
    'GraphQL Error (Code: 502)',
  ],
  [
    `no user: Unexpected token '<', "<p>secret" is not valid JSON`,
    'no user: Unexpected token is not valid JSON',
  ],
  [
    `Unexpected token 's', ..."1,\n"card": secret}"... is not valid JSON`,
    'Unexpected token is not valid JSON',
  ],
])('the data that a client quotes is left out: %s', (text, kept) => {
  expect(toError(new Error(text))).toMatchObject({
    message: kept,
    stack: expect.not.stringContaining('secret'),
  });
});

test('an error that loses its URL keeps its class and hidden fields, and the original stays whole', () => {
  const thrown = Object.defineProperty(new GatewayError('https://a.example/secret'), 'response', {
    value: 7,
  });
  expect(toError(thrown)).toBeInstanceOf(GatewayError);
  expect(toError(thrown)).toHaveProperty('response', 7);
  expect(Object.keys(toError(thrown))).toEqual([]);
  expect(thrown.message).toContain('secret');
});

test('the root cause survives a long message and a long chain', () => {
  let cause: Error = coded('EPIPE');
  for (let code = 0; code < 8; code += 1) cause = Object.assign(failed(cause), { code });
  const { message } = errorSummary(new Error('x'.repeat(5_000), { cause }));
  expect(message).toHaveLength(1_024);
  expect(message).toMatch(/EPIPE\)$/);
});

test('rows and the dead letter say why a real fetch failed', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  const handler = () => fetch(`http://127.0.0.1:${port}`);

  const w = world();
  await w.consumer(handler, { maxAttempts: 1 })([record('m1')]);
  await expect(receiver(w, handler)(keyed('k1'))).rejects.toThrow('fetch failed');
  const message = 'fetch failed (caused by Error ECONNREFUSED)';
  expect(w.rows().map(({ lastError }) => lastError)).toEqual(Array(2).fill(`TypeError: ${message}`));
  expect(parkedIn(w).map(storyOf)).toMatchObject([{ error: { name: 'TypeError', message } }]);
});
