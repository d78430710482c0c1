import { type Advice, formatSize, messageOf, printable, singleKey } from '../../../base/index.ts';
import { type DecodedValue, type Decoder, decoderFor } from '../../../ecosystem/kubernetes/index.ts';
import type { KeyHistory } from '../../../operations/history/index.ts';
import type { Event, KeyValue } from '../../../protocol/wire/index.ts';
import { managerText, valueChanges } from '../../printers/decoded/changes.ts';
import { diffLines } from '../../printers/decoded/line-diff.ts';
import { decodedText } from '../../printers/decoded/text.ts';
import { type Change, signOf } from '../activity.ts';
import { commandsOn } from '../command-line.ts';
import { type ExportedValue, exportedValue, forClipboard, saveValue } from '../export-value.ts';
import { HistoryLoader, omittedText } from '../history-loader.ts';
import { type Line, span, type Style } from '../line.ts';
import { hasManagedFields, isSecret, shownValue } from '../shown-value.ts';
import { idOf } from '../source.ts';
import type { Size } from '../terminal.ts';
import { type Host, TextView } from '../view.ts';

const HIDDEN: Line = [span('This value may be a secret. Press x to show it.', 'yellow')];
const ACTIONS = { '+': 'created', '~': 'changed', '-': 'deleted' } as const;

export const SIGN_STYLES: Readonly<Record<string, Style>> = { '+': 'green', '~': 'yellow', '-': 'red' };

const linesOf = (decoded: DecodedValue): string[] => decodedText(decoded).split('\n').slice(0, -1);

/** A view of one key. The user can show or hide secrets and managedFields without another request to the server. */
abstract class KeyView extends TextView {
  protected readonly key: Uint8Array;
  protected showsManagedFields = false;
  /** Whether the loaded values contain a secret or managedFields. */
  protected has = { secret: false, managedFields: false };
  #showsSecret = false;

  constructor(host: Host, key: Uint8Array) {
    super(host);
    this.key = key;
  }

  protected abstract render(): Line[];

  protected get isHidden(): boolean {
    return this.has.secret && !this.#showsSecret;
  }

  protected get toggleHints(): string {
    const { secret, managedFields } = this.has;
    return `${secret ? 'x secret  ' : ''}${managedFields && !this.isHidden ? 'f fields  ' : ''}`;
  }

  override isAffectedBy({ key }: Change): boolean {
    return key === idOf(this.key);
  }

  override onKey(key: string): boolean {
    if (key === 'x' && this.has.secret) this.#showsSecret = !this.#showsSecret;
    else if (key === 'f' && this.has.managedFields && !this.isHidden) {
      this.showsManagedFields = !this.showsManagedFields;
      // The lines that change may be outside the screen.
      this.host.notify(span(`managedFields is ${this.showsManagedFields ? 'shown' : 'hidden'}.`, 'green'));
    } else return super.onKey(key);
    this.setText(this.render());
    return true;
  }

  protected showValues(values: readonly (readonly [KeyValue, DecodedValue])[]): void {
    this.has = {
      secret: values.some(([kv, decoded]) => isSecret(kv, decoded)),
      managedFields: values.some(([, decoded]) => hasManagedFields(decoded)),
    };
    this.setText(this.render());
  }
}

/** The value of a key, decoded. */
export class ValueView extends KeyView {
  readonly title = printable(this.key);
  /** Undefined until it is loaded. */
  #value: readonly [KeyValue, DecodedValue] | 'missing' | undefined;
  /** The time that the key's lease had left when the key was loaded. A renewal causes no event, so it is not counted down. */
  #timeLeft = '';

  get hints(): string {
    const isShown = typeof this.#value === 'object' && !this.isHidden;
    return `${this.toggleHints}${isShown ? 'y copy  S save  ' : ''}H history${this.has.secret ? '' : '  / find'}`;
  }

  command(): Advice {
    return commandsOn(this.host, this.key).get;
  }

  override onKey(key: string): boolean {
    if (key === 'H') this.host.open(new HistoryView(this.host, this.key));
    else if (key === 'y') this.#report('Not copied', () => this.#copy());
    else if (key === 'S') this.#report('Not saved', () => this.#askForFile());
    else return super.onKey(key);
    return true;
  }

  protected async fetch(signal: AbortSignal): Promise<void> {
    const [kv] = await this.host.source.keys(signal).get([this.key]);
    const value = kv && ([kv, (await decoderFor([kv], this.host.encryption))(kv)] as const);
    const ttl = kv?.lease ? await this.host.source.cluster?.remainingTtl(kv.lease, signal) : undefined;
    signal.throwIfAborted();
    this.#timeLeft =
      ttl === undefined
        ? ''
        : ` (${ttl < 0n ? 'expired' : `${ttl}s left at ${new Date().toTimeString().slice(0, 8)}`})`;
    this.#value = value ?? 'missing';
    this.showValues(value ? [value] : []);
  }

