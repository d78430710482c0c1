import { escapeControls } from '../../base/index.ts';
import { isScreen, showsRemarks } from './audience.ts';
import type { Run } from './run.ts';

export type Watched = Pick<Run, 'io' | 'isGoLine' | 'reporter'>;

/**
 * A line on a terminal's stderr that is redrawn when its text changes. Writes nothing if a script may be reading.
 * Any other write to the terminal erases the line first, and the next `show` draws it again.
 */
export interface StatusLine extends Disposable {
  /**
   * Shows `text`, cut to the terminal's width. Redraws at most every 100 ms, so the text may appear
   * slightly later.
   */
  show(text: string): void;
  /** Erases the line to make room for other output. The next `show` draws it again. */
  clear(): void;
}

const redrawEveryMs = 100;
const eraseLine = '\r\u001b[K';
const silent: StatusLine = { show: () => {}, clear: () => {}, [Symbol.dispose]: () => {} };

export function statusLine(run: Watched): StatusLine {
  const { stderr, stdout } = run.io;
  if (!isScreen(stderr) || !showsRemarks(run) || run.reporter.isQuiet) return silent;
  let latest = '';
  let isShown = false;
  let pause: NodeJS.Timeout | undefined;

  const draw = (): void => {
    // Leave the last column empty, because some terminals start a new line after it.
    const width = Math.max(0, (stderr.columns ?? 80) - 1);
    stderr.beforeTerminalWrite?.(undefined);
    stderr.write(`\r${escapeControls(latest).slice(0, width)}\u001b[K`);
    stderr.beforeTerminalWrite?.(clear);
    isShown = true;
    const drawn = latest;
    pause = setTimeout(() => {
      pause = undefined;
      if (latest !== drawn) draw();
    }, redrawEveryMs).unref();
  };

  const clear = (): void => {
    clearTimeout(pause);
    pause = undefined;
    if (!isShown) return;
    stderr.beforeTerminalWrite?.(undefined);
    stderr.write(eraseLine);
    isShown = false;
  };

  // The reader of a pipe, such as tee or grep, may print our data on the same screen at any later moment.
  let sharesScreen = false;
  stdout.onPipedData?.(() => {
    sharesScreen = true;
    clear();
  });

  return {
    show(text) {
      latest = text;
      if (pause === undefined && !sharesScreen) draw();
    },
    clear,
    [Symbol.dispose]: clear,
  };
}
