import type { Advice } from '../../base/index.ts';
import { type Audience, showsRemarks } from './audience.ts';
import type { Io } from './io.ts';

/**
 * Writes warnings and similar lines to stderr while the run may still succeed. For a person each
 * line appears immediately. Otherwise the lines are held back and written only if the run fails, so
 * that successful scripts and cron jobs produce no output on stderr. A line is written only once, even
 * if each of several connections gives the same warning.
 */
export class Notices {
  readonly #io: Audience & Pick<Io, 'adviser'>;
  readonly #held = new Map<string, Advice>();
  readonly #known = new Set<string>();
  #isHolding = true;
  #isCollecting = false;

  constructor(io: Audience & Pick<Io, 'adviser'>) {
    this.#io = io;
  }

  add(line: Advice): void {
    const text = this.#io.adviser.text(line);
    if (this.#known.has(text)) return;
    this.#known.add(text);
    if (this.#isHolding && (this.#isCollecting || !showsRemarks(this.#io))) this.#held.set(text, line);
    else this.#write(line);
  }

  /** Holds the lines back from a person too, for a command that shows them in its own layout. */
  collect(): void {
    this.#isCollecting = showsRemarks(this.#io);
  }

  /** Returns the lines that were held back from a person. The caller has to show them. */
  take(): string[] {
    const lines = this.#isCollecting ? [...this.#held.keys()] : [];
    for (const line of lines) this.#held.delete(line);
    this.#isCollecting = false;
    return lines;
  }

  /** Discards a held-back line, because the caller is about to write the same line itself. */
  drop(line: Advice): void {
    this.#held.delete(this.#io.adviser.text(line));
  }

  /** Writes the lines held back so far. Later lines are written immediately. */
  release(): void {
    this.#isHolding = false;
    for (const line of this.#held.values()) this.#write(line);
    this.#held.clear();
  }

  #write(line: Advice): void {
    this.#io.adviser.write(this.#io.stderr, line);
  }
}