  protected render(): Line[] {
    if (this.#value === undefined) return [];
    if (this.#value === 'missing') return [[span('The key does not exist. Press H for its history.', 'yellow')]];
    const [kv, decoded] = this.#value;
    const facts = `${decoded.type}, ${formatSize(BigInt(kv.value.length))}, version ${kv.version}, created r${kv.create_revision}, modified r${kv.mod_revision}`;
    const lease = kv.lease === 0n ? [] : [`lease ${kv.lease.toString(16)}${this.#timeLeft}`];
    const about = [facts, ...lease].map((text) => [span(text, 'dim')]);
    if (this.isHidden) return [...about, HIDDEN];
    const lines = linesOf(shownValue(decoded, this.showsManagedFields));
    if (this.has.managedFields && !this.showsManagedFields)
      lines.splice(lines.indexOf('metadata:') + 1, 0, '  # managedFields is hidden. Press f to show it.');
    return [...about, ...lines.map((line) => (decoded.type === 'text' ? [span(line)] : yamlLine(line)))];
  }

  #exported(): ExportedValue {
    if (typeof this.#value !== 'object') throw new Error('no value is shown.');
    if (this.isHidden) throw new Error('the value may be a secret. Press x first.');
    const { encryption } = this.host;
    return exportedValue(...this.#value, { showsManagedFields: this.showsManagedFields, encryption });
  }

  #copy(): void {
    const { bytes, description } = forClipboard(this.#exported());
    this.host.copy(bytes);
    // The message says "Sent" because a terminal does not confirm that it has copied the text.
    this.host.notify(span(`Sent ${description} to the terminal's clipboard.`, 'green'));
  }

  #askForFile(): void {
    const { bytes, description } = this.#exported();
    this.host.prompt('Save as: ', (typed) =>
      this.#report('Not saved', () =>
        this.host.notify(span(`Saved ${description} as ${saveValue(this.host.files, typed, bytes)}`, 'green')),
      ),
    );
  }

  #report(failure: string, action: () => void): void {
    try {
      action();
    } catch (error) {
      this.host.notify(span(`${failure}: ${messageOf(error)}`, 'red'));
    }
  }
}

function yamlLine(line: string): Line {
  if (/^ *#/.test(line)) return [span(line, 'dim')];
  const [, indent = '', name = '', rest = ''] = /^((?: |- )*)(\S+:(?= |$))?(.*)$/s.exec(line) ?? [];
  return [
    span(indent),
    span(name, 'cyan'),
    span(rest, /^ ?(-?\d+(\.\d+)?|true|false|null)$/.test(rest) ? 'magenta' : undefined),
  ];
}

/** The versions of a key, the newest first, each with the lines that it changed. */
export class HistoryView extends KeyView {
  readonly title = `History of ${printable(this.key)}`;
  protected override readonly reloadsOnlyChanges = true;
  readonly #loader = new HistoryLoader(this.host, singleKey(this.key), true);
  #loaded: { readonly history: KeyHistory; readonly decode: Decoder } | undefined;

  get hints(): string {
    return `${this.toggleHints}/ find`;
  }

  command(): Advice {
    return commandsOn(this.host, this.key).history;
  }

  override lines(size: Size): Line[] {
    return this.#loader.lines(size) ?? super.lines(size);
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
    const versions = [...history.events].flatMap(({ kv, prev_kv }) => [kv, prev_kv]).filter((kv) => kv !== undefined);
    const decode = await decoderFor(versions, this.host.encryption);
    signal.throwIfAborted();
    this.#loaded = { history, decode };
    this.showValues(versions.map((kv) => [kv, decode(kv)]));
  }

  protected render(): Line[] {
    if (this.#loaded === undefined) return [];
    const { history, decode } = this.#loaded;
    const { events, omitted, compactRevision, warnings } = history;
    const shown: Decoder = (kv) => shownValue(decode(kv), true);
    const changedLines = (before: KeyValue | undefined, after: KeyValue): string[] => {
      const all = this.showsManagedFields ? diffLines(before ? linesOf(shown(before)) : [], linesOf(shown(after))) : [];
      const lines = all.length > 0 ? all : valueChanges(before, after, shown);
      return lines.length === 0 && before ? ['# the value is the same'] : lines;
    };
    const eventLines = (event: Event): Line[] => {
      const sign = signOf(event);
      const changes = this.isHidden || sign === '-' || !event.kv ? [] : changedLines(event.prev_kv, event.kv);
      const manager = managerText(event, decode);
      return [
        [span(`r${event.kv?.mod_revision} ${ACTIONS[sign]}${manager === undefined ? '' : ` by ${manager}`}`, 'bold')],
        ...changes.map((line) => [span(`  ${line}`, SIGN_STYLES[line.charAt(0)])]),
      ];
    };
    return [
      ...warnings.map(({ text }) => [span(text, 'yellow')]),
      ...(this.isHidden ? [HIDDEN] : []),
      ...(events.length === 0 ? [[span('No changes.')]] : []),
      ...[...events].flatMap(eventLines),
      ...(omitted > 0 ? [[span(omittedText(history, 'versions'), 'dim')]] : []),
      ...(compactRevision > 0n ? [[span(`The history up to r${compactRevision} is compacted.`, 'dim')]] : []),
    ];
  }
}
