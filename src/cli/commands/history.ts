import {
  advice,
  attempt,
  etcdutl,
  hint,
  type KeyRange,
  prefixRange,
  printable,
  utf8Decode,
  utf8Encode,
  warning,
} from '../../base/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import type { List } from '../../base/list.ts';
import { Spool } from '../../base/files/spool.ts';
import { ClientError } from '../../client/index.ts';
import { type Decoder, decoderFor, type EncryptionConfig, isKubernetes } from '../../ecosystem/kubernetes/index.ts';
import type { HistoryOptions, KeyHistory } from '../../operations/history/index.ts';
import { keyFilterOf, type Selection } from '../../operations/objects/index.ts';
import type { KeySource } from '../../operations/source/index.ts';
import type { Event, KeyValue } from '../../protocol/wire/index.ts';
import { hiddenChanges, managerOf, valueLines } from '../printers/decoded/changes.ts';
import { diffLines } from '../printers/decoded/line-diff.ts';
import { decodedText } from '../printers/decoded/text.ts';
import type { PrintedEvent, PrintedUpdate } from '../printers/index.ts';
import { printTo } from '../printers/sink.ts';
import { keyText, valueText } from '../printers/stored.ts';
import { eventTypeName, hex16 } from '../printers/text.ts';
import type { Context } from '../program/context.ts';
import { badArgs } from '../errors/errors.ts';
import { bool, int64, uint } from '../flags/index.ts';
import { isPersonAtShell } from '../io/audience.ts';
import { progressBar } from '../io/progress.ts';
import { spoolOptions } from '../io/spooled-output.ts';
import { withPast } from '../command-parts/past-reading.ts';
import { isDocument } from '../connection/index.ts';
import { hintAtWildcard } from '../command-parts/argument-hints.ts';
import { printLines } from '../command-parts/print-lines.ts';
import { keyRange } from '../command-parts/ranges.ts';
import { defineTwins, type Origin, withKeySource } from '../command-parts/twins.ts';
import { readEncryptionConfig } from '../command-parts/values/encryption-config.ts';
import {
  selectionFlagsForKey,
  selectionOf,
  valueFlags,
  type ValueOptions,
  valueOptions,
} from '../command-parts/values/flags.ts';
import { decoderOf } from '../command-parts/values/print.ts';
import { hintAtDecode, watchMethod } from '../command-parts/values/printer.ts';
import { warnOfUnknownKinds } from '../command-parts/values/unknown-kinds.ts';

const flags = {
  prefix: bool(false, 'show all keys that begin with the key'),
  diff: bool(
    false,
    'show the changed lines of each version; in output formats other than simple, add the previous value',
  ),
  limit: uint(0, 'show only the newest N changes'),
  rev: int64(0n, 'show only the changes of this revision and later revisions'),
  keysOnly: bool(false, 'show the changes without their values'),
  managers: bool(false, 'name the field manager of each change of a Kubernetes object, also in a pipe'),
  ...selectionFlagsForKey,
  ...valueFlags,
} as const;

interface Options extends Pick<HistoryOptions, 'limit' | 'spool'> {
  readonly range: KeyRange;
  /** If it is set, it replaces `range`. */
  readonly selection: Selection | undefined;
  readonly fromRevision: bigint;
  readonly isDiff: boolean;
  readonly keysOnly: boolean;
  readonly showsManagers: boolean;
  readonly values: ValueOptions;
}

interface Found extends KeyHistory {
  /** Whether the key has no history, but is the prefix of other keys. */
  readonly isOnlyPrefix: boolean;
  readonly unknownKinds: readonly string[];
}

function run(context: Context, options: Options & Origin): Promise<void> {
  const spool = new Spool(spoolOptions(context.io));
  return printHistory(context, { ...options, spool }).finally(() => spool.close());
}

/** Prints a history: as text in `simple`, and as one response of `watch` in the other formats. */
async function printHistory(context: Context, options: Options & Origin): Promise<void> {
  const { values, isDiff, keysOnly } = options;
  const { print, settings } = context;
  const encryption = await readEncryptionConfig(values.encryptionConfig);
  const isSimple = settings.format === 'simple';
  // The manager of a change is found by comparing two versions, so it needs both values even with --keys-only.
  const namesManagers =
    isDocument(settings.format) ||
    ((isSimple || settings.format === 'table') && (options.showsManagers || context.io.stdout.isTty));
  const reading = { ...options, withPrevious: isDiff || namesManagers, keysOnly: keysOnly && !namesManagers };
  const otherWay = advice`or ask for fewer changes with --limit or --rev, or read a backup: ${etcdutl`snapshot history FILE KEY`}`;
  const found = await withPast(context, { otherWay }, (past) =>
    withKeySource(
      context,
      { ...options, past, range: options.selection ? options.selection.range : options.range },
      (source) => findHistory(source, reading, encryption),
      progressBar(context, 'revisions'),
    ),
  );
  const { header, compactRevision } = found;
  const decodeManagers = namesManagers ? await decoderFor(pairsOf(found.events), encryption) : undefined;
  const events = decodeManagers
    ? found.events.map((event) => withManager(event, decodeManagers, options))
    : found.events;
  const decodesObjects = values.form === 'auto' && (settings.format === 'yaml' || (isSimple && isDiff));
  const isDecoded = values.form === 'decoded' || (decodesObjects && hasObjects(events));
  const decode = isDecoded
    ? await decoderOf(isSimple ? 'decoded' : values.form, pairsOf(events), encryption)
    : undefined;
  const update: PrintedUpdate = {
    header,
    events,
    compactRevision,
    created: false,
    canceled: false,
    cancelReason: '',
    isProgressNotify: false,
  };
  const style = { decode, isDiff, keysOnly, isHex: settings.hex };
  if (isSimple) printVersions(context, events, style);
  else if (decode) print.decodedWatch(update, decode, { isImplicit: values.form === 'auto' });
  else print.watch(update);
  printNotes(context, options, found);
  if (!isDecoded && !keysOnly && values.form === 'auto') hintAtDecoding(context, events, isSimple && isDiff);
}

