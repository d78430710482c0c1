import type { AdviceText } from '../io/adviser.ts';
import { type Advice, type FileSystem, messageOf } from '../../base/index.ts';
import { ClientError } from '../../client/index.ts';
import type { EncryptionConfig } from '../../ecosystem/kubernetes/index.ts';
import type { Activity, Change } from './activity.ts';
import { type Line, type Span, span, wrapLine } from './line.ts';
import { Scroll } from './scroll.ts';
import type { Sizes } from './sizes.ts';
import type { Source } from './source.ts';
import type { Size } from './terminal.ts';

/** The parts of the browser that views may use. */
export interface Host {
  readonly adviceText: AdviceText;
  readonly source: Source;
  /** Undefined when browsing a snapshot or an earlier revision. */
  readonly activity: Activity | undefined;
  readonly encryption: EncryptionConfig | undefined;
  /** The path that `encryption` was read from. */
  readonly encryptionConfig: string | undefined;
  /** The file system to which values are saved. */
  readonly files: FileSystem;
  readonly sizes: Sizes;
  /** Whether key lists show the size of each entry. */
  showsSizes: boolean;
  open(view: View): void;
  /** Reads a line of text at the bottom of the screen. */
  prompt(label: string, onAnswer: (text: string) => void): void;
  /** Shows a message until the next keystroke. */
  notify(message: Span): void;
  /** Sends a text to the terminal's clipboard. */
  copy(text: Uint8Array): void;
  redraw(): void;
}

/**
 * The time between reloads is this multiple of the last load's duration, so that a busy prefix does not overload the
 * server.
 */
const RELOAD_PAUSE_FACTOR = 10;

export const errorText = (error: unknown): string =>
  error instanceof ClientError ? error.summary() : messageOf(error);

/** One screen of the key browser. The browser keeps a stack of views, so that the user can go back. */
export abstract class View {
  abstract readonly title: string;
  /** The keyboard shortcuts of this view, shown in the last line. */
  abstract readonly hints: string;
  error: string | undefined;
  isLoading = false;
  /** Whether the cluster has changed since the view was loaded. */
  isStale = false;
  /** Whether a reload reads only what is new, so that it need not wait after a long load. */
  protected readonly reloadsOnlyChanges: boolean = false;
  protected readonly host: Host;
  protected readonly scroll = new Scroll();
  #loading = new AbortController();
  #reloadAtMs = 0;

  constructor(host: Host) {
    this.host = host;
  }

  /** The command line that prints what the view shows. */
  abstract command(): Advice;
  abstract lines(size: Size): Line[];
  /** Returns false if the key has no use in this view. */
  abstract onKey(key: string): boolean;
  protected abstract fetch(signal: AbortSignal): Promise<void>;

  /** The prefix whose changes the view needs. Undefined keeps the prefix of the previous view. */
  get watchedPrefix(): Uint8Array | undefined {
    return undefined;
  }

  isAffectedBy(_change: Change): boolean {
    return false;
  }

  load(): void {
    this.close();
    this.#loading = new AbortController();
    void this.#load(this.#loading.signal);
  }

  /** Reloads at the user's request, without using cached data. */
  reload(): void {
    this.load();
  }

  /** Called when the user returns to the view. */
  resume(): void {
    this.reloadIfStale();
  }

  reloadIfStale(): void {
    if (this.isStale && !this.isLoading && performance.now() >= this.#reloadAtMs) this.load();
  }

  close(): void {
    this.#loading.abort();
  }

  async #load(signal: AbortSignal): Promise<void> {
    const startMs = performance.now();
    this.isLoading = true;
    this.isStale = false;
    const error = await this.fetch(signal).then(() => undefined, errorText);
    if (signal.aborted) return;
    this.error = error;
    this.isLoading = false;
    this.#reloadAtMs =
      error === undefined && !this.reloadsOnlyChanges
        ? startMs + RELOAD_PAUSE_FACTOR * (performance.now() - startMs)
        : 0;
    this.host.redraw();
  }
}

const textOf = (line: Line): string => line.map(({ text }) => text).join('');

/** A view of text, which is wrapped, scrolled and searched. */
export abstract class TextView extends View {
  #text: readonly Line[] = [];
  /** The rows of each line of the text. */
  #wrapped: readonly (readonly Line[])[] = [];
  #rows: readonly Line[] = [];
  #wrappedWidth = 0;
  #search = '';
  /** The rows in which the search text begins, in ascending order. */
  #matches: readonly number[] = [];
  #foundRow = -1;

  protected setText(text: readonly Line[]): void {
    this.#text = text;
    this.#wrappedWidth = 0;
    this.host.redraw();
  }

  lines({ width, height }: Size): Line[] {
    if (width !== this.#wrappedWidth) {
      this.#wrapped = this.#text.map((line) => [...wrapLine(line, width)]);
      this.#rows = this.#wrapped.flat();
      this.#matches = matchingRows(this.#wrapped, this.#search);
    }
    this.#wrappedWidth = width;
    return this.scroll
      .text(this.#rows, height)
      .map((row, at) =>
        this.#matches.includes(this.scroll.position + at) ? row.map(({ text }) => span(text, 'inverse')) : row,
      );
  }

  onKey(key: string): boolean {
    if (key === '/') this.host.prompt('Find: ', (text) => this.#find(text, 0));
    else if (key === 'n' && this.#search !== '')
      this.#find(this.#search, Math.max(this.#foundRow + 1, this.scroll.position));
    else {
      this.#foundRow = -1;
      return this.scroll.move(key, this.#rows.length);
    }
    return true;
  }

  /** After the last match, the search continues with the first match. */
  #find(search: string, from: number): void {
    this.#search = search;
    this.#matches = matchingRows(this.#wrapped, search);
    const at = Math.max(
      0,
      this.#matches.findIndex((row) => row >= from),
    );
    const row = this.#matches[at];
    if (row === undefined) return this.host.notify(span(`Not found: ${search}`, 'yellow'));
    this.#foundRow = row;
    this.scroll.position = row;
    this.host.notify(span(`Match ${at + 1} of ${this.#matches.length}. Press n for the next match.`, 'green'));
  }
}

/** Returns the numbers of the rows in which a text begins, in any case. The text may continue in the line's next rows. */
function matchingRows(lines: readonly (readonly Line[])[], search: string): number[] {
  if (search === '') return [];
  const wanted = search.toLowerCase();
  const found: number[] = [];
  let number = 0;
  for (const rows of lines) {
    const texts = rows.map((row) => textOf(row).toLowerCase());
    const whole = texts.join('');
    let start = 0;
    for (const { length } of texts) {
      if (whole.slice(start, start + length + wanted.length - 1).includes(wanted)) found.push(number);
      start += length;
      number++;
    }
  }
  return found;
}
