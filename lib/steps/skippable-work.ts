import { AsyncLocalStorage } from 'node:async_hooks';
import { StepUsageError, shown } from '../core/errors.ts';

interface Running {
  readonly guard: SkippableWork;
  readonly label: string;
  /** A callback that the work left behind, in a connection pool for example, is no part of it any more. */
  hasEnded: boolean;
}

const current = new AsyncLocalStorage<Running>();

/**
 * Guards the work of one attempt that a later attempt may skip: steps, and work in the SQL inbox. What such work adds to
 * the attempt would be missing then, without an error.
 */
export class SkippableWork {
  /** @param label names the work in errors, such as `step "mail"` */
  async run<Value>(label: string, work: () => Value): Promise<Awaited<Value>> {
    const running: Running = { guard: this, label, hasEnded: false };
    try {
      return await current.run(running, async () => await work());
    } finally {
      running.hasEnded = true;
    }
  }

  /** The label of the work from inside which this is read. */
  get enclosing(): string | undefined {
    const running = current.getStore();
    return running?.guard === this && !running.hasEnded ? running.label : undefined;
  }

  /** @throws StepUsageError when it is called from inside such work */
  refuseInside(what: string): void {
    if (this.enclosing === undefined) return;
    throw new StepUsageError(
      `${what} is used inside ${this.enclosing}, which a later attempt skips; return what you need from it, and use ${what} after it`,
    );
  }
}

/** Names are typed in commands, and appear in logs. */
const nameForm = /^[^\p{Cc}\p{Cs}]{1,128}$/u;

/** @throws StepUsageError unless `name` can name work and `work` is a function */
export function checkNamedWork(of: string, name: unknown, work: unknown): void {
  if (typeof name !== 'string' || name.trim() === '' || !nameForm.test(name)) {
    throw new StepUsageError(
      `${of} was given ${shown(name).slice(0, 140)} as its name; give 1 to 128 characters, without control characters`,
    );
  }
  if (typeof work !== 'function') {
    throw new StepUsageError(
      `the work of ${of} ${shown(name)} is not a function, so it cannot be skipped; give () => send(mail), not send(mail)`,
    );
  }
}
