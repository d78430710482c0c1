import { type Audience, showsRemarks } from './audience.ts';
import { safeFor } from './terminal-text.ts';

/**
 * Writes warnings and similar lines to stderr while the run may still succeed. For a person each
 * line appears immediately. Otherwise the lines are held back and written only if the run fails, so
 * that successful scripts and cron jobs produce no output on stderr. A line is written only once, even
 * if each of several connections gives the same warning.
 */
export class Notices {
  readonly #io: Audience;
  readonly #held: string[] = [];
  readonly #known = new Set<string>();
  #isHolding = true;
  #isCollecting = false;

  constructor(io: Audience) {
    this.#io = io;
  }

  add(line: string): void {
    if (this.#known.has(line)) return;
    this.#known.add(line);
    if (this.#isHolding && (this.#isCollecting || !showsRemarks(this.#io))) this.#held.push(line);
    else this.#write(line);
  }

  /** Holds the lines back from a person too, for a command that shows them in its own layout. */
  collect(): void {
    this.#isCollecting = showsRemarks(this.#io);
  }

  /** Returns the lines that were held back from a person. The caller has to show them. */
  take(): string[] {
    const lines = this.#isCollecting ? this.#held.splice(0) : [];
    this.#isCollecting = false;
    return lines;
  }

  /** Discards a held-back line, because the caller is about to write the same line itself. */
  drop(line: string): void {
    if (this.#held.includes(line)) this.#held.splice(this.#held.indexOf(line), 1);
  }

  /** Writes the lines held back so far. Later lines are written immediately. */
  release(): void {
    this.#isHolding = false;
    for (const line of this.#held.splice(0)) this.#write(line);
  }

  #write(line: string): void {
    const { stderr } = this.#io;
    stderr.write(safeFor(stderr, `${line}\n`));
  }
}
