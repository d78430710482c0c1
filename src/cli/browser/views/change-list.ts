import { printable, prefixRange } from '../../../base/index.ts';
import type { KeyHistory } from '../../../operations/history/index.ts';
import { type Change, signOf } from '../activity.ts';
import { commandsOn } from '../command-line.ts';
import { type Line, span } from '../line.ts';
import { shorten } from '../shorten.ts';
import { idOf } from '../source.ts';
import type { Size } from '../terminal.ts';
import { type Host, View } from '../view.ts';
import { HistoryView, MAX_VERSIONS, SIGN_STYLES } from './key.ts';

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
  #remarks: readonly Line[] = [];

  constructor(host: Host, prefix: Uint8Array) {
    super(host);
    this.title = `History of ${prefix.length === 0 ? 'all keys' : `the keys below ${printable(prefix)}`}`;
    this.#prefix = prefix;
  }

  command(): string {
    return commandsOn(this.host, this.#prefix).prefixHistory(MAX_VERSIONS);
  }

  lines({ width, height }: Size): Line[] {
    return [...this.#remarks, ...this.changeLines({ width, height: height - this.#remarks.length })];
  }

  protected async fetch(signal: AbortSignal): Promise<void> {
    const history = await this.host.source
      .keys(signal)
      .history(prefixRange(this.#prefix), { limit: MAX_VERSIONS, withPrevious: false });
    signal.throwIfAborted();
    this.changes = [...history.events].flatMap((event) =>
      event.kv ? [{ key: idOf(event.kv.key), sign: signOf(event), revision: event.kv.mod_revision }] : [],
    );
    this.#remarks = remarksOn(history);
  }
}

const remarksOn = ({ events, omitted, compactRevision, warnings }: KeyHistory): Line[] => [
  ...warnings.map((warning) => [span(warning, 'yellow')]),
  ...(events.length === 0 ? [[span('No changes.')]] : []),
  ...(omitted > 0 ? [[span(`${omitted} older changes are not shown.`, 'dim')]] : []),
  ...(compactRevision > 0n ? [[span(`The history before r${compactRevision} is compacted.`, 'dim')]] : []),
];
