import { type Advice, prefixRange, printable } from '../../../base/index.ts';
import type { KeyHistory } from '../../../operations/history/index.ts';
import { type Change, signOf } from '../activity.ts';
import { commandsOn } from '../command-line.ts';
import { HistoryLoader, MAX_VERSIONS, omittedText } from '../history-loader.ts';
import { type Line, span } from '../line.ts';
import { shorten } from '../../printers/shorten.ts';
import { idOf } from '../source.ts';
import type { Size } from '../terminal.ts';
import { type Host, View } from '../view.ts';
import { HistoryView, SIGN_STYLES } from './key.ts';

type PastChange = Omit<Change, 'atMs'>;

const bytesOf = (id: string): Uint8Array => Buffer.from(id, 'latin1');
const nameOf = ({ key }: PastChange): string => printable(bytesOf(key));

/** A list of changes to several keys. Each line leads to the history of its key. */
export abstract class ChangeListView<Item extends PastChange> extends View {
  protected changes: readonly Item[] = [];

  get hints(): string {
    return this.changes.length > 0 ? 'enter history' : '';
  }

  onKey(key: string): boolean {
    const selected = this.changes[this.scroll.position];
    if ((key !== 'return' && key !== 'H') || !selected) return this.scroll.move(key, this.changes.length);
    this.host.open(new HistoryView(this.host, bytesOf(selected.key)));
    return true;
  }

  protected changeLines(size: Size, timeOf: (change: Item) => string = () => ''): Line[] {
    const names = this.scroll.visible(this.changes, size.height).map(nameOf);
    return this.scroll.list(this.changes, size, (change, width) => {
      const [when, sign] = [`${timeOf(change)}r${change.revision} `, `${change.sign} `];
      const name = shorten(nameOf(change), width - when.length - sign.length, names);
      return [span(when, 'dim'), span(sign, SIGN_STYLES[change.sign]), span(name)];
    });
  }
}

/** The latest changes of the keys below a prefix, the newest first. It shows no values, and so no secrets. */
export class PrefixHistoryView extends ChangeListView<PastChange> {
  readonly title: string;
  readonly #prefix: Uint8Array;
  readonly #loader: HistoryLoader;
  #remarks: readonly Line[] = [];

  constructor(host: Host, prefix: Uint8Array) {
    super(host);
    this.title = `History of ${prefix.length === 0 ? 'all keys' : `the keys below ${printable(prefix)}`}`;
    this.#prefix = prefix;
    this.#loader = new HistoryLoader(host, prefixRange(prefix), false);
  }

  command(): Advice {
    return commandsOn(this.host, this.#prefix).prefixHistory(MAX_VERSIONS);
  }

  lines(size: Size): Line[] {
    const height = size.height - this.#remarks.length;
    return this.#loader.lines(size) ?? [...this.#remarks, ...this.changeLines({ ...size, height })];
  }

  override onKey(key: string): boolean {
    return this.#loader.takesConsent(key, this) || super.onKey(key);
  }

  override reload(): void {
    this.#loader.forget();
    super.reload();
  }

  protected async fetch(signal: AbortSignal): Promise<void> {
    const history = await this.#loader.load(signal);
    this.changes = [...history.events].flatMap((event) =>
      event.kv ? [{ key: idOf(event.kv.key), sign: signOf(event), revision: event.kv.mod_revision }] : [],
    );
    this.#remarks = remarksOn(history);
  }
}

function remarksOn(history: KeyHistory): Line[] {
  const { events, omitted, compactRevision, warnings } = history;
  return [
    ...warnings.map(({ text }) => [span(text, 'yellow')]),
    ...(events.length === 0 ? [[span('No changes.')]] : []),
    ...(omitted > 0 ? [[span(omittedText(history, 'changes'), 'dim')]] : []),
    ...(compactRevision > 0n ? [[span(`The history up to r${compactRevision} is compacted.`, 'dim')]] : []),
  ];
}
