import { equalBytes, formatSize, printable, shellWord, utf8Decode } from '../../../base/index.ts';
import type { ListEntry } from '../../../operations/list/index.ts';
import type { Change } from '../activity.ts';
import { commandsOn } from '../command-line.ts';
import { fit, type Line, span } from '../line.ts';
import { idOf } from '../source.ts';
import type { Size } from '../terminal.ts';
import { type Host, View } from '../view.ts';
import { ChangesView } from './changes.ts';
import { HistoryView, ValueView } from './key.ts';

/** The entries that are loaded at first. The number doubles whenever the selection reaches the last one. */
const FIRST_ENTRIES = 2000;
const COLUMN_WIDTH = 10;

/** One level of the tree, or the keys below it that contain a text. */
export class LevelView extends View {
  readonly prefix: Uint8Array;
  readonly title: string;
  readonly hints: string;
  readonly #search: string;
  #entries: readonly ListEntry[] = [];
  #limit = FIRST_ENTRIES;
  #hasMore = false;
  #showsSizes = false;
  #sizes: ReadonlyMap<string, number> | undefined;

  constructor(host: Host, prefix: Uint8Array, search = '') {
    super(host);
    this.prefix = prefix;
    this.#search = search;
    this.title = (printable(prefix) || 'All keys') + (search && `, with "${search}"`);
    this.hints = search ? 'H history' : `/ search  s sizes  H history${host.activity ? '  w changes  m members' : ''}`;
  }

  command(): string {
    const { all, du, ls } = commandsOn(this.host.source, this.prefix);
    if (this.#search) return `${all} | grep -iFe ${shellWord(this.#search)}`;
    return this.#showsSizes ? du : ls;
  }

  /** Searches and sizes read the whole prefix, so they are only repeated on request. */
  override isAffectedBy({ key, sign }: Change): boolean {
    return sign !== '~' && !this.#search && !this.#showsSizes && key.startsWith(idOf(this.prefix));
  }

  lines({ width, height }: Size): Line[] {
    const { activity, source } = this.host;
    const rates =
      activity?.problem === undefined
        ? activity?.rates(idOf(this.prefix), this.#search ? '' : idOf(source.delimiter))
        : undefined;
    const sizes = this.#sizes;
    const row = (name: Line, keys: string, size: string, rate: string): Line => {
      const cells = [keys, ...(sizes ? [size] : []), ...(rates ? [rate] : [])]
        .map((cell) => cell.padStart(COLUMN_WIDTH))
        .join('');
      return [...fit(name, Math.max(COLUMN_WIDTH, width - 2 - cells.length)), span(cells)];
    };
    const rows = this.scroll.list(this.#entries, { width, height: height - 1 }, ({ name, isPrefix, keys }) => {
      const label = span(
        printable(name.subarray(this.prefix.length)) || printable(name),
        isPrefix ? 'cyan' : undefined,
      );
      const id = idOf(name);
      return row(
        [label],
        isPrefix ? `${keys ?? ''}` : '',
        formatSize(BigInt(sizes?.get(id) ?? 0)),
        rates?.get(id)?.toFixed(1) ?? '',
      );
    });
    const count = `${this.#hasMore ? 'first ' : ''}${this.#entries.length}`;
    const head = [span('  '), ...row([span(`NAME (${count})`)], 'KEYS', 'SIZE', 'WRITES/S')].map(({ text }) =>
      span(text, 'dim'),
    );
    const isEmpty = rows.length === 0 && !this.isLoading && this.error === undefined;
    return [head, ...(isEmpty ? [[span('  No keys.')]] : rows)];
  }

  onKey(key: string): void {
    const { host, prefix } = this;
    const selected = this.#entries[this.scroll.position];
    if (key === 'return' && selected) host.open(new (selected.isPrefix ? LevelView : ValueView)(host, selected.name));
    else if (key === 'H' && selected?.isPrefix === false) host.open(new HistoryView(host, selected.name));
    else if (key === '/') host.prompt('Search keys: ', (text) => host.open(new LevelView(host, prefix, text)));
    else if (key === 'w' && host.activity) host.open(new ChangesView(host, host.activity, prefix));
    else if (key === 's' && !this.#search) {
      this.#showsSizes = !this.#showsSizes;
      this.load();
    } else this.#move(key);
  }

  #move(key: string): void {
    this.scroll.move(key, this.#entries.length);
    if (!this.#hasMore || this.isLoading || this.scroll.position < this.#entries.length - 1) return;
    this.#limit *= 2;
    this.load();
  }

  protected async fetch(signal: AbortSignal): Promise<void> {
    const { source } = this.host;
    const sizes = this.#showsSizes ? await source.sizes(this.prefix, signal) : undefined;
    const search = this.#search.toLowerCase();
    const entries: ListEntry[] = [];
    // The first entries are shown while the others are counted.
    if (this.#entries.length === 0) this.#entries = entries;
    let hasMore = false;
    for await (const entry of source.list(this.prefix, search ? Number.POSITIVE_INFINITY : 1, signal)) {
      if (!utf8Decode(entry.name).toLowerCase().includes(search)) continue;
      // The largest entry may be the last.
      hasMore = sizes === undefined && entries.length === this.#limit;
      if (hasMore) break;
      entries.push({ name: Buffer.from(entry.name), isPrefix: entry.isPrefix, keys: entry.keys });
      this.host.redraw();
    }
    signal.throwIfAborted();
    this.#hasMore = hasMore;
    this.#show(sizes ? largestFirst(entries, sizes) : entries, sizes);
  }

  /** Keeps the selection, unless the order changes. */
  #show(entries: readonly ListEntry[], sizes: ReadonlyMap<string, number> | undefined): void {
    const selected = this.#entries[this.scroll.position];
    const isReordered = (sizes === undefined) !== (this.#sizes === undefined);
    const position = isReordered || !selected ? 0 : entries.findIndex(({ name }) => equalBytes(name, selected.name));
    if (position >= 0) this.scroll.position = position;
    this.#entries = entries;
    this.#sizes = sizes;
  }
}

const largestFirst = (entries: readonly ListEntry[], sizes: ReadonlyMap<string, number>): ListEntry[] =>
  entries.map((entry) => ({ ...entry, size: sizes.get(idOf(entry.name)) ?? 0 })).sort((a, b) => b.size - a.size);
