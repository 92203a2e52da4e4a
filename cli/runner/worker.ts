import type { ChildProcess } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { createInterface } from 'node:readline';
import type { SqsRecord } from '../../lib/message/record.ts';
import { endProcess, entryFile, killGroup, spawnGuarded } from '../../testing/aws/child-process.ts';
import type { RemoteError, StepMessage } from '../../testing/aws/events.ts';
import { type FunctionIdentity, identify, workerEnvironment } from './environment.ts';
import type { HandlerFile } from './handler-file.ts';
import type { Invoke, WorkerWord } from './worker-process.ts';

/** The handler a worker process runs, and its settings. */
export interface WorkerProgram {
  readonly handler: HandlerFile;
  readonly timeoutMillis: number;
  readonly region: string;
  readonly env: Readonly<Record<string, string>>;
  /** Whether it tells which files the handler imports, as steps `{ imports: file }`. */
  readonly tellsImports: boolean;
  /** Whether the process is stopped from each answer until its next invocation. */
  readonly freezes: boolean;
}

/** How one invocation ended. */
export type InvocationEnd =
  | { readonly status: 'answered'; readonly json: string }
  | { readonly status: 'threw'; readonly error: RemoteError }
  | { readonly status: 'timed-out' }
  | { readonly status: 'died' };

/** How a process ended. */
export interface ProcessEnd {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

/** Receives a worker's output and the steps it reports. */
export interface WorkerListener {
  output(stream: 'stdout' | 'stderr', line: string): void;
  step(step: StepMessage): void;
}

type Silence = { readonly type: 'timed-out' } | { readonly type: 'died' };

/** Lambda gives a function 10 seconds to load. Here several load at once, from their sources, on whatever machine. */
const loadMillis = 30_000;

const needsCompiler = /SyntaxError|Cannot find module/;
const buildFirst =
  'Node.js runs TypeScript only as ES modules whose imports have their extensions, and without enums. For other code, build it and give the JavaScript, such as dist/orders.handler.';

/**
 * One process with the handler loaded: what Lambda calls a sandbox. It runs one invocation at a time and is
 * killed with SIGKILL when one takes too long.
 */
export class Worker {
  readonly pid: number;
  /** Resolves when the process has ended and all its output was read. */
  readonly ended: Promise<ProcessEnd>;
  readonly #child: ChildProcess;
  readonly #program: WorkerProgram;
  readonly #identity: FunctionIdentity;
  #hear: (word: WorkerWord) => void = () => {};
  #countdown: Countdown | undefined;
  #paused = false;
  #frozen = false;
  #used = false;

