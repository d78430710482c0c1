import { type AdviceText } from '../io/adviser.ts';
import { type FileSystem, sleep, whenAborted } from '../../base/index.ts';
import { counted } from '../../base/text/plural.ts';
import type { EncryptionConfig } from '../../ecosystem/kubernetes/index.ts';
import { Activity, type Change } from './activity.ts';
import { findFirstLevel, type FirstLevel } from './first-level.ts';
import { fit, type Line, type Span, span, wrapLine } from './line.ts';
import { whyUnused } from './shortcuts.ts';
import { shorten } from '../printers/shorten.ts';
import { Sizes } from './sizes.ts';
import { idOf, type LiveSource, type Source } from './source.ts';
import { openTerminal, type Terminal } from './terminal.ts';
import { errorText, type Host, type View } from './view.ts';
import { HelpView } from './views/help.ts';
import { LevelView } from './views/level.ts';
import { MembersView } from './views/members.ts';

const FRAME_MS = 30;
const PING_MS = 1000;
/** The footer must fit a command with three certificate paths, which takes four rows on an 80-column terminal. */
const MAX_FOOTER_ROWS = 5;
const ALIASES: Readonly<Record<string, string>> = {
  right: 'return',
  l: 'return',
  escape: 'left',
  backspace: 'left',
  h: 'left',
};

export interface BrowserOptions {
  /** If it is empty, the browser starts at the level where the keys differ. */
  readonly prefix: Uint8Array;
  readonly encryption: EncryptionConfig | undefined;
  readonly encryptionConfig: string | undefined;
  readonly files: FileSystem;
  readonly hasColor: boolean;
  readonly adviceText: AdviceText;
  readonly signal: AbortSignal;
}

/** Runs the key browser on a cluster or a snapshot until the user quits or the abort signal fires. */
export async function browse(source: Source, options: BrowserOptions): Promise<void> {
  const given = { prefix: options.prefix, watchedPrefix: options.prefix, keysOutside: 0 };
  // After an error the browser starts at the top level, whose screen shows the error if it lasts.
  const start = options.prefix.length > 0 ? given : await findStart(source, options.signal).catch(() => given);
  if (!options.signal.aborted) await new Browser(source, start, options).run(options.signal);
}

interface Start extends FirstLevel {
  readonly watchedPrefix: Uint8Array;
}

/**
 * The first screen stands for all keys, so it watches all keys if the user may read them. A client that creates and
 * deletes keys may write outside the prefix that the current keys share.
 */
async function findStart(source: Source, signal: AbortSignal): Promise<Start> {
  const all = new Uint8Array(0);
  const [level, revision] = await Promise.all([findFirstLevel(source, signal), source.cluster?.ping(all)]);
  return { ...level, watchedPrefix: revision === undefined ? level.prefix : all };
}

/** Holds the stack of views, handles the keystrokes that work in all views, and draws the header and footer. */
class Browser implements Host {
  readonly source: Source;
  readonly activity: Activity | undefined;
  readonly encryption: EncryptionConfig | undefined;
  readonly encryptionConfig: string | undefined;
  readonly files: FileSystem;
  readonly sizes: Sizes;
  showsSizes = false;
  readonly #terminal: Terminal;
  readonly adviceText: AdviceText;
  readonly #ended = new AbortController();
  /** The views to go back to. */
  readonly #parents: View[] = [];
  #view: View;
  /** The prefix of the key list that was shown last. */
  #prefix: Uint8Array;
  #watchedPrefix: Uint8Array;
  #prompt: { readonly label: string; readonly typed: string[]; readonly onAnswer: (text: string) => void } | undefined;
  #notice: Span | undefined;
  #revision: bigint | undefined;
  #connectionError: string | undefined;
  #frame: NodeJS.Timeout | undefined;

