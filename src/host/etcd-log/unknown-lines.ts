/** Keeps the latest kinds of warnings and errors that no rule knows. */
import type { Position, UnknownLine } from './log.ts';
import { quoteLine } from './quote.ts';

const MAX_UNKNOWN_LINES = 5;

export class UnknownLines {
  readonly #unknown = new Map<string, UnknownLine>();

  get lines(): UnknownLine[] {
    return [...this.#unknown.values()];
  }

  add(text: string, isError: boolean, position: Position): void {
    const kind = Buffer.from(text.slice(0, 40).replace(/[\da-f]*\d[\da-f]*/g, '')).toString();
    const known = this.#unknown.get(kind);
    this.#unknown.delete(kind);
    const line = known ?? { text: quoteLine(text), isError, count: 0 };
    this.#unknown.set(kind, { ...line, ...position, count: line.count + 1 });
    const [oldest] = this.#unknown.keys();
    if (this.#unknown.size > MAX_UNKNOWN_LINES && oldest !== undefined) this.#unknown.delete(oldest);
  }

  clear(): void {
    this.#unknown.clear();
  }
}
