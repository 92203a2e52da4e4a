import { randomBytes, timingSafeEqual } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { toError } from '../../../lib/foreign-errors/thrown.ts';
import type { PageAssets } from '../../pages/bundle-page.ts';

/** Sends a line ahead of the answer, and resolves when it has left. Rejects once the browser is gone. */
export type WriteLine = (line: string) => Promise<void>;

/** What answers the page's requests, by name. */
export type Answers = Readonly<Record<string, (input: never, write: WriteLine) => unknown>>;

export interface ServerOptions {
  readonly title: string;
  readonly assets: PageAssets;
  readonly answers: Answers;
  /** Sends events until `signal` ends them: the page was closed. */
  readonly events: (send: (event: object) => void, signal: AbortSignal) => void;
}

export interface PageServer {
  /** The address with the token, for as many browsers as like. */
  readonly link: string;
  /** The same for one use. Other users of the machine can read the arguments of the command that opens the browser. */
  linkForOnce(): string;
  close(): Promise<void>;
}

/**
 * Nothing but the page's own files runs in it, whatever text a message brings, and no other page can show it in
 * a frame or send forms to it.
 */
const headers = {
  'content-security-policy':
    "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src 'self' data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  'cross-origin-opener-policy': 'same-origin',
  'cross-origin-resource-policy': 'same-origin',
  'referrer-policy': 'no-referrer',
  'x-content-type-options': 'nosniff',
  'cache-control': 'no-store',
};

/**
 * Serves one page to the person who started it, and to nobody else:
 *
 *   link with token ─▶ cookie ─▶ page, events, requests
 *
 * It listens on the loopback address only. Other users of the machine and other pages in the browser reach that too:
 * without the cookie, under another host name or from another origin they are refused.
 */
export async function startPageServer(options: ServerOptions): Promise<PageServer> {
  const secret = randomBytes(32).toString('base64url');
  const token = randomBytes(32).toString('base64url');
  const tokensForOnce = new Set<string>();
  const server = createServer((request, response) => {
    answer(request, response).catch((error) => {
      if (response.headersSent) response.destroy();
      else refuse(response, 500, toError(error).message);
    });
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const host = `127.0.0.1:${port}`;
  const origin = `http://${host}`;
  // Browsers send cookies to every port of a host: a second page has one of its own.
  const cookie = `sqs-once-${port}`;

  function isToken(given: string): boolean {
    return tokensForOnce.delete(given) || isSame(given, token);
  }

  async function answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { pathname } = new URL(request.url ?? '/', origin);
    const refusal = refusalOf(request, host, origin);
    if (refusal !== undefined) return refuse(response, 403, refusal);
    if (request.method === 'GET' && pathname.startsWith(linkPath)) {
      if (!isToken(pathname.slice(linkPath.length))) return refuse(response, 403, wrongToken);
      response.setHeader('set-cookie', `${cookie}=${secret}; HttpOnly; SameSite=Strict; Path=/`);
      // Not a redirect: behind a link on another page it would count as that page's, and the cookie would stay away.
      return send(
        response,
        'text/html',
        `<!doctype html>${noIcon}<meta http-equiv="refresh" content="0;url=/">`,
      );
    }
    if (!isSame(cookieOf(request, cookie), secret)) return refuse(response, 403, wrongToken);
    if (request.method === 'POST') return answerPost(request, response, pathname);
    if (pathname === '/') return send(response, 'text/html', pageOf(options.title));
    if (pathname === '/page.js') return send(response, 'text/javascript', options.assets.script);
    if (pathname === '/page.css') return send(response, 'text/css', options.assets.styles);
    if (pathname === '/events') return sendEvents(response);
    return refuse(response, 404, `there is no ${pathname}`);
  }

  async function answerPost(request: IncomingMessage, response: ServerResponse, path: string): Promise<void> {
    const name = path.slice(1);
    if (!Object.hasOwn(options.answers, name)) return refuse(response, 404, `there is no ${path}`);
    if (request.headers['content-type'] !== 'application/json') {
      return refuse(response, 415, 'the content type is not application/json');
    }
    try {
      const answered = await options.answers[name]?.((await json(request)) as never, lineWriter(response));
      send(response, 'application/json', JSON.stringify(answered ?? {}));
    } catch (error) {
      // A parser quotes what it could not read, and that may be a body.
      refuse(
        response,
        409,
        error instanceof SyntaxError ? 'the request is not JSON' : toError(error).message,
      );
    }
  }

  function sendEvents(response: ServerResponse): void {
    const closed = new AbortController();
    response.once('close', () => closed.abort());
    response.writeHead(200, { ...headers, 'content-type': 'text/event-stream' });
    options.events((event) => void response.write(`data: ${JSON.stringify(event)}\n\n`), closed.signal);
  }

  return {
    link: `${origin}${linkPath}${token}`,
    linkForOnce() {
      const forOnce = randomBytes(32).toString('base64url');
      tokensForOnce.add(forOnce);
      return `${origin}${linkPath}${forOnce}`;
    },
    async close() {
      const closed = once(server, 'close');
      server.close();
      server.closeAllConnections();
      await closed;
    },
  };
}

/** The token follows. People may click the link wherever they were sent it. */
const linkPath = '/open/';

const wrongToken = 'Open the link that sqs-once dlq open printed: it contains the token this page needs.';

/** Why a request does not come from our own page, if it does not. */
function refusalOf(
  { headers, method, url = '' }: IncomingMessage,
  host: string,
  origin: string,
): string | undefined {
  // A name of somebody else's that leads to this address would make their page and ours one origin.
  if (headers.host !== host) return `this page is only served as ${origin}`;
  // Pages on other ports of this machine count as the same site, and browsers send them the cookie.
  const { origin: from = method === 'POST' ? 'nowhere' : origin, 'sec-fetch-site': site = 'none' } = headers;
  const isLink = method === 'GET' && url.startsWith(linkPath);
  const isOurs = from === origin && (isLink || ['same-origin', 'none'].includes(String(site)));
  return isOurs ? undefined : 'requests from other pages are refused';
}

function cookieOf({ headers }: IncomingMessage, name: string): string {
  const cookies = (headers.cookie ?? '').split('; ').map((one) => one.split('='));
  return cookies.find(([given]) => given === name)?.[1] ?? '';
}

function isSame(given: string, wanted: string): boolean {
  const [one, other] = [Buffer.from(given), Buffer.from(wanted)];
  return one.length === other.length && timingSafeEqual(one, other);
}

function send(response: ServerResponse, type: string, text: string, status = 200): void {
  begin(response, type, status);
  response.end(text);
}

function begin(response: ServerResponse, type: string, status = 200): void {
  if (response.headersSent) return;
  response.writeHead(status, { ...headers, 'content-type': `${type}; charset=utf-8` });
}

function lineWriter(response: ServerResponse): WriteLine {
  // The callback of a write may never be called once the connection is gone.
  const closed = new Promise((resolve) => response.once('close', resolve));
  return async (line) => {
    if (response.destroyed) throw new Error('the page was closed');
    begin(response, 'application/jsonl');
    await Promise.race([closed, new Promise((resolve) => response.write(line, resolve))]);
  };
}

function refuse(response: ServerResponse, status: number, why: string): void {
  send(response, 'text/plain', why, status);
}

/** Browsers ask for an icon otherwise. */
const noIcon = '<link rel="icon" href="data:,">';

function pageOf(title: string): string {
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>${title}</title>
<link rel="stylesheet" href="/page.css">
${noIcon}
<body>
<div id="page"></div>
<script type="module" src="/page.js"></script>
`;
}