  constructor(
    source: Source,
    { prefix, watchedPrefix, keysOutside }: Start,
    { encryption, encryptionConfig, files, hasColor, adviceText }: BrowserOptions,
  ) {
    this.source = source;
    this.adviceText = adviceText;
    this.encryption = encryption;
    this.encryptionConfig = encryptionConfig;
    this.files = files;
    const watched = source.past ? undefined : source.cluster;
    this.activity = watched && new Activity(watched, (change) => this.#markStale(change));
    this.sizes = new Sizes(idOf(source.delimiter));
    this.#prefix = prefix;
    this.#watchedPrefix = watchedPrefix;
    this.#view = new LevelView(this, prefix, '', watchedPrefix);
    if (keysOutside > 0) {
      const keys = counted(keysOutside, 'key is', 'keys are');
      this.#notice = span(`${keys} outside this prefix. Press ← to go up.`, 'dim');
    }
    this.#terminal = openTerminal(hasColor, {
      onKey: (key) => {
        this.#onKey(key);
        this.redraw();
      },
      onResize: () => this.redraw(),
      onEnd: () => this.#ended.abort(),
    });
  }

  async run(signal: AbortSignal): Promise<void> {
    try {
      signal.throwIfAborted();
      this.#show(this.#view).load();
      if (this.source.cluster) void this.#monitor(this.source.cluster);
      await Promise.race([signal, this.#ended.signal].map(whenAborted));
    } finally {
      this.#ended.abort();
      clearTimeout(this.#frame);
      this.activity?.stop();
      for (const view of [...this.#parents, this.#view]) view.close();
      this.#terminal.close();
    }
  }

  open(view: View): void {
    this.#parents.push(this.#view);
    this.#show(view).load();
  }

  prompt(label: string, onAnswer: (text: string) => void): void {
    this.#prompt = { label, typed: [], onAnswer };
  }

  notify(message: Span): void {
    this.#notice = message;
  }

  copy(text: Uint8Array): void {
    this.#terminal.copy(text);
  }

  redraw(): void {
    if (this.#ended.signal.aborted) return;
    this.#frame ??= setTimeout(() => {
      this.#frame = undefined;
      this.#terminal.draw(this.#lines());
    }, FRAME_MS);
  }

  #show(view: View): View {
    this.#view = view;
    if (view instanceof LevelView) this.#prefix = view.prefix;
    this.#watchedPrefix = view.watchedPrefix ?? this.#watchedPrefix;
    this.activity?.follow(this.#watchedPrefix);
    this.redraw();
    return view;
  }

  get #canGoBack(): boolean {
    return this.#parents.length > 0 || this.#prefix.length > 0;
  }

  #back(): void {
    const parent = this.#parents.pop();
    this.#view.close();
    if (parent) this.#show(parent).resume();
    else this.#show(new LevelView(this, parentOf(this.#prefix, this.source.delimiter))).load();
  }

  #onKey(typed: string): void {
    const key = ALIASES[typed] ?? typed;
    const { cluster } = this.source;
    const prompt = this.#prompt;
    this.#notice = undefined;
    if (key === 'ctrl-c' || (key === 'q' && !prompt)) this.#ended.abort();
    else if (prompt) {
      if (typed === 'return' || typed === 'escape') this.#prompt = undefined;
      if (typed === 'return' && prompt.typed.length > 0) prompt.onAnswer(prompt.typed.join(''));
      if (typed === 'backspace') prompt.typed.pop();
      if (/^.$/u.test(typed)) prompt.typed.push(typed);
    } else if (key === 'left' && this.#canGoBack) this.#back();
    else if (key === 'r') this.#view.reload();
    else if (key === '?' && this.#view instanceof HelpView) this.#back();
    else if (key === '?') this.open(new HelpView(this));
    else if (key === 'm' && cluster && !(this.#view instanceof MembersView)) this.open(new MembersView(this, cluster));
    // The terminal handles Ctrl-L, and reports a key that it does not know without a name.
    else if (!this.#view.onKey(key) && key !== 'ctrl-l' && key !== '') this.#notice = span(whyUnused(key), 'yellow');
  }

  #markStale(change?: Change): void {
    if (change === undefined) this.sizes.forget('');
    for (const view of [...this.#parents, this.#view])
      view.isStale ||= change === undefined || view.isAffectedBy(change);
  }

  /**
   * A watch reports no error while the cluster is unreachable, so this sends reads to check that the screen is up to
   * date.
   */
  async #monitor(cluster: LiveSource): Promise<void> {
    const { signal } = this.#ended;
    while (!signal.aborted) {
      try {
        const revision = await cluster.ping(this.#prefix);
        if (signal.aborted) return;
        // The cluster may have been restored meanwhile, and a resumed watch would then wait for a future revision.
        if (this.#connectionError !== undefined || (revision !== undefined && revision < (this.#revision ?? 0n))) {
          this.activity?.stop();
          this.activity?.follow(this.#watchedPrefix);
          this.#markStale();
        }
        this.#revision = revision;
        this.#connectionError = undefined;
        this.#view.reloadIfStale();
      } catch (error) {
        this.#connectionError = errorText(error);
      }
      this.activity?.dropOld();
      this.redraw();
      await sleep(PING_MS, signal);
    }
  }

  #lines(): Line[] {
    const { width, height } = this.#terminal.size;
    const view = this.#view;
    const { past } = this.source;
    const latest = this.#revision === undefined ? '' : ` ${past ? 'now ' : ''}r${this.#revision}`;
    const state = `${view.isLoading ? ' loading…' : ''}${past ? ` PAST r${past.revision}${latest && ','}` : ''}${latest} `;
    const name = shorten(this.source.name, width - state.length - 1);
    const bar = [...fit([span(` ${name}`, 'inverse')], width - state.length), span(state)];
    const header = [bar.map(({ text }) => span(text, 'inverse')), [span(shorten(view.title, width), 'bold')]];
    const hints = [view.hints.trim(), this.#canGoBack && '← back', !(view instanceof HelpView) && '? help', 'q quit'];
    const error =
      this.#connectionError === undefined
        ? view.error
        : `no connection, the screen may be outdated: ${this.#connectionError}`;
    const footer = [
      ...(error === undefined ? [] : [[span(`Error: ${error}`, 'red')]]),
      ...(this.#notice ? [[this.#notice]] : []),
      [span('$ ', 'dim'), span(this.adviceText(view.command()), 'green')],
      this.#prompt
        ? [span(this.#prompt.label, 'bold'), span(`${this.#prompt.typed.join('')}_`)]
        : [span(hints.filter(Boolean).join('  '), 'dim')],
    ].flatMap((line) => footerRows(line, width));
    const rows = Math.max(2, height - header.length - footer.length);
    const body = view.lines({ width, height: rows });
    return [...header, ...Array.from({ length: rows }, (_, row) => body[row] ?? []), ...footer];
  }
}

/** Wraps the footer. Text beyond the row limit is appended to the last row, which is then cut off with an ellipsis. */
function footerRows(line: Line, width: number): Line[] {
  const rows = [...wrapLine(line, width)];
  return rows.length <= MAX_FOOTER_ROWS
    ? rows
    : [...rows.slice(0, MAX_FOOTER_ROWS - 1), rows.slice(MAX_FOOTER_ROWS - 1).flat()];
}

function parentOf(prefix: Uint8Array, delimiter: Uint8Array): Uint8Array {
  const at = delimiter.length === 0 ? -1 : idOf(prefix).slice(0, -1).lastIndexOf(idOf(delimiter));
  return prefix.subarray(0, at < 0 ? 0 : at + delimiter.length);
}
