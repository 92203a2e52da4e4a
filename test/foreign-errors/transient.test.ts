import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import { isCutOff } from '../../lib/foreign-errors/causes.ts';
import { FencedOutError, isTransient } from '../../lib/index.ts';

const error = (fields: object) => Object.assign(new Error('failed'), fields);
const timeout = new DOMException('late', 'TimeoutError');

// The fields that axios 1, got 16, Stripe 23, pg 8 and the AWS SDK set.
test.each<[what: string, thrown: unknown, transient: boolean, cutOff: boolean]>([
  ['DNS', error({ code: 'ENOTFOUND' }), true, false],
  ['every address refused', new AggregateError([error({ code: 'ECONNREFUSED' })]), true, false],
  ['AbortSignal.timeout', timeout, true, true],
  ['an abort', new DOMException('stop', 'AbortError'), false, true],
  ['attempt.signal', new FencedOutError('stop', { scope: 's' }), false, true],
  ['a Response of 503', new Response(null, { status: 503 }), true, false],
  ['a Response of 500', new Response(null, { status: 500 }), false, false],
  ['axios, timeout', error({ code: 'ECONNABORTED' }), true, true],
  [
    'axios, signal',
    error({ code: 'ERR_CANCELED', config: { signal: AbortSignal.abort(timeout) } }),
    true,
    true,
  ],
  ['axios, 429', error({ response: { status: 429 } }), true, false],
  ['axios, 400', error({ response: { status: 400 } }), false, false],
  ['got, 504', error({ response: { statusCode: 504 } }), true, true],
  ['AWS, 502', error({ name: 'SyntaxError', $metadata: { httpStatusCode: 502 } }), true, false],
  ['AWS, throttled', error({ name: 'ThrottlingException' }), true, false],
  ['AWS, no capacity', error({ name: 'ProvisionedThroughputExceededException' }), true, false],
  ['AWS, denied', error({ name: 'AccessDeniedException', $metadata: { httpStatusCode: 400 } }), false, false],
  [
    'Stripe, refused',
    error({ type: 'StripeConnectionError', detail: { code: 'ECONNREFUSED' } }),
    true,
    false,
  ],
  ['Stripe, reset', error({ type: 'StripeConnectionError', detail: { code: 'ECONNRESET' } }), true, true],
  ['Stripe, error page', error({ type: 'StripeAPIError' }), true, false],
  ['Stripe, declined', error({ type: 'StripeCardError', statusCode: 402 }), false, false],
  ['pg, closed', new Error('Connection terminated unexpectedly'), true, true],
  ['pg, pool', new Error('timeout exceeded when trying to connect'), true, false],
  ['pg, starting up', error({ code: '57P03' }), true, false],
  ['pg, duplicate', error({ code: '23505' }), false, false],
  ['a text that quotes a code', new Error('ECONNREFUSED 503'), false, false],
  ["abort('timeout')", 'timeout', false, true],
  ['a timeout in Promise.race', new Error('Timeout'), false, true],
  ['a timeout in other words', new Error('courier timed out'), false, true],
  ['gRPC, deadline', error({ message: '4 DEADLINE_EXCEEDED: after 5 s', code: 4 }), false, true],
  ['an abort without its cause', new Error('no booking: This operation was aborted'), false, true],
  ['a reset without its cause', new Error('no booking: socket hang up'), false, true],
  ['a reset that is only quoted', new Error('no booking: read ECONNRESET'), false, true],
  ['node:http, a broken response without its code', new Error('aborted'), false, true],
  ['a timeout in the body of a 200', error({ message: 'timed out', status: 200 }), false, true],
  ['504 without its response', new Error('the courier answered 504'), false, true],
  ['an order numbered 504', new Error('order 504: the courier answered 503'), false, false],
  ['Cloudflare, 524', new Response(null, { status: 524 }), false, true],
  [
    'a refusal that speaks of a timeout',
    error({ message: 'timeout is too long', status: 400 }),
    false,
    false,
  ],
  ['pg, failed transaction', new Error('current transaction is aborted'), false, false],
  ['a host that is lost while we wait', error({ code: 'EHOSTUNREACH', syscall: 'read' }), true, true],
  ['a numeric code as status', error({ code: 429 }), true, false],
  ['a cause under original', error({ original: { code: '57P05' } }), true, false],
  ['a cause under parent', error({ parent: { code: '25P03' } }), true, false],
  ['Aurora, resuming', error({ name: 'DatabaseResumingException' }), true, false],
  ['Prisma, closed', error({ code: 'P1017' }), true, true],
  ['Prisma, a transaction used after its end', error({ code: 'P2028' }), false, false],
  ['fetch, a cut body without its cause', new TypeError('terminated'), true, true],
  ['OpenAI, minified', new Error('Connection error.'), true, true],
  [
    'Supabase, no answer',
    { data: null, error: { message: 'TypeError: fetch failed', code: '' } },
    true,
    true,
  ],
  [
    'Supabase Auth, no answer',
    error({ name: 'AuthRetryableFetchError', message: 'fetch failed' }),
    true,
    true,
  ],
  ['Supabase Auth, 429', { data: { user: null }, error: error({ status: 429 }) }, true, false],
  ['Supabase Functions, 503', error({ name: 'FunctionsHttpError', context: { status: 503 } }), true, false],
  ['a cause under originalError', error({ originalError: timeout }), true, true],
  ['Postmark, no answer', error({ statusCode: 0, message: 'fetch failed' }), true, true],
  ['fetch, a bad port', new TypeError('fetch failed', { cause: new Error('bad port') }), false, false],
  ['Mailgun, refused', error({ type: 'MailgunAPIError', status: 400, message: 'ECONNREFUSED' }), true, false],
  ['Mailgun, reset', error({ type: 'MailgunAPIError', status: 400, message: 'ECONNRESET' }), true, true],
  ['Knex, closed', new Error('select 1 - Connection terminated unexpectedly'), true, true],
  ['node-redis, closed', new Error('Socket closed unexpectedly'), true, true],
  ['ioredis, not resent', new Error('Command aborted due to connection close'), true, true],
  ['null', null, false, false],
  ['what cannot be read', new Proxy({}, { get: () => JSON.parse('') }), false, false],
])('%s', (_what, thrown, transient, cutOff) => {
  for (const given of [thrown, new Error('wrapped', { cause: thrown })]) {
    expect([isTransient(given), isCutOff(given)]).toEqual([transient, cutOff]);
  }
});

test('fetch, with a server that hangs up and then is gone', async () => {
  const server = createServer((request) => request.socket.destroy()).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const judged = () => fetch(url).catch((thrown) => [isTransient(thrown), isCutOff(thrown)]);
  const hungUp = await judged();
  await once(server.close(), 'close');
  expect([hungUp, await judged()]).toEqual([
    [true, true],
    [true, false],
  ]);
});
