/** L15 where worker threads share a process, as on Lambda Managed Instances. */
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { expect, onTestFinished, test } from 'vitest';

/** A thread that enters its gate, says so, and then blocks for ever. */
function stuckThread(mode: string) {
  const lib = new URL('../../lib/', import.meta.url);
  const program = `
    import { parentPort } from 'node:worker_threads';
    import { processAmbient as ambient } from '${lib}core/clock.ts';
    import { processGate } from '${lib}invocation/gate.ts';
    await processGate.enter('${mode}', { outOfTime: new Promise(() => {}), settings: { store: { ambient } } });
    parentPort.postMessage('entered');
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
  `;
  const thread = new Worker(new URL(`data:text/javascript,${encodeURIComponent(program)}`));
  onTestFinished(async () => void (await thread.terminate()));
  return once(thread, 'message');
}

test('a stuck thread stops no other, whether its message runs beside others or alone', async () => {
  for (const mode of ['beside', 'alone', 'beside']) expect(await stuckThread(mode)).toEqual(['entered']);
});