/** Only the newest changes are searched for a value that `--decode` shows better. */
const HINT_EVENTS = 1000;

function hintAtDecoding(context: Context, events: List<Event>, showsLines: boolean): void {
  if (!isPersonAtShell(context.io) || !context.io.stdout.isTty) return;
  const newest = events.slice(0, HINT_EVENTS);
  hintAtDecode(context, [...pairsOf(newest)]);
  if (showsLines && Array.from(newest).some(({ kv, prev_kv: previous }) => isJsonLine(kv) && isJsonLine(previous)))
    context.report(hint`add --decode to compare JSON field by field`);
}

function isJsonLine(kv: KeyValue | undefined): boolean {
  const text = kv === undefined ? '' : utf8Decode(kv.value).trimEnd();
  return text.startsWith('{') && !text.includes('\n') && attempt((): unknown => JSON.parse(text)) !== undefined;
}

/** Adds the manager, and removes the values that were read only to find it. */
function withManager(event: Event, decode: Decoder, { isDiff, keysOnly }: Options): PrintedEvent {
  const { type, kv, prev_kv: previous } = event;
  return {
    type,
    kv: kv && keysOnly ? { ...kv, value: new Uint8Array(0) } : kv,
    prev_kv: isDiff ? previous : undefined,
    manager: managerOf(event, decode),
  };
}

async function findHistory(
  source: KeySource,
  options: Options & HistoryOptions,
  encryption: EncryptionConfig | undefined,
): Promise<Found> {
  const { range, selection } = options;
  if (selection === undefined) {
    const history = await source.history(range, options);
    // With --rev, an empty history does not show that the key is missing.
    const isMissingKey = history.events.length === 0 && range.range_end.length === 0 && options.fromRevision === 0n;
    return { ...history, isOnlyPrefix: isMissingKey && (await hasKeysBelow(source, range.key)), unknownKinds: [] };
  }
  const filter = await keyFilterOf(source, selection, encryption);
  const history = await source.history(filter.range, { ...options, matches: filter.matches });
  return { ...history, isOnlyPrefix: false, unknownKinds: filter.unknownKinds() };
}

function printNotes(context: Context, { range, selection, fromRevision, path }: Options & Origin, found: Found): void {
  const { header, events, compactRevision, omitted, omitsMore, warnings, isOnlyPrefix, unknownKinds } = found;
  const latest = header?.revision ?? 0n;
  for (const text of warnings) context.report(warning`${text}`);
  if (selection !== undefined) warnOfUnknownKinds(context, selection, unknownKinds, 'changes');
  if (isOnlyPrefix) context.report(`no key ${printable(range.key)}; add --prefix for the keys that begin with it`);
  else if (fromRevision > latest) context.report(`no versions found: the latest revision is ${latest}`);
  else if (events.length === 0) context.inform('no versions found');
  if (events.length === 0 && path === undefined) hintAtWildcard(context, range.key);
  if (omitted > 0) context.inform(`older changes not shown: ${omitsMore ? 'at least ' : ''}${omitted} (--limit)`);
  if (compactRevision > 0n)
    context.report(
      `the history is compacted at revision ${compactRevision}: earlier changes may be missing, as may the deletions of that revision`,
    );
}

function* pairsOf(events: List<Event>): Generator<KeyValue, undefined> {
  for (const { kv, prev_kv: previous } of events) {
    if (kv !== undefined) yield kv;
    if (previous !== undefined) yield previous;
  }
}

function hasObjects(events: List<Event>): boolean {
  for (const { value } of pairsOf(events)) if (isKubernetes(value)) return true;
  return false;
}

/**
 * Whether keys with this prefix exist or once existed. This only decides a hint, so errors such as a missing permission
 * are ignored.
 */
