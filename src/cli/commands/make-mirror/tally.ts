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

  constructor({ io, print }: Pick<Context, 'io' | 'print'>) {
    this.#print = print;
    this.#bar = progressBar(io, 'copying keys');
    this.#line = statusLine(io);
    this.#timer = setInterval(() => this.#report(), REPORT_INTERVAL_MS);
  }

  /** Records that one of `total` keys has been copied. */
  copied(total: number): void {
    this.#operations += 1;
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
    const lag = latest > revision ? `${latest - revision} behind` : 'up to date';
    this.#bar.clear();
    this.#lastShown = `mirroring: ${grouped(this.#operations)} changes copied, revision ${revision}, ${lag}`;
    this.#line.show(this.#lastShown);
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
