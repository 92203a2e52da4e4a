import { appendFileSync, readFileSync } from 'node:fs';

/** Written at once, so that the test sees it even if the thread then hangs or the process is killed. */
export function effect(text: string): void {
  appendFileSync(String(process.env.EFFECTS_FILE), `${text}\n`);
}

/** Whether any sandbox has done this. */
export function hasHappened(what: string): boolean {
  return readFileSync(String(process.env.EFFECTS_FILE), 'utf8').split('\n').includes(what);
}
