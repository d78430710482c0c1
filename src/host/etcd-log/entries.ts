/** Finds the entries in the lines of a file: joins lines that were split or wrapped, and splits lines that were joined. */
import { type Entry, parseEntry } from './entry.ts';
import { MAX_LINE_LENGTH } from './text-lines.ts';
import { type Unwrapped, unwrap } from './wrappers.ts';

export interface PlacedEntry {
  readonly entry: Entry;
  readonly wrapper: Unwrapped;
  /** The number of the entry's first line. */
  readonly number: number;
}

/** A shorter line was not wrapped by a terminal or a mail program. */
const MIN_WRAP_WIDTH = 60;
/** What Go's runtime and flag parser, shells and supervisors write at the beginning of a line. */
const OWN_LINE =
  /^(?:panic: |fatal error: |runtime: |goroutine \d|unexpected fault|\[signal |SIG[A-Z]+: |flag (?:provided|needs)|invalid (?:boolean )?value |[Uu]sage:|Error: |\[WARNING\]|[$#] |\S+ exited with code |\S+\.service: |(?:St\w+|Failed to start) \S+\.service\b|-- |\S+\(.*\)$|\S+\.go:\d+)/;
/** Where another entry begins, in a paste that has lost its line breaks. */
const NEXT_ENTRY =
  /(?<=\}(?:\\n)?)\s*(?=\{\\?"level\\?":)|(?<=[^\s\d]|\w)(?: |\\n)(?=\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{6} [CEWNID] \| )/;

export class EntryReader {
  readonly #onEntry: (entry: PlacedEntry) => void;
  readonly #nowMs: number;
  #number = 0;
  /** The last entry, which the next line may continue. */
  #held: PlacedEntry | undefined;
  #continuation = '';
  #lastWidth = 0;
  #isPartial = false;

  constructor(nowMs: number, onEntry: (entry: PlacedEntry) => void) {
    this.#nowMs = nowMs;
    this.#onEntry = onEntry;
  }

  get lineCount(): number {
    return this.#number;
  }

  add(raw: string): void {
    this.#number++;
    const wrapper = unwrap(raw, this.#nowMs);
    const entry = parseEntry(wrapper);
    if (this.#isPartial || this.#continues(wrapper, entry)) {
      if (this.#continuation.length < MAX_LINE_LENGTH) this.#continuation += wrapper.text;
    } else {
      this.flush();
      if (wrapper.text !== '') this.#held = { entry, wrapper, number: this.#number };
    }
    this.#isPartial = wrapper.isPartial === true && this.#held !== undefined;
    this.#lastWidth = raw.length;
  }

  flush(): void {
    if (this.#held === undefined) return;
    const { wrapper, entry, number } = this.#held;
    const text = wrapper.text + this.#continuation;
    const isJoined = this.#continuation !== '';
    this.#held = undefined;
    this.#continuation = '';
    const parts = mayHoldSeveral(text) ? text.split(NEXT_ENTRY) : [text];
    if (!isJoined && parts.length === 1) this.#onEntry({ entry, wrapper, number });
    else for (const part of parts) this.#onEntry({ entry: parseEntry({ ...wrapper, text: part }), wrapper, number });
  }

  #continues(wrapper: Unwrapped, entry: Entry): boolean {
    const held = this.#held;
    if (held === undefined || wrapper.isFramed === true || wrapper.text === '') return false;
    if (wrapper.origin !== '' && wrapper.origin !== held.wrapper.origin) return false;
    const isOpenJson = held.entry.isCut && !/["\d\]el]\s*\}\s*$/.test(this.#continuation.slice(-20));
    // The rest of a wrapped line can have a message, but it has no level.
    if (isOpenJson)
      return entry.level === undefined && !/^(?:panic: |goroutine \d|flag provided|\{$)/.test(wrapper.text);
    if (entry.writer !== 'unknown' || 'msg' in held.entry.fields || OWN_LINE.test(wrapper.text)) return false;
    const isLogLine =
      held.entry.writer !== 'unknown' || held.wrapper.isFramed === true || held.entry.text.startsWith('panic: ');
    return isLogLine && wrapper.origin === '' && this.#lastWidth >= MIN_WRAP_WIDTH;
  }
}

/** etcd 3.3 does not escape a key that looks like the beginning of an entry, so a line with a key is not split. */
const mayHoldSeveral = (text: string): boolean =>
  text.includes('"level', 12) || (text.includes(' | ', 60) && !text.includes('key:'));
