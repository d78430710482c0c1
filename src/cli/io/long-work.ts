/** Progress for work that is usually short, or that has steps which cannot be measured. A script sees none of it. */
import { formatSize } from '../../base/index.ts';
import { type AmountFormat, type ProgressBar, progressBar } from './progress.ts';
import { statusLine, type Watched } from './status-line.ts';

const TICK_MS = 500;

export interface LongWork {
  /** Returns a bar for one step. The bars of all steps share one line. */
  bar(label: string, format?: AmountFormat): ProgressBar;
  /** Erases the line, to make room for other output. */
  clear(): void;
  /** Shows nothing while `prompt` runs. */
  hiddenDuring<T>(prompt: () => Promise<T>): Promise<T>;
}

/**
 * Runs `work`. Whenever none of its bars moves, the line shows the activity and the seconds since the start.
 * @param activity undefined if the caller shows its own progress between the bars
 */
export async function withLongWork<T>(
  run: Watched,
  activity: string | undefined,
  work: (progress: LongWork) => Promise<T>,
): Promise<T> {
  const startMs = performance.now();
  const line = statusLine(run);
  let shown: Pick<ProgressBar, 'clear'> = line;
  let hasMoved = false;
  let isHidden = false;
  const switchTo = (next: typeof shown): void => {
    if (shown !== next) shown.clear();
    shown = next;
  };
  const timer = setInterval(() => {
    if (activity !== undefined && !hasMoved && !isHidden) {
      switchTo(line);
      line.show(`${activity} (${Math.round((performance.now() - startMs) / 1000)} s)`);
    }
    hasMoved = false;
  }, TICK_MS).unref();
  const progress: LongWork = {
    bar(label, format) {
      const bar = progressBar(run, label, format);
      const update = (done: number, total: number): void => {
        hasMoved = true;
        switchTo(bar);
        bar.update(done, total);
      };
      return { ...bar, update };
    },
    clear: () => shown.clear(),
    hiddenDuring(prompt) {
      isHidden = true;
      shown.clear();
      return prompt().finally(() => (isHidden = false));
    },
  };
  try {
    return await work(progress);
  } finally {
    clearInterval(timer);
    shown.clear();
  }
}

/** Returns a function that shows a bar for each long scan of a database, and erases it when the scan is complete. */
export function scanProgress(run: Watched): (doneBytes: number, totalBytes: number) => void {
  const startMs = performance.now();
  let bar: ProgressBar | undefined;
  return (doneBytes, totalBytes) => {
    if (doneBytes >= totalBytes) {
      bar?.clear();
      bar = undefined;
    } else if (performance.now() - startMs >= TICK_MS)
      (bar ??= progressBar(run, 'reading', formatSize)).update(doneBytes, totalBytes);
  };
}
