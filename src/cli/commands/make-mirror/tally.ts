import type { MirrorProgress } from '../../../operations/mirror/index.ts';
import type { Context } from '../../program/context.ts';
import { progressBar, type ProgressBar } from '../../io/progress.ts';
import { type StatusLine, statusLine } from '../../io/status-line.ts';

const REPORT_INTERVAL_MS = 30_000;
const grouped = (count: number): string => count.toLocaleString('en');

/**
 * Counts copied changes. Like etcdctl, prints the running total to stdout every 30 seconds. On a
 * terminal, also shows the progress on stderr.
 */
export class Tally implements MirrorProgress {
  readonly #print: Context['print'];
  readonly #bar: ProgressBar;
  readonly #line: StatusLine;
  readonly #timer: NodeJS.Timeout;
  #operations = 0;
  #lastShown = '';
  /** The progress of a copy of all keys that has begun and not ended. */
  #copying: { readonly done: number; readonly total: number } | undefined;

  constructor(context: Context) {
    const { print } = context;
    this.#print = print;
    this.#bar = progressBar(context, 'copying keys');
    this.#line = statusLine(context);
    this.#timer = setInterval(() => this.#report(), REPORT_INTERVAL_MS);
  }

  /** Records that one of `total` keys has been copied. */
  copied(total: number): void {
    this.#operations += 1;
    this.#copying = { done: (this.#copying?.done ?? 0) + 1, total };
    this.#bar.update(this.#operations, total);
  }

  /** Records that changes have been applied to the destination. */
  applied(operations: number): void {
    this.#operations += operations;
  }

  /**
   * Records that all changes up to a revision of the source have been copied.
   * @param latest the latest known revision of the source
   */
  reached(revision: bigint, latest: bigint): void {
    this.#copying = undefined;
    const lag = latest > revision ? `${latest - revision} behind` : 'up to date';
    this.#bar.clear();
    this.#lastShown = `mirroring: ${grouped(this.#operations)} changes copied, revision ${revision}, ${lag}`;
    this.#line.show(this.#lastShown);
  }

  /** Says how far a copy has come, or returns undefined if no copy is unfinished. */
  unfinishedCopy(): string | undefined {
    const copying = this.#copying;
    return copying && `the copy is unfinished: this run has copied ${copying.done} of ${copying.total} keys`;
  }

  /** Prints the total, as the last report. */
  finish(): void {
    this.#lastShown = '';
    this.#report();
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#bar.clear();
    this.#line.clear();
  }

  #report(): void {
    this.#bar.clear();
    this.#line.clear();
    this.#print.outcome(`${this.#operations}\n`, { changes: this.#operations });
    if (this.#lastShown !== '') this.#line.show(this.#lastShown);
  }
}
