import { expect, test } from 'vitest';
import { provesNotDone } from '../../lib/foreign-errors/not-done.ts';
import { PoisonMessageError, RetryLaterError } from '../../lib/index.ts';

const error = (fields: object) => Object.assign(new Error('failed'), fields);
const response = (status: number, headers = {}) => new Response(null, { status, headers });
const refused = error({ code: 'ECONNREFUSED', syscall: 'connect' });
const reset = error({ code: 'ECONNRESET' });
const connectTimeout = error({ code: 'ETIMEDOUT', syscall: 'connect' });
const mailgun = (message: string) => error({ type: 'MailgunAPIError', status: 400, message });
const circle = error({ status: 400 });
circle.cause = circle;

/** A wrapper changes nothing, not even one that says what to do. */
const judged = (cause: unknown) =>
  [
    cause,
    new Error('wrapped', { cause }),
    new RetryLaterError({ afterSeconds: 1, cause }),
    new PoisonMessageError('wrapped', { cause }),
  ].map(provesNotDone);

test.each(
  Object.entries({
    'a refused connection': refused,
    'an unknown host': error({ code: 'ENOTFOUND' }),
    'an expired certificate': error({ code: 'CERT_HAS_EXPIRED' }),
    'no address connects': error({ code: 'ETIMEDOUT', errors: [connectTimeout, refused] }),
    'a 429': response(429),
    'a 422 with its reasons': error({ status: 422, errors: [{ field: 'zip' }, 'too short'] }),
    'a 503 with Retry-After': response(503, { 'retry-after': '0' }),
    'a numeric code beside a response': error({ code: 400, response: { headers: {} } }),
    'an SMTP refusal': error({ responseCode: 550, command: 'RCPT TO' }),
    'throttling by S3': error({ name: 'SlowDown', $metadata: { httpStatusCode: 503, attempts: 1 } }),
    'a returned refusal': { data: null, error: { statusCode: 422 } },
    'a returned refusal beside empty data': { data: { user: null }, error: error({ status: 429 }) },
    'a refusal by Mailgun': mailgun('Bad Request'),
    'Mailgun, with no connection': mailgun('ECONNREFUSED'),
    RetryLaterError: new RetryLaterError({ afterSeconds: 1 }),
    PoisonMessageError: new PoisonMessageError('no address'),
  }),
)('proof: %s', (_what, thrown) => {
  expect(judged(thrown)).toEqual([true, true, true, true]);
});

test.each(
  Object.entries({
    ...Object.fromEntries([200, 303, 408, 409, 499, 500, 503].map((status) => [status, response(status)])),
    'a text': new Error('connect ECONNREFUSED, status 400'),
    'a string': 'ECONNREFUSED',
    'a 502 with Retry-After': response(502, { 'retry-after': '5' }),
    'a 503 with a garbled Retry-After': response(503, { 'retry-after': '-5' }),
    'a code that also ends an open connection': error({ code: 'EHOSTUNREACH' }),
    'a failed read': error({ code: 'ECONNREFUSED', syscall: 'read' }),
    'a refusal beside a reset': new AggregateError([refused, reset]),
    'a refusal beside any other error': new AggregateError([refused, new Error('failed')]),
    'a refusal beside a string': new AggregateError([refused, 'timeout']),
    'a reset behind many refusals': new AggregateError([
      ...Array.from({ length: 200 }, () => response(429)),
      reset,
    ]),
    'no errors': new AggregateError([]),
    'a 400 made of a reset': error({ status: 400, cause: reset }),
    'a 400 made of a parser error': error({ status: 400, cause: new SyntaxError('broken') }),
    'a 400 in the body of a 200': error({ status: 400, response: response(200) }),
    'a 500 that passes on a refusal': error({ status: 500, cause: refused }),
    'a timeout after a refusal': error({ name: 'TimeoutError', cause: refused }),
    'an abort with a refusal as its reason': error({
      code: 'ERR_CANCELED',
      config: { signal: AbortSignal.abort(refused) },
    }),
    'a retried request': error({ name: 'ThrottlingException', $metadata: { attempts: 2 } }),
    'the last retry of undici': error({ code: 'UND_ERR_REQ_RETRY', statusCode: 429 }),
    'a write that MongoDB may have retried': error({ name: 'MongoServerSelectionError', cause: refused }),
    'the 400 that Mailgun makes of a reset': mailgun('ECONNRESET'),
    'the 400 that Mailgun makes of a timeout': mailgun('ECONNABORTED'),
    'the 400 that Mailgun makes of a broken reply': mailgun('HPE_INVALID_CONSTANT'),
    'a redirect': error({ response: { status: 404, redirected: true } }),
    "a database's numeric code": error({ code: 402 }),
    "an HTTP client's responseCode": error({ responseCode: 500 }),
    'an SMTP connection that closed': error({ code: 'ECONNECTION', responseCode: 421, command: 'CONN' }),
    'a circle': circle,
    'what cannot be read': new Proxy({}, { get: () => JSON.parse('') }),
  }),
)('no proof: %s', (_what, thrown) => {
  expect(judged(thrown)).toEqual([false, false, false, false]);
});
