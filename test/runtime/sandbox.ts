import { randomUUID } from 'node:crypto';
import { EventEmitter, once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { createInterface } from 'node:readline';
import { json } from 'node:stream/consumers';
import { onTestFinished } from 'vitest';
import { killGroup, spawnGuarded } from '../../testing/aws/child-process.ts';
import { runtimeClient } from './install-client.ts';

/** AWS's runtime client with one function, behind a Runtime API on loopback. It ends with the test. */
export interface Sandbox {
  /**
   * The function's answer, or `'timed out'`. Without threads, the process is then frozen or killed, as on Lambda.
   * @throws Error with the log, if the function throws or its process ends
   */
  invoke(event: unknown, options?: { readonly graceMillis: number }): Promise<unknown>;
  /** What the process has written. */
  readonly lines: readonly string[];
}

/** Resolves when every thread has loaded the handler. Rejects with the log if the cold start fails. */
export async function startSandbox(
  env: NodeJS.ProcessEnv,
  timeoutMillis: number,
  threads?: number,
): Promise<Sandbox> {
  const api = await startRuntimeApi();
  const child = spawnGuarded(process.execPath, [...lambdaFlags, runtimeClient], {
    cwd: env.LAMBDA_TASK_ROOT,
    env: {
      ...env,
      AWS_LAMBDA_RUNTIME_API: api.address,
      // Each thread waits for its next invocation in Node's thread pool. With the default of 4, no file could be read.
      UV_THREADPOOL_SIZE: '16',
      ...(threads && { AWS_LAMBDA_MAX_CONCURRENCY: '64', AWS_LAMBDA_NODEJS_WORKER_COUNT: String(threads) }),
    },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const signal = (name: NodeJS.Signals): void => {
    if (child.pid !== undefined && child.exitCode === null && child.signalCode === null)
      killGroup(child.pid, name);
  };
  onTestFinished(() => signal('SIGKILL'));
  const lines: string[] = [];
  for (const input of [child.stdout, child.stderr]) {
    if (input) createInterface({ input }).on('line', (line) => lines.push(line));
  }
  const failure = Promise.race([once(child, 'close'), once(api.events, 'failure')]).then((why) => {
    throw new Error(`the function failed: ${JSON.stringify(why)}\n${lines.join('\n')}`);
  });
  const next = (name: string) => Promise.race([once(api.events, name), failure]);

  while (api.idle.length < (threads ?? 1)) await next('idle');
  return {
    lines,
    async invoke(event, { graceMillis } = { graceMillis: 0 }) {
      signal('SIGCONT');
      while (api.idle.length === 0) await next('idle');
      const requestId = randomUUID();
      const headers = {
        'Content-Type': 'application/json',
        'Lambda-Runtime-Aws-Request-Id': requestId,
        'Lambda-Runtime-Deadline-Ms': Date.now() + timeoutMillis,
        'Lambda-Runtime-Invoked-Function-Arn': 'arn:aws:lambda:us-east-1:000000000000:function:orders',
      };
      api.idle.shift()?.writeHead(200, headers).end(JSON.stringify(event));
      const timer = setTimeout(() => api.events.emit(requestId, 'timed out'), timeoutMillis + graceMillis);
      const [answer] = await next(requestId).finally(() => clearTimeout(timer));
      if (threads === undefined) signal(answer === 'timed out' ? 'SIGKILL' : 'SIGSTOP');
      return answer;
    },
  };
}

/** Lambda turns these two defaults of Node.js off. */
const lambdaFlags = ['--no-experimental-require-module', '--no-experimental-detect-module'];

interface RuntimeApi {
  readonly address: string;
  /** The open requests for a next invocation. */
  readonly idle: ServerResponse[];
  /** `idle`, `failure`, and each answer under its request id. */
  readonly events: EventEmitter;
}

async function startRuntimeApi(): Promise<RuntimeApi> {
  const idle: ServerResponse[] = [];
  const events = new EventEmitter().setMaxListeners(0);
  const server = createServer({ keepAliveTimeout: 0 }, async (request, response) => {
    const [requestId = '', route] = String(request.url).split('/').slice(-2);
    if (route === 'next') {
      idle.push(response);
      events.emit('idle');
      return;
    }
    events.emit(route === 'response' ? requestId : 'failure', await json(request).catch(String));
    response.writeHead(202).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return { address: `127.0.0.1:${(server.address() as AddressInfo).port}`, idle, events };
}
