/** Keeps what programs other than etcd have written: their decisive lines, and the signs of a distribution. */
import { type Distribution, distributionOfLog } from '../../ecosystem/distributions/index.ts';
import type { PlacedEntry } from './entries.ts';
import type { LogLine, Position } from './log.ts';
import { lineOf } from './run-record.ts';

interface Kept {
  readonly text: string;
  /** The place of its latest repetition. */
  position: Position;
  /** The text without its figures, by which a repetition is recognized. */
  readonly kind: string;
}

const MAX_KEPT = 3;
const MAX_LINES_WITH_SIGNS = 1000;
const TROUBLE = /\b(?:error|failed|fatal|cannot|denied|refused|no space|no such|not found)\b/i;
const ABOUT_ETCD = /\betcd\b/i;

function reportsTrouble(text: string, level: PlacedEntry['entry']['level']): boolean {
  if (!level) return TROUBLE.test(text);
  // RKE2 and k3s report etcd's absence at the level "info".
  if (level === 'info') return ABOUT_ETCD.test(text) && TROUBLE.test(text);
  return true;
}

export class OtherPrograms {
  distribution: Distribution | undefined;
  readonly #errors: Kept[] = [];
  readonly #warnings: Kept[] = [];
  #lineCount = 0;

  /** Warnings count only if there is no error, because start scripts also warn when all is well. */
  get errors(): LogLine[] {
    const kept = this.#errors.length > 0 ? this.#errors : this.#warnings;
    return kept.map(({ text, position }) => lineOf(text, position));
  }

  lookForSigns({ wrapper: { program = '', text } }: PlacedEntry): void {
    if (this.#lineCount++ < MAX_LINES_WITH_SIGNS)
      this.distribution = distributionOfLog(`${program} ${text}`.trimStart(), this.distribution);
  }

  add({ entry: { text, level } }: PlacedEntry, position: Position): void {
    if (!reportsTrouble(text, level)) return;
    const kept = level === 'warn' ? this.#warnings : this.#errors;
    const kind = text.replace(/\d+/g, '');
    const repeated = kept.find((each) => each.kind.startsWith(kind));
    if (repeated !== undefined) {
      repeated.position = position;
      return;
    }
    const unrelatedAt = kept.findIndex((each) => !ABOUT_ETCD.test(each.text));
    if (kept.length === MAX_KEPT) kept.splice(Math.max(0, unrelatedAt), 1);
    kept.push({ text, position, kind });
  }
}
