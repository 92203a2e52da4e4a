import { useState } from 'preact/hooks';
import type { Choice } from '../told.ts';
import { askForExport } from './ask.ts';
import { counted } from './words.ts';

/** Saves messages as a file of JSON Lines, and says what is in it. */
export function ExportButton({ choice, queue }: { readonly choice: Choice; readonly queue: string }) {
  const [isBusy, setBusy] = useState(false);
  const [report, setReport] = useState({ text: '', isTrouble: false });
  const run = async () => {
    setBusy(true);
    try {
      const { file, count, gaps } = await askForExport(choice);
      if (count > 0) save(file, `${queue}.jsonl`);
      const saved =
        count > 0 ? `Exported ${counted(count, 'message')}, with bodies.` : 'Nothing was exported.';
      setReport({ text: [saved, ...gaps].join(' '), isTrouble: gaps.length > 0 });
    } catch (thrown) {
      setReport({ text: (thrown as Error).message, isTrouble: true });
    }
    setBusy(false);
  };
  return (
    <>
      <button type="button" class="quiet" disabled={isBusy} onClick={run}>
        {isBusy ? 'Exporting…' : 'Export'}
      </button>
      <span class={report.isTrouble ? 'facts bad' : 'facts'} aria-live="polite">
        {report.text}
      </span>
    </>
  );
}

function save(file: Blob, download: string): void {
  const href = URL.createObjectURL(file);
  Object.assign(document.createElement('a'), { href, download }).click();
  // The browser reads the file after the click has returned.
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}
