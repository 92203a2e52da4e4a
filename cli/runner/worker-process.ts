import * as nodeModule from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { SqsEvent } from '../../lib/message/record.ts';
import type { RemoteError, StepMessage } from '../../testing/aws/events.ts';

/** The part of Lambda's context that is sent to the worker, which adds `getRemainingTimeInMillis`. */
export interface InvocationContext {
  readonly functionName: string;
  readonly functionVersion: '$LATEST';
  readonly invokedFunctionArn: string;
  readonly memoryLimitInMB: string;
  readonly awsRequestId: string;
  readonly logGroupName: string;
  readonly logStreamName: string;
}

/** From the runner to a worker: run the handler once. */
export interface Invoke {
  readonly type: 'runner:invoke';
  readonly event: SqsEvent;
  readonly context: InvocationContext;
  readonly deadlineEpochMillis: number;
}

/** From a worker to the runner. The prefix keeps user code's own messages apart. */
export type WorkerWord =
  | { readonly type: 'runner:ready' }
  | { readonly type: 'runner:refused'; readonly error: RemoteError }
  | { readonly type: 'runner:answered'; readonly json: string }
  | { readonly type: 'runner:threw'; readonly error: RemoteError };

// One Lambda sandbox as a process: node worker-process <handler file> <export> [tell-imports]. It loads the handler once,
// runs it for each event it is sent, one at a time, and knows nothing of queues.

type Handler = (event: unknown, context: unknown) => unknown;

const [file = '', exportName = '', tellsImports] = process.argv.slice(2);
if (tellsImports !== undefined) tellImports();

try {
  const handler = await loadHandler();
  process.on('message', (message: Invoke | StepMessage) => {
    if (message.type === 'runner:invoke') void answer(handler, message as Invoke);
  });
  tell({ type: 'runner:ready' });
} catch (error) {
  process.send?.({ type: 'runner:refused', error: describe(error) } satisfies WorkerWord, () =>
    process.exit(1),
  );
}

/** Reports every file that is imported from now on, and missing files too: they may be created. */
function tellImports(): void {
  const tellImport = (url: unknown) => {
    if (!String(url).startsWith('file:')) return;
    process.send?.({ type: 'sqs-once', imports: fileURLToPath(String(url)) } satisfies StepMessage);
  };
  nodeModule.registerHooks({
    resolve(specifier, context, next) {
      try {
        const found = next(specifier, context);
        tellImport(found.url);
        return found;
      } catch (error) {
        tellImport((error as { url?: unknown }).url);
        throw error;
      }
    },
  });
}

async function loadHandler(): Promise<Handler> {
  const loaded = (await import(pathToFileURL(file).href)) as Record<string, unknown>;
  // Node cannot always detect the names that a CommonJS module exports.
  const whole = loaded.default as Record<string, unknown> | undefined;
  const handler = loaded[exportName] ?? whole?.[exportName];
  if (typeof handler !== 'function') {
    throw new TypeError(
      `${file} exports no function ${exportName}; it exports ${Object.keys(loaded).join(', ') || 'nothing'}. Give the path without its extension, then a dot and the export, such as src/orders.handler`,
    );
  }
  return handler as Handler;
}

async function answer(handler: Handler, { event, context, deadlineEpochMillis }: Invoke): Promise<void> {
  const getRemainingTimeInMillis = () => deadlineEpochMillis - Date.now();
  let word: WorkerWord;
  try {
    const result = await handler(event, { ...context, getRemainingTimeInMillis });
    word = { type: 'runner:answered', json: JSON.stringify(result) ?? 'null' };
  } catch (error) {
    word = { type: 'runner:threw', error: describe(error) };
  }
  await flushOutput();
  tell(word);
}

/** The runner may freeze this process after its answer. What a full pipe has not taken yet would then never be shown. */
async function flushOutput(): Promise<void> {
  for (const stream of [process.stdout, process.stderr]) {
    if (stream.writableLength > 0) await new Promise((resolve) => stream.write('', resolve));
  }
}

function tell(word: WorkerWord): void {
  process.send?.(word);
}

function describe(error: unknown): RemoteError {
  if (!(error instanceof Error)) return { name: typeof error, message: String(error) };
  const { name, message, stack } = error;
  return { name, message, ...(stack === undefined ? {} : { stack: withoutOurs(stack) }) };
}

/** The stack without the lines of this file. */
function withoutOurs(stack: string): string {
  const lines = stack.split('\n');
  const ours = lines.findIndex((line) => line.includes(import.meta.url));
  return lines.slice(0, ours === -1 ? undefined : ours).join('\n');
}
