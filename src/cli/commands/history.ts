import { type KeyRange, prefixRange, printable, utf8Encode } from '../../base/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import type { List } from '../../base/list.ts';
import { Spool } from '../../base/spool.ts';
import { ClientError } from '../../client/index.ts';
import { type Decoder, isKubernetes } from '../../kubernetes/index.ts';
import type { HistoryOptions } from '../../operations/history/index.ts';
import type { KeySource } from '../../operations/source/index.ts';
import type { Event, KeyValue } from '../../protocol/wire/index.ts';
import { valueLines } from '../printers/decoded/changes.ts';
import { diffLines } from '../printers/decoded/line-diff.ts';
import { decodedText } from '../printers/decoded/text.ts';
import type { PrintedUpdate } from '../printers/index.ts';
import { keyText, valueText } from '../printers/stored.ts';
import { eventTypeName, hex16 } from '../printers/text.ts';
import type { Context } from '../program/context.ts';
import { badArgs } from '../errors/errors.ts';
import { bool, uint } from '../flags/index.ts';
import { progressBar } from '../io/progress.ts';
import { spoolOptions } from '../io/spooled-output.ts';
import { printLines } from '../command-parts/print-lines.ts';
import { keyRange } from '../command-parts/ranges.ts';
import { defineTwins, type Origin, withKeySource } from '../command-parts/twins.ts';
import { readEncryptionConfig } from '../command-parts/values/encryption-config.ts';
import { valueFlags, type ValueOptions, valueOptions } from '../command-parts/values/flags.ts';
import { decoderOf } from '../command-parts/values/print.ts';
import { watchMethod } from '../command-parts/values/printer.ts';

const flags = {
  prefix: bool(false, 'show all keys that begin with the key'),
  diff: bool(
    false,
    'show the changed lines of each version; in output formats other than simple, add the previous value',
  ),
  limit: uint(0, 'show only the newest N changes'),
  ...valueFlags,
} as const;

interface Options extends HistoryOptions {
  readonly range: KeyRange;
  readonly values: ValueOptions;
}

function run(context: Context, options: Options & Origin): Promise<void> {
  const spool = new Spool(spoolOptions(context.io));
  return printHistory(context, { ...options, spool }).finally(() => spool.close());
}

/** Prints a history: as text in `simple`, and as one response of `watch` in the other formats. */
async function printHistory(context: Context, options: Options & Origin): Promise<void> {
  const { values, range, withPrevious } = options;
  const { print, settings } = context;
  const encryption = await readEncryptionConfig(values.encryptionConfig);
  const [{ header, events, compactRevision, omitted, warnings }, isOnlyPrefix] = await withKeySource(
    context,
    options,
    async (source) => {
      const history = await source.history(range, options);
      const isMissingKey = history.events.length === 0 && range.range_end.length === 0;
      return [history, isMissingKey && (await hasKeysBelow(source, range.key))] as const;
    },
    progressBar(context.io, 'revisions'),
  );
  const isSimple = settings.format === 'simple';
  const decodesObjects = values.form === 'auto' && (settings.format === 'yaml' || (isSimple && withPrevious));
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
  const style = { decode, isDiff: withPrevious, isHex: settings.hex };
  if (isSimple)
    printLines(
      print,
      events.map((event) => versionText(event, style)),
    );
  else if (decode) print.decodedWatch(update, decode, { isImplicit: values.form === 'auto' });
  else print.watch(update);
  for (const warning of warnings) context.note(`Warning: ${warning}`);
  if (isOnlyPrefix) context.note(`no key ${printable(range.key)}; add --prefix for the keys that begin with it`);
  else if (events.length === 0) context.inform('no versions found');
  if (omitted > 0) context.inform(`older changes not shown: ${omitted} (--limit)`);
  if (compactRevision > 0n)
    context.note(`the history is compacted at revision ${compactRevision}: earlier changes may be missing`);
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
  readonly isHex: boolean;
}

/** Formats one event of a history: a title, and below it the value or its changed lines, indented. */
function versionText({ type, kv, prev_kv: previous }: Event, style: Style): string {
  if (kv === undefined) return '';
  const isDeletion = kv.version === 0n;
  const lease = kv.lease === 0n ? '' : `, lease ${hex16(kv.lease)}`;
  const compacted = style.isDiff && previous === undefined && kv.version > 1n ? ', previous version compacted' : '';
  const title = `revision ${kv.mod_revision}: ${eventTypeName(type)} ${keyText(kv.key, style.isHex)}`;
  const lines = isDeletion ? [] : linesOf(kv, style);
  const body = style.isDiff ? diffLines(previous ? linesOf(previous, style) : [], lines) : lines;
  return [isDeletion ? title : `${title} (version ${kv.version}${lease}${compacted})`, ...body].join('\n  ');
}

function linesOf(kv: KeyValue, { decode, isDiff, isHex }: Style): string[] {
  if (decode === undefined) return valueText(kv.value, isHex).split('\n');
  const lines = isDiff ? valueLines(kv, decode) : decodedText(decode(kv)).split('\n').slice(0, -1);
  return lines.map((line) => valueText(utf8Encode(line), false));
}

export const { command, snapshotCommand } = defineTwins({
  name: 'history',
  argument: 'key',
  cluster: {
    long: `Show the versions and deletions of a key or a prefix, the newest first, back to the last compaction.
etcdctl rollback restores an earlier state.`,
    examples: ['etcdctl history /app/config --diff', 'etcdctl history /app/ --prefix --limit 20'],
  },
  snapshot: {
    long: 'Show the versions and deletions of a key or a prefix in a snapshot, the newest first.',
    examples: ['etcdutl snapshot history backup.db /app/config --diff'],
  },
  flags,
  prints: ({ values }: Options) => [watchMethod(values)],
  options(key, values, { given }): Options {
    const { prefix, limit, diff } = values;
    if (key === '' && !prefix) throw badArgs('the key is empty: add --prefix for all keys');
    return {
      range: keyRange(key, { prefix, fromKey: false }),
      limit,
      withPrevious: diff,
      values: valueOptions(values, given),
    };
  },
  run,
});
