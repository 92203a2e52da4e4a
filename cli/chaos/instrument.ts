import { AsyncLocalStorage } from 'node:async_hooks';
import { subscribe } from 'node:diagnostics_channel';
import type { ClientRequest } from 'node:http';
import * as nodeModule from 'node:module';
import { eventChannelName, type OnceEvent, type StepEventType } from '../../lib/observe/events.ts';
import { delayOf, type PlannedCrash, type ReplyOf, starts } from './points.ts';
import {
  type CrashStep,
  isArming,
  isPauseOrder,
  type OutcomeStep,
  type PausedStep,
} from './worker-messages.ts';

// Loaded into every worker before the handler: node --import <this file>. It tells the harness what becomes of
// each message, and ends the process at the points it is armed with. It hears of both on Node's diagnostics
// channels, the product's own and those of Node's HTTP clients, so it works for any handler.

/** Ends the process after so many more replies to the code that told the event. */
interface ReplyCount {
  readonly planned: PlannedCrash;
  readonly of: ReplyOf;
  repliesLeft: number;
}

const steps: ReadonlySet<string> = new Set<StepEventType>([
  'claiming',
  'starting',
  'settling',
  'parking',
  'sending',
  'answering',
]);

/** Long enough for a busy runner, and shorter than any pause. */
const waitForPauseMillis = 3_000;

let armed: readonly PlannedCrash[] = [];
let pauseBefore: string | undefined;
const following = new AsyncLocalStorage<ReplyCount>();
const requests = new WeakMap<object, ReplyCount>();

subscribe(eventChannelName, (message) => {
  const event = message as OnceEvent;
  if (event.error !== undefined) shortenMissingTable(event.error);
  if (!steps.has(event.type)) report(event);
  if (event.type === 'settling' && event.messageId === pauseBefore) waitForPause();
  const planned = armed.find((one) => starts(one, event));
  if (planned !== undefined) crashSoon(planned);
});

subscribe('http.client.request.start', (message) => {
  const { request } = message as { request: ClientRequest };
  follow(request, request.getHeader('x-amz-target') === undefined ? 'elsewhere' : 'aws');
});
subscribe('http.client.response.finish', (message) => countReply((message as { request: object }).request));
subscribe('undici:request:create', (message) =>
  follow((message as { request: object }).request, 'elsewhere'),
);
subscribe('undici:request:headers', (message) => countReply((message as { request: object }).request));

process.on('message', (message) => {
  if (isArming(message)) armed = message.armed;
  if (isPauseOrder(message)) pauseBefore = message.pauseBefore;
});

// Node keeps what it compiled when a process ends by itself, which here hardly any does. Node 22.0 has no say in it.
setTimeout(() => nodeModule.flushCompileCache?.(), 300).unref();

function crashSoon(planned: PlannedCrash): void {
  const { replies, of, delayMillis } = delayOf(planned);
  if (delayMillis > 0) setTimeout(crash, delayMillis, planned);
  else if (replies === 0) crash(planned);
  else following.enterWith({ planned, of, repliesLeft: replies });
}

/** Only requests of the code that told the event count, not those of its neighbours in the process. */
function follow(request: object, of: ReplyOf): void {
  const count = following.getStore();
  if (count?.of === of) requests.set(request, count);
}

function countReply(request: object): void {
  const count = requests.get(request);
  if (count === undefined) return;
  count.repliesLeft -= 1;
  if (count.repliesLeft === 0) crash(count.planned);
}

/** Nothing of this process runs after that, not even a handler of its exit. */
function crash(planned: PlannedCrash): void {
  // Another worker has crashed at this point meanwhile.
  if (!armed.some(({ point }) => point === planned.point)) return;
  process.send?.({ type: 'sqs-once', crashed: planned.point } satisfies CrashStep);
  process.kill(process.pid, 'SIGKILL');
}

/** Its message says everything, and it is logged after this. */
function shortenMissingTable(error: Error): void {
  if (![error, error.cause].some((one) => one instanceof Error && one.name === 'ResourceNotFoundException'))
    return;
  error.stack = String(error);
  delete error.cause;
}

/**
 * The work is done but not recorded: the worst moment for another worker to take over. This blocks until the runner has
 * stopped the process. A SIGSTOP of its own could come after the runner's, and stop it again when the pause is over.
 */
function waitForPause(): void {
  pauseBefore = undefined;
  process.send?.({ type: 'sqs-once', pausedNow: true } satisfies PausedStep);
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, waitForPauseMillis);
}

function report({ type, messageId, attempt, fence, reason, error, step: name }: OnceEvent): void {
  const step: OutcomeStep = {
    type: 'sqs-once',
    event: type,
    at: Date.now(),
    ...(messageId === undefined ? {} : { messageId }),
    ...(attempt === undefined ? {} : { attempt }),
    ...(fence === undefined ? {} : { fence }),
    ...(name === undefined ? {} : { name }),
    ...(reason === undefined ? {} : { reason }),
    ...(error === undefined ? {} : { error: `${error.name}: ${error.message}` }),
  };
  process.send?.(step);
}