async function hasKeysBelow(source: KeySource, prefix: Uint8Array): Promise<boolean> {
  const range = prefixRange(prefix);
  try {
    for await (const [first] of source.scan(range, true)) if (first !== undefined) return true;
    return (await source.history(range, { limit: 1, withPrevious: false })).events.length > 0;
  } catch (error) {
    if (error instanceof ClientError || error instanceof OperationError) return false;
    throw error;
  }
}

interface Style {
  readonly decode: Decoder | undefined;
  readonly isDiff: boolean;
  readonly keysOnly: boolean;
  readonly isHex: boolean;
}

function printVersions({ io, print }: Context, events: List<PrintedEvent>, style: Style): void {
  if (io.stdout.isTty || style.decode !== undefined || style.isDiff || style.keysOnly || style.isHex) {
    const texts = events.map((event) => versionText(event, style));
    return printLines(print, texts);
  }
  // Most values need no formatting. Copying their bytes is faster, and leaves less garbage, than converting them to text.
  printTo(io.stdout)((sink) => {
    for (const event of events) {
      const { kv } = event;
      if (kv !== undefined && !isDeletion(kv) && isAsciiLine(kv.value)) {
        sink.text(`${titleOf(event, kv, style)}\n  `);
        sink.line(kv.value);
      } else sink.text(`${versionText(event, style)}\n`);
    }
  });
}

function isAsciiLine(bytes: Uint8Array): boolean {
  for (let at = 0; at < bytes.length; at++) {
    const byte = bytes[at] ?? 0;
    if (byte < 0x20 || byte > 0x7e) return false;
  }
  return true;
}

/** Formats one event of a history: a title, and below it the value or its changed lines, indented. */
function versionText(event: PrintedEvent, style: Style): string {
  const { kv, prev_kv: previous } = event;
  if (kv === undefined) return '';
  let text = titleOf(event, kv, style);
  if (style.keysOnly) return text;
  for (const line of style.isDiff ? changesOf(previous, kv, style) : linesOf(kv, style)) text += `\n  ${line}`;
  return text;
}

function titleOf(event: PrintedEvent, kv: KeyValue, { isDiff, isHex }: Style): string {
  const title = `revision ${kv.mod_revision}: ${eventTypeName(event.type)} ${keyText(kv.key, isHex)}`;
  if (isDeletion(kv)) return title;
  const lease = kv.lease === 0n ? '' : `, lease ${hex16(kv.lease)}`;
  const compacted = isDiff && event.prev_kv === undefined && kv.version > 1n ? ', previous version compacted' : '';
  const { manager } = event;
  return `${title} (version ${kv.version}${lease}${compacted})${manager === undefined ? '' : ` by ${printable(manager)}`}`;
}

const isDeletion = ({ version }: KeyValue): boolean => version === 0n;

const printableLine = (line: string): string => valueText(utf8Encode(line), false);

function linesOf(kv: KeyValue | undefined, { decode, isDiff, isHex }: Style): string[] {
  if (kv === undefined || isDeletion(kv)) return [];
  if (decode === undefined) return valueText(kv.value, isHex).split('\n');
  return (isDiff ? valueLines(kv, decode) : decodedText(decode(kv)).split('\n').slice(0, -1)).map(printableLine);
}

function changesOf(previous: KeyValue | undefined, kv: KeyValue, style: Style): string[] {
  const lines = diffLines(linesOf(previous, style), linesOf(kv, style));
  if (lines.length > 0 || isDeletion(kv) || style.decode === undefined) return lines;
  return hiddenChanges(previous, kv, style.decode);
}

export const { command, snapshotCommand } = defineTwins({
  name: 'history',
  argument: 'key',
  cluster: {
    long: `Show the versions and deletions of a key or a prefix, the newest first, back to the last compaction.
On a terminal, with --managers, and in JSON and YAML, each change of a Kubernetes object names its field manager.
etcdctl rollback restores an earlier state.`,
    examples: [
      'etcdctl history /app/config --diff',
      'etcdctl history /app/ --prefix --limit 20',
      'etcdctl history --namespace=shop --kind=deploy --keys-only --rev=5000',
    ],
  },
  snapshot: {
    long: 'Show the versions and deletions of a key or a prefix in a snapshot, the newest first.',
    examples: ['etcdutl snapshot history backup.db /app/config --diff'],
  },
  flags,
  prints: ({ values }: Options) => [watchMethod(values)],
  options(key, values, { args, given }): Options {
    const { prefix, limit, diff, rev, keysOnly, managers } = values;
    const range = keyRange(key, { prefix, fromKey: false });
    const selection = selectionOf(values, given, args.length === 0 ? undefined : range);
    if (key === '' && args.length > 0 && !prefix) throw badArgs('the key is empty: add --prefix for all keys');
    if (rev < 0n) throw badArgs('--rev must not be negative');
    if (keysOnly && diff) throw badArgs('--keys-only cannot be combined with --diff, which compares values');
    return {
      range,
      selection,
      limit,
      fromRevision: rev,
      isDiff: diff,
      keysOnly,
      showsManagers: managers,
      values: valueOptions(values, given),
    };
  },
  run,
});
