/** Keeps a run's warnings and errors in etcd's own words, whether or not a rule knows them. */
import { peerOf } from './details.ts';
import type { Entry } from './entry.ts';
import type { Mutable } from './events.ts';
import type { ErrorLine, Position } from './log.ts';
import type { Match } from './match.ts';
import { quoteLine } from './quote.ts';

/** The first kinds of lines often hold the cause, and the latest kinds hold the present state. */
const KEPT = { first: 4, all: 16 };
const MAX_FIELDS = 4;
const MAX_FIELD_LENGTH = 120;
/** The fields that say what a message is about. Other fields can hold clients' keys. */
const TELLING_FIELD =
  /(?:^|-)(?:path|dir|file|urls?|addr|address|addresses|host|variable|version|cluster-id|took|time spent|size|limit|drift|duration|arch)$/;

/** The journal's text has no levels, so the words have to tell. */
export const isProblem = ({ level, text }: Pick<Entry, 'level' | 'text'>): boolean =>
  level === undefined ? /\b(?:error|failed|cannot|invalid|unable)\b/i.test(text) : level !== 'info';

/** Returns a field's value as text. It is empty for an object. */
export const fieldText = (value: unknown): string =>
  [value]
    .flat()
    .filter((each) => typeof each === 'string' || typeof each === 'number')
    .join(',');

const fieldsOf = ({ fields, text }: Entry): string[] =>
  Object.entries(fields)
    .filter(([name, value]) => TELLING_FIELD.test(name) && !text.includes(fieldText(value)))
    .slice(0, MAX_FIELDS)
    .map(([name, value]) => quoteLine(`${name}=${fieldText(value)}`.slice(0, 2000), MAX_FIELD_LENGTH));

const wordsOf = (entry: Entry) => ({ text: quoteLine(entry.text), fields: fieldsOf(entry) });

export class RunErrors {
  readonly #lines = new Map<string, Mutable<ErrorLine>>();

  /** In the order of their first occurrences. */
  get lines(): ErrorLine[] {
    return [...this.#lines.values()];
  }

  /** etcd's closing advice is the same for every reason, so this returns the error that has led to the advice. */
  reasonBefore({ fields, text }: Entry): string {
    const latest = this.lines.toSorted((a, b) => a.last.number - b.last.number).at(-1);
    return fieldText(fields['error']) || (latest?.text ?? text);
  }

  add(entry: Entry, match: Match | undefined, position: Position, longestMs: number | undefined): void {
    const rule = match?.rule === undefined ? undefined : match.name;
    if (rule === undefined && entry.level !== 'fatal' && (match !== undefined || !isProblem(entry))) return;
    const isRepetitive =
      entry.level !== 'fatal' && (match?.rule?.effect === 'symptom' || match?.rule?.per !== undefined);
    const kind = isRepetitive
      ? `${rule} ${match?.rule?.per === 'peer' ? peerOf(entry) : ''}`
      : entry.text.slice(0, 160).replace(/\b[\da-f]{8,}\b|\d+/g, '');
    const known = this.#lines.get(kind);
    if (known !== undefined) {
      if ((longestMs ?? 0) > (known.longestMs ?? 0)) Object.assign(known, wordsOf(entry), { longestMs });
      known.count++;
      known.last = position;
      return;
    }
    if (this.#lines.size === KEPT.all) {
      const [stalest] = [...this.#lines].slice(KEPT.first).toSorted(([, a], [, b]) => a.last.number - b.last.number);
      if (stalest !== undefined) this.#lines.delete(stalest[0]);
    }
    const line = { ...position, ...wordsOf(entry), longestMs, rule, count: 1, last: position };
    // The copy lets the engine free the large string that the text was cut from.
    this.#lines.set(Buffer.from(kind).toString(), line);
  }

  /** A start that succeeds has overcome its errors. A rule has its own way to tell when its problem is over. */
  dropUnknown(): void {
    for (const [kind, { rule }] of this.#lines) if (rule === undefined) this.#lines.delete(kind);
  }
}
