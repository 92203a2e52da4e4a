import { type Cause, clientsOf } from './clients.ts';

/** A web address, or any URL with a user in it. The punctuation behind it belongs to the sentence. */
const urls = /((?:http|ws)s?:\/\/|:\/\/(?=[^\s/]*@))([^\s"<>]*[^\s"<>`'.,:;)])/gi;

/** Our own errors name queues, whose URLs hold no secret. */
const queueAddress = /^[\w.-]*\b(sqs|queue|localhost|127)\b[\w.:-]*\/\d{12}\/[\w-]+(\.fifo)?$/;

/** An error's message without the data that its client quotes, and with only the origin of each URL. */
export function redact(message: string, error: object = {}): string {
  let text = message;
  for (const { quotes } of clientsOf(error as Cause)) if (quotes) text = text.replace(quotes, '');
  // Webhooks have their token in the path, so that goes too.
  return text.replace(urls, (url, scheme: string, address: string) =>
    queueAddress.test(address) ? url : scheme + hostOf(address),
  );
}

function hostOf(address: string): string {
  const url = `any://${address}`;
  return URL.canParse(url) ? new URL(url).host : '…';
}
