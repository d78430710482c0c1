import { pipeline } from '../../../base/advice/printed-chain.ts';
import { type Advice, equalBytes, formatSize, printable, shellWord, utf8Decode } from '../../../base/index.ts';
import type { ListEntry } from '../../../operations/list/index.ts';
import { displayWidth } from '../../printers/table/width.ts';
import type { Change } from '../activity.ts';
import { commandsOn } from '../command-line.ts';
import { fit, type Line, span } from '../line.ts';
import { shorten } from '../../printers/shorten.ts';
import { keySizes, type LevelSizes } from '../sizes.ts';
import { idOf, type Source } from '../source.ts';
import type { Size } from '../terminal.ts';
import { type Host, View } from '../view.ts';
import { PrefixHistoryView } from './change-list.ts';
import { ChangesView } from './changes.ts';
import { HistoryView, ValueView } from './key.ts';

/** The number of entries that are loaded at first. It doubles whenever the selection reaches the last entry. */
const FIRST_ENTRIES = 2000;
const COLUMN_WIDTH = 10;
const NAME_WIDTH = 24;
const BAR_WIDTH = { min: 12, max: 50 };
const DELETED = ' (deleted)';

/** Lists one level of the key tree, or the keys below a prefix that match a search text. */
export class LevelView extends View {
  readonly prefix: Uint8Array;
  readonly #watchedPrefix: Uint8Array;
  readonly #search: string;
  #entries: readonly ListEntry[] = [];
  #nameWidth = NAME_WIDTH;
  #limit = FIRST_ENTRIES;
  #hasMore = false;
  /** Set while the entries are sorted by size. */
  #sizes: LevelSizes | undefined;
  #totalBytes = 0;
  /** When browsing an earlier revision: the entries that have been deleted since. */
  #deleted: ReadonlySet<string> = new Set();
  /**
   * Whether the user has moved the selection. If true, the same entry stays selected when the list is sorted. If false,
   * the first row stays selected.
   */
  #isChosen = false;

  /** @param watchedPrefix the keys whose changes `w` shows */
  constructor(host: Host, prefix: Uint8Array, search = '', watchedPrefix = prefix) {
    super(host);
    this.prefix = prefix;
    this.#search = search;
    this.#watchedPrefix = watchedPrefix;
  }

  override get watchedPrefix(): Uint8Array {
    return this.#watchedPrefix;
  }

  get hints(): string {
    const { activity, source } = this.host;
    const live = `${activity ? '  w changes' : ''}${source.cluster ? '  m members' : ''}`;
    return this.#search ? 'H history' : `/ search  s sizes  H history${live}`;
  }

  get title(): string {
    const total = this.#sizes ? `  ${formatSize(BigInt(this.#totalBytes))}` : '';
    return (printable(this.prefix) || 'All keys') + (this.#search && `, with "${this.#search}"`) + total;
  }

  get #showsSizes(): boolean {
    return this.host.showsSizes && !this.#search;
  }

