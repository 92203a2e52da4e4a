// Servers on loopback that fail in one way each. Wherever a fault allows it, they do the work first.
import { once } from 'node:events';
import { createServer as createHttpServer, type ServerResponse } from 'node:http';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { createInterface } from 'node:readline';

/** Stands for a token in a URL, or a value from a body. */
export const secret = 'hunter2';

export interface Target {
  readonly port: number;
  readonly timeoutMillis: number;
}

/** Makes one call to a server that lives for that call only. It never listens for the fault `refused`. */
export async function calling<Value>(
  server: Server,
  fault: string,
  call: (target: Target) => Promise<Value>,
): Promise<Value> {
  const sockets: Socket[] = [];
  server.on('connection', (socket) => sockets.push(socket.on('error', () => {})));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  if (fault === 'refused') await once(server.close(), 'close');
  try {
    // The short timeout meets only a server that never answers, so a slow machine changes nothing.
    return await call({ port, timeoutMillis: fault === 'timeout' ? 150 : 60_000 });
  } finally {
    server.close();
    for (const socket of sockets) socket.destroy();
  }
}

const json = { 'content-type': 'application/json' };

function answer(response: ServerResponse, fault: string): unknown {
  switch (fault) {
    case 'none':
      return response.writeHead(200, json).end('{"id":"b1"}');
    case 'reset':
      return response.socket?.resetAndDestroy();
    case 'closed':
      return response.socket?.end();
    case 'timeout':
      return undefined;
    case 'cut body':
      return response
        .writeHead(200, { ...json, 'content-length': 99 })
        .write('{"id":', () => response.socket?.end());
    case 'cut last body':
      return answer(response.setHeader('connection', 'close'), 'cut body');
    case 'broken 200':
      return response.writeHead(200, json).end(`<p>${secret}`);
    case 'redirect':
      return response.writeHead(303, { location: '/booked', connection: 'close' }).end();
  }
  const statusCode = Number.parseInt(fault, 10);
  if (fault.endsWith('Retry-After')) response.setHeader('retry-after', 600);
  if (fault.endsWith('page')) return response.writeHead(statusCode).end('<h1>Sorry</h1>');
  // Each SDK finds its own shape in this.
  const error = { message: 'sorry' };
  const body = { ...error, statusCode, name: 'application_error', error, errors: [error] };
  return response.writeHead(statusCode, json).end(JSON.stringify(body));
}

export const httpRefusals = ['400', '404', '429', '429 page', '429 Retry-After', '503 Retry-After'];

/** Each request gets the next of the faults, and the last one stays. Like Stripe, it works once for an idempotency key. */
export function httpProvider(faults: readonly string[], work: () => void = () => {}): Server {
  const keys = new Set<unknown>();
  let requests = 0;
  return createHttpServer((request, response) => {
    request.resume().on('end', () => {
      const fault = String(faults[requests] ?? faults.at(-1));
      requests += 1;
      const key = request.headers['idempotency-key'] ?? requests;
      if (!httpRefusals.includes(fault) && !keys.has(key)) work();
      keys.add(key);
      answer(response, fault);
    });
  });
}

/** A refusal is a code and what it answers, such as `451 RCPT`. The dot ends the mail's text. */
export function smtpProvider(fault: string, work: () => void = () => {}): Server {
  const [code, refused] = fault.split(' ');
  return createServer((socket) => {
    let isInText = false;
    socket.write(refused === 'greeting' ? `${code} sorry\r\n` : '220 ready\r\n');
    const lines = createInterface({ input: socket, crlfDelay: Number.POSITIVE_INFINITY }).on(
      'error',
      () => {},
    );
    lines.on('line', (line) => {
      if (isInText && line !== '.') return;
      isInText = line === 'DATA';
      if (refused !== undefined && line.startsWith(refused)) socket.write(`${code} sorry\r\n`);
      else if (line !== '.') socket.write(isInText ? '354 go on\r\n' : '250 ok\r\n');
      else {
        work();
        if (fault === 'none') socket.write('250 queued\r\n');
        else breakOff(socket, fault, Buffer.from('250 queued'));
      }
    });
  });
}

function breakOff(socket: Socket, fault: string, reply: Buffer): void {
  if (fault === 'reset') socket.resetAndDestroy();
  if (fault === 'closed') socket.end();
  if (fault === 'cut reply') socket.end(reply.subarray(0, 2));
}

/** Fails at the client's first bytes, whatever its protocol. */
export function brokenServer(fault: string): Server {
  return createServer((socket) => socket.once('data', () => breakOff(socket, fault, Buffer.alloc(0))));
}

/** Passes everything on to PostgreSQL, and fails in place of the reply to an INSERT. */
export function postgresProxy(port: number, fault: string, work: () => void): Server {
  return createServer((socket) => {
    const database = connect(port, '127.0.0.1').on('error', () => socket.destroy());
    socket.on('close', () => database.destroy()).pipe(database);
    database.on('data', (reply: Buffer) => {
      const hasInserted = reply.includes('INSERT 0 1');
      if (hasInserted) work();
      if (hasInserted && fault !== 'none') breakOff(socket, fault, reply);
      else socket.write(reply);
    });
  });
}

/** Lets a client of PostgreSQL log in, and answers its query with this error. */
export function postgresRefusing(code: string, message: string): Server {
  const packet = (type: string, text: string) =>
    Buffer.from(`${type}\0\0\0${String.fromCharCode(text.length + 4)}${text}`, 'latin1');
  return createServer((socket) =>
    socket.once('data', () => {
      socket.write(Buffer.concat([packet('R', '\0\0\0\0'), packet('Z', 'I')]));
      socket.on('data', () =>
        socket.write(Buffer.concat([packet('E', `SERROR\0C${code}\0M${message}\0\0`), packet('Z', 'I')])),
      );
    }),
  );
}
