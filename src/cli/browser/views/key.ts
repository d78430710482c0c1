import { formatSize, printable } from '../../../base/index.ts';
import { type Decoder, decoderFor } from '../../../kubernetes/index.ts';
import type { Event, KeyValue } from '../../../protocol/wire/index.ts';
import { type Change, signOf } from '../activity.ts';
import { commandsOn } from '../command-line.ts';
import { type Line, span, type Style } from '../line.ts';
import { isSecret } from '../secrets.ts';
import { idOf } from '../source.ts';
import { type Host, TextView } from '../view.ts';

const MAX_VERSIONS = 100;
const HIDDEN: Line = [span('This value may be a secret. Press x to show it.', 'yellow')];
const ACTIONS = { '+': 'created', '~': 'changed', '-': 'deleted' } as const;

export const SIGN_STYLES: Readonly<Record<string, Style>> = { '+': 'green', '~': 'yellow', '-': 'red' };

abstract class KeyView extends TextView {
  protected readonly key: Uint8Array;
  #showsSecret = false;

  constructor(host: Host, key: Uint8Array) {
    super(host);
    this.key = key;
  }

  override isAffectedBy({ key }: Change): boolean {
    return key === idOf(this.key);
  }

  override onKey(key: string): void {
    if (key !== 'x') return super.onKey(key);
    this.#showsSecret = !this.#showsSecret;
    // The secret leaves the screen at once, also if the cluster does not answer.
    this.setText([]);
    this.load();
  }

  protected hides(versions: readonly KeyValue[], decode: Decoder): boolean {
    return !this.#showsSecret && versions.some((kv) => isSecret(kv, decode(kv)));
  }
}

/** The current value of a key, decoded. */
export class ValueView extends KeyView {
  readonly title = printable(this.key);
  readonly hints = 'H history  x secret  / find';

  command(): string {
    return commandsOn(this.host.source, this.key).get;
  }

  override onKey(key: string): void {
    if (key === 'H') this.host.open(new HistoryView(this.host, this.key));
    else super.onKey(key);
  }

  protected async fetch(signal: AbortSignal): Promise<void> {
    const kv = await this.host.source.read(this.key, signal);
    if (kv === undefined) return this.setText([[span('The key does not exist. Press H for its history.', 'yellow')]]);
    const { decodedText } = await import('../../printers/decoded/text.ts');
    const decode = await decoderFor([kv], this.host.encryption);
    const decoded = decode(kv);
    const lease = kv.lease === 0n ? '' : `, lease ${kv.lease.toString(16)}`;
    const about = `${decoded.type}, ${formatSize(BigInt(kv.value.length))}, version ${kv.version}, created r${kv.create_revision}, modified r${kv.mod_revision}${lease}`;
    const lines = decodedText(decoded).split('\n').slice(0, -1);
    const value = this.hides([kv], decode)
      ? [HIDDEN]
      : lines.map((line) => (decoded.type === 'text' ? [span(line)] : yamlLine(line)));
    this.setText([[span(about, 'dim')], ...value]);
  }
}

function yamlLine(line: string): Line {
  if (line.startsWith('#')) return [span(line, 'dim')];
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
  readonly hints = 'x secret  / find';

  command(): string {
    return commandsOn(this.host.source, this.key).history;
  }

  protected async fetch(signal: AbortSignal): Promise<void> {
    const { events, omitted, compactRevision, warnings } = await this.host.source.history(
      this.key,
      MAX_VERSIONS,
      signal,
    );
    const { valueLines } = await import('../../printers/decoded/changes.ts');
    const { diffLines } = await import('../../printers/decoded/line-diff.ts');
    const versions = events.flatMap(({ kv, prev_kv }) => [kv, prev_kv]).filter((kv) => kv !== undefined);
    const decode = await decoderFor(versions, this.host.encryption);
    const isHidden = this.hides(versions, decode);
    const linesOf = (event: Event): Line[] => {
      const sign = signOf(event);
      const changes =
        isHidden || sign === '-' ? [] : diffLines(valueLines(event.prev_kv, decode), valueLines(event.kv, decode));
      return [
        [span(`r${event.kv?.mod_revision} ${ACTIONS[sign]}`, 'bold')],
        ...changes.map((line) => [span(`  ${line}`, SIGN_STYLES[line.charAt(0)])]),
      ];
    };
    this.setText([
      ...warnings.map((warning) => [span(warning, 'yellow')]),
      ...(isHidden ? [HIDDEN] : []),
      ...events.flatMap(linesOf),
      ...(omitted > 0 ? [[span(`${omitted} older versions are not shown.`, 'dim')]] : []),
      ...(compactRevision > 0n ? [[span(`The history before r${compactRevision} is compacted.`, 'dim')]] : []),
    ]);
  }
}
