import { statusLine, type Watched } from './status-line.ts';

/** A progress bar on stderr. Like a status line, it writes nothing if a script may be reading. */
export interface ProgressBar extends Disposable {
  update(done: number, total: number): void;
  clear(): void;
}

/** Formats an amount, e.g. `formatSize` for bytes. */
export type AmountFormat = (amount: number) => string;

const inWholeNumbers: AmountFormat = (amount) => Math.round(amount).toLocaleString('en');

/** @param format formats the total and the rate; the default is whole numbers */
export function progressBar(run: Watched, label: string, format: AmountFormat = inWholeNumbers): ProgressBar {
  const line = statusLine(run);
  const { io } = run;
  let first: { readonly done: number; readonly atMs: number } | undefined;
  return {
    update(done, total) {
      // Some commands call this for each revision, and formatting a number is slow.
      if (!io.stderr.isTty) return;
      const atMs = performance.now();
      first ??= { done, atMs };
      const seconds = (atMs - first.atMs) / 1000;
      const rate = seconds > 0 ? `, ${format((done - first.done) / seconds)}/s` : '';
      const share = total > 0 ? Math.min(1, done / total) : 0;
      const percent = `${Math.floor(share * 100)}%`.padStart(4);
      const text = `${percent} of ${format(total)}${rate}`;
      line.show(`${label} ${bar(share, (io.stderr.columns ?? 80) - label.length - text.length)}${text}`);
    },
    clear: () => line.clear(),
    [Symbol.dispose]: () => line.clear(),
  };
}

const widestBar = 30;
const narrowestBar = 8;
const frameColumns = 5; // a space on each side, two brackets, and the last column, which stays empty

/** Draws a bar as wide as the available space allows. Returns an empty string if there is too little. */
function bar(share: number, width: number): string {
  const columns = Math.min(widestBar, width - frameColumns);
  if (columns < narrowestBar) return '';
  const filled = Math.round(share * columns);
  return `[${'='.repeat(filled)}${' '.repeat(columns - filled)}] `;
}