  command(): Advice {
    const { all, du, ls } = commandsOn(this.host, this.prefix);
    if (this.#search) return pipeline(all, `grep -iFe ${shellWord(this.#search)}`);
    return this.#showsSizes ? du : ls;
  }

  /** A search or a size measurement reads the whole prefix, so it is repeated only when the user asks for a reload. */
  override isAffectedBy({ key, sign }: Change): boolean {
    return sign !== '~' && !this.#search && this.#sizes === undefined && key.startsWith(idOf(this.prefix));
  }

  override reload(): void {
    if (this.#showsSizes) this.host.sizes.forget(idOf(this.prefix));
    this.load();
  }

  override resume(): void {
    if (this.#showsSizes === (this.#sizes === undefined)) this.load();
    else super.resume();
  }

  lines({ width, height }: Size): Line[] {
    const { activity, source } = this.host;
    const rates =
      activity?.problem === undefined
        ? activity?.rates(idOf(this.prefix), this.#search ? '' : idOf(source.delimiter))
        : undefined;
    const sizes = this.#sizes;
    const hasCounts = this.#entries.some(({ isPrefix }) => isPrefix);
    const free = width - 2 - COLUMN_WIDTH * ((hasCounts ? 1 : 0) + (sizes ? 1 : 0) + (rates ? 1 : 0));
    const barWidth = sizes ? Math.max(BAR_WIDTH.min, Math.min(BAR_WIDTH.max, free - this.#nameWidth)) : 0;
    const nameWidth = Math.max(COLUMN_WIDTH, Math.min(this.#nameWidth, free - barWidth));
    const row = (name: Line, keys: string, size: string, share: number, rate: string): Line => [
      ...fit(name, nameWidth),
      ...(hasCounts ? [span(keys.padStart(COLUMN_WIDTH))] : []),
      ...(sizes ? [span(size.padStart(COLUMN_WIDTH)), span(` ${bar(share, barWidth - 1)}`, 'green')] : []),
      ...(rates ? [span(rate.padStart(COLUMN_WIDTH))] : []),
    ];
    const bytesOf = (entry: ListEntry | undefined): number => (entry && sizes?.get(idOf(entry.name))) ?? 0;
    const largest = Math.max(1, bytesOf(this.#entries[0]));
    const names = this.scroll.visible(this.#entries, height - 1).map((entry) => this.#nameOf(entry));
    const rows = this.scroll.list(this.#entries, { width, height: height - 1 }, (entry) =>
      row(
        this.#label(entry, nameWidth, names),
        entry.isPrefix ? `${entry.keys ?? ''}` : '',
        sizes?.has(idOf(entry.name)) ? formatSize(BigInt(bytesOf(entry))) : '',
        bytesOf(entry) / largest,
        rates?.get(idOf(entry.name))?.toFixed(1) ?? '',
      ),
    );
    const count = `${this.#hasMore ? 'first ' : ''}${this.#entries.length}`;
    const head = [span('  '), ...row([span(`NAME (${count})`)], 'KEYS', 'SIZE', 0, 'WRITES/S')].map(({ text }) =>
      span(text, 'dim'),
    );
    const isEmpty = rows.length === 0 && !this.isLoading && this.error === undefined;
    return [head, ...(isEmpty ? [[span('  No keys.')]] : rows)];
  }

  #nameOf({ name }: ListEntry): string {
    return printable(name.subarray(this.prefix.length)) || printable(name);
  }

  #label(entry: ListEntry, width: number, names: readonly string[]): Line {
    const name = this.#nameOf(entry);
    if (!this.#deleted.has(idOf(entry.name)))
      return [span(shorten(name, width, names), entry.isPrefix ? 'cyan' : undefined)];
    // A long name is shortened so that "(deleted)" stays visible.
    const free = Math.max(2, width - DELETED.length);
    return [...fit([span(shorten(name, free, names), 'red')], free), span(DELETED, 'red')];
  }

  onKey(key: string): boolean {
    const { host, prefix } = this;
    const { activity, source } = host;
    const selected = this.#entries[this.scroll.position];
    this.#isChosen = key !== 's';
    if (key === 'return' && selected) host.open(new (selected.isPrefix ? LevelView : ValueView)(host, selected.name));
    else if (key === 'H' && selected?.isPrefix === false) host.open(new HistoryView(host, selected.name));
    // A level without keys may still have a history.
    else if (key === 'H') host.open(new PrefixHistoryView(host, selected?.name ?? prefix));
    else if (key === '/') host.prompt('Search keys: ', (text) => host.open(new LevelView(host, prefix, text)));
    else if (key === 'w' && activity && source.cluster)
      host.open(new ChangesView(host, source.cluster, activity, this.#watchedPrefix));
    else if (key === 's' && !this.#search) {
      host.showsSizes = !host.showsSizes;
      this.reload();
    } else return this.#move(key);
    return true;
  }

  #move(key: string): boolean {
    if (!this.scroll.move(key, this.#entries.length)) return false;
    if (this.#hasMore && !this.isLoading && this.scroll.position >= this.#entries.length - 1) {
      this.#limit *= 2;
      this.load();
    }
    return true;
  }

  protected async fetch(signal: AbortSignal): Promise<void> {
    const showsSizes = this.#showsSizes;
    const known = showsSizes ? this.host.sizes.of(idOf(this.prefix)) : undefined;
    const entries: ListEntry[] = [];
    // While the list is loading, show the entries that have arrived so far. Skip that if cached sizes are about to
    // reorder the list.
    if (this.#entries.length === 0 && known === undefined) this.#entries = entries;
    let hasMore = false;
    let nameWidth = NAME_WIDTH;
    const search = this.#search.toLowerCase();
    for await (const entry of this.#list(this.host.source, signal)) {
      if (!utf8Decode(entry.name).toLowerCase().includes(search)) continue;
      // When sizes are shown, the entry limit does not apply, because sorting by size needs all entries.
      hasMore = !showsSizes && entries.length === this.#limit;
      if (hasMore) break;
      entries.push({ name: Buffer.from(entry.name), isPrefix: entry.isPrefix, keys: entry.keys });
      nameWidth = Math.max(nameWidth, displayWidth(this.#nameOf(entry)));
      this.#nameWidth = Math.max(this.#nameWidth, nameWidth);
      this.host.redraw();
    }
    const sizes = showsSizes ? await this.#sizesOf(entries, known, signal) : undefined;
    const deleted = await this.#deletedOf(entries, signal);
    signal.throwIfAborted();
    this.#hasMore = hasMore;
    this.#deleted = deleted;
    this.#nameWidth = nameWidth + (deleted.size > 0 ? DELETED.length : 0);
    this.#show(sizes ? largestFirst(entries, sizes) : entries, sizes);
  }

  get #depth(): number {
    return this.#search ? Number.POSITIVE_INFINITY : 1;
  }

  /**
   * Returns the size of each listed entry. Uses the cached sizes if no entry is missing from them, and otherwise reads
   * the keys again.
   */
  async #sizesOf(
    entries: readonly ListEntry[],
    known: LevelSizes | undefined,
    signal: AbortSignal,
  ): Promise<LevelSizes> {
    if (known && entries.every(({ name }) => known.has(idOf(name)))) return known;
    return this.host.sizes.measure(idOf(this.prefix), keySizes(this.host.source.keys(signal), this.prefix));
  }

  #list(source: Source, signal: AbortSignal): AsyncIterable<ListEntry> {
    const depth = this.#depth;
    return source.keys(signal).list({ prefix: this.prefix, delimiter: source.delimiter, depth, counts: depth === 1 });
  }

  /** @param entries in the order of their keys */
  async #deletedOf(entries: readonly ListEntry[], signal: AbortSignal): Promise<Set<string>> {
    const latest = this.host.source.past?.latest;
    const last = entries.at(-1);
    if (latest === undefined || last === undefined) return new Set();
    const deleted = new Set(entries.map(({ name }) => idOf(name)));
    for await (const { name } of this.#list(latest, signal)) {
      if (Buffer.compare(name, last.name) > 0) break;
      deleted.delete(idOf(name));
    }
    return deleted;
  }

  #show(entries: readonly ListEntry[], sizes: LevelSizes | undefined): void {
    const selected = this.#entries[this.scroll.position];
    const isReset = !this.#isChosen && (sizes === undefined) !== (this.#sizes === undefined);
    const position = isReset || !selected ? 0 : entries.findIndex(({ name }) => equalBytes(name, selected.name));
    if (position >= 0) this.scroll.position = position;
    this.#entries = entries;
    this.#sizes = sizes;
    this.#totalBytes = sizes ? entries.reduce((sum, { name }) => sum + (sizes.get(idOf(name)) ?? 0), 0) : 0;
  }
}

const largestFirst = (entries: readonly ListEntry[], sizes: LevelSizes): ListEntry[] =>
  entries.map((entry) => ({ ...entry, size: sizes.get(idOf(entry.name)) ?? 0 })).sort((a, b) => b.size - a.size);

/**
 * Draws a bar for a fraction from 0 to 1, in steps of half a column. It uses line characters, because block characters
 * would be unreadable in the highlighted row.
 */
function bar(share: number, width: number): string {
  const halves = Math.ceil(2 * share * width);
  return ('━'.repeat(Math.floor(halves / 2)) + (halves % 2 === 1 ? '╸' : '')).padEnd(width);
}
