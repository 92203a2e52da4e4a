// Reads the server's reply from one error, without its causes. A getter of the error may throw.
import { type Cause, matches, valuesAt } from './clients.ts';

function responsesOf(cause: Cause): readonly Cause[] {
  return [cause, ...valuesAt(cause, 'responses')].map((response) => Object(response));
}

function isStatus(value: unknown): value is number {
  return typeof value === 'number' && value >= 100 && value < 600;
}

/** The HTTP statuses that an error gives. A numeric `code` is one only beside a response: databases number errors too. */
export function httpStatusesOf(cause: Cause): readonly number[] {
  const named = responsesOf(cause)
    .flatMap(({ status, statusCode, httpStatusCode }) => [status, statusCode, httpStatusCode])
    .filter(isStatus);
  return named.length === 0 && typeof cause.response === 'object' ? [cause.code].filter(isStatus) : named;
}

/** The code of an SMTP reply. Some HTTP clients also have a `responseCode`, where 5xx means something else. */
export function smtpReplyOf({ responseCode, response, command, code }: Cause): number | undefined {
  const isSmtp =
    matches(/^(CONN|EHLO|HELO|LHLO|STARTTLS|AUTH|MAIL|RCPT|DATA)\b/, command) ||
    matches(/^E(ENVELOPE|MESSAGE|AUTH)$/, code) ||
    matches(/^\d{3}[ -]\d\.\d+\.\d/, response);
  return isSmtp && isStatus(responseCode) ? responseCode : undefined;
}

/** The header `Retry-After`, if it holds seconds or a date. */
export function retryAfterOf(cause: Cause): number | Date | undefined {
  for (const { headers } of responsesOf(cause)) {
    const text = String(headerOf(Object(headers), 'retry-after')).trim();
    if (/^\d+(\.\d+)?$/.test(text)) return Number(text);
    // `Date` alone would take `-5` for a day in May.
    const date = new Date(text.endsWith(' GMT') ? text : Number.NaN);
    if (!Number.isNaN(date.getTime())) return date;
  }
  return undefined;
}

function headerOf(headers: Cause, name: string): unknown {
  if (typeof headers.get === 'function') return headers.get(name);
  return Object.entries(headers).find(([given]) => given.toLowerCase() === name)?.[1];
}