  constructor(program: WorkerProgram, listener: WorkerListener) {
    this.#program = program;
    this.#identity = identify(program.handler, program.region, randomBytes(16).toString('hex'));
    const { file, exportName } = program.handler;
    this.#child = spawnGuarded(
      process.execPath,
      [
        entryFile('./worker-process', import.meta.url),
        file,
        exportName,
        ...(program.tellsImports ? ['tell-imports'] : []),
      ],
      {
        stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
        env: workerEnvironment(this.#identity, program.region, program.env),
      },
    );
    if (this.#child.pid === undefined) throw new Error(`No process could be started for ${file}`);
    this.pid = this.#child.pid;
    this.ended = new Promise((resolve) => {
      this.#child.once('close', (code, signal) => resolve({ code, signal }));
    });
    this.#listen(listener);
  }

  #listen(listener: WorkerListener): void {
    for (const stream of ['stdout', 'stderr'] as const) {
      const input = this.#child[stream];
      if (input) createInterface({ input }).on('line', (line) => listener.output(stream, line));
    }
    this.#child.on('message', (message: WorkerWord | StepMessage) => {
      if (message?.type === 'sqs-once') listener.step(message);
      else this.#hear(message);
    });
  }

  /** Resolves when the handler is loaded; rejects when it cannot be. */
  async loaded(): Promise<void> {
    const word = await this.#nextWord(loadMillis);
    if (word.type === 'runner:ready') return;
    const why =
      word.type === 'runner:refused' ? (word.error.stack ?? word.error.message) : `its process ${word.type}`;
    const { file } = this.#program.handler;
    const advice = /\.m?ts$/.test(file) && needsCompiler.test(why) ? `\n${buildFirst}` : '';
    throw new Error(`The handler in ${file} does not load: ${why}${advice}`);
  }

  async invoke(records: readonly SqsRecord[], requestId: string): Promise<InvocationEnd> {
    this.#used = true;
    this.#thaw();
    const { handler: _notPartOfIt, ...context } = this.#identity;
    const { timeoutMillis } = this.#program;
    const answer = this.#nextWord(timeoutMillis);
    const invoke: Invoke = {
      type: 'runner:invoke',
      event: { Records: [...records] },
      context: { ...context, awsRequestId: requestId },
      deadlineEpochMillis: Date.now() + timeoutMillis,
    };
    // If the process has ended, `ended` reports it.
    this.#child.send(invoke, () => {});
    const word = await answer;
    if (word.type === 'runner:answered' || word.type === 'runner:threw') this.#freeze();
    if (word.type === 'runner:answered') return { status: 'answered', json: word.json };
    if (word.type === 'runner:threw') return { status: 'threw', error: word.error };
    return { status: word.type === 'timed-out' ? 'timed-out' : 'died' };
  }

  /** On Lambda, work that the handler did not wait for goes on in the next invocation, or never. */
  #freeze(): void {
    if (this.#program.freezes) this.#frozen = killGroup(this.pid, 'SIGSTOP');
  }

  #thaw(): void {
    if (this.#frozen && !this.#paused) killGroup(this.pid, 'SIGCONT');
    this.#frozen = false;
  }

  /** The next message of the process, or that it timed out or ended. A message after the timeout is ignored. */
  async #nextWord(limitMillis: number): Promise<WorkerWord | Silence> {
    let timedOut = false;
    const countdown = startCountdown(limitMillis, () => {
      timedOut = true;
      killGroup(this.pid, 'SIGKILL');
    });
    this.#countdown = countdown;
    if (this.#paused) countdown.hold();
    const word = new Promise<WorkerWord>((resolve) => {
      this.#hear = (said) => {
        if (!timedOut) resolve(said);
      };
    });
    const end = this.ended.then((): Silence => ({ type: timedOut ? 'timed-out' : 'died' }));
    return Promise.race([word, end]).finally(() => countdown.cancel());
  }

  /** Sends a message to the code in the process. */
  tell(message: StepMessage): void {
    if (this.#child.connected) this.#child.send(message, () => {});
  }

  kill(signal: NodeJS.Signals): void {
    killGroup(this.pid, signal);
  }

  /** Pauses the process and its timeout, so that it can outlive its lease. */
  pause(): void {
    this.#paused = true;
    this.#countdown?.hold();
    killGroup(this.pid, 'SIGSTOP');
  }

  resume(): void {
    this.#paused = false;
    killGroup(this.pid, 'SIGCONT');
    this.#countdown?.goOn();
  }

  get paused(): boolean {
    return this.#paused;
  }

  /** Whether it was ever asked to run the handler. */
  get used(): boolean {
    return this.#used;
  }

  async stop(): Promise<void> {
    if (this.#paused) this.kill('SIGKILL');
    const ending = endProcess(this.#child);
    // A stopped process does not act on SIGTERM. Thawed before it, it would do its late work.
    this.#thaw();
    await ending;
    await this.ended;
  }
}

/** A timeout that can be paused together with its process. */
export interface Countdown {
  hold(): void;
  goOn(): void;
  cancel(): void;
}

export function startCountdown(millis: number, onEnd: () => void): Countdown {
  let leftMillis = millis;
  let startedAt = performance.now();
  let timer = setTimeout(onEnd, leftMillis);
  let phase: 'running' | 'held' | 'over' = 'running';
  return {
    hold() {
      if (phase !== 'running') return;
      phase = 'held';
      clearTimeout(timer);
      leftMillis -= performance.now() - startedAt;
    },
    goOn() {
      if (phase !== 'held') return;
      phase = 'running';
      startedAt = performance.now();
      timer = setTimeout(onEnd, leftMillis);
    },
    cancel() {
      phase = 'over';
      clearTimeout(timer);
    },
  };
}
