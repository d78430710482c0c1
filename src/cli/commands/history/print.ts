/** Prints a history in the selected format, with its notes and hints. */
import { advice, attempt, etcdutl, hint, NO_BYTES, printable, utf8Decode } from '../../../base/index.ts';
import type { List } from '../../../base/collections/list.ts';
import { type Decoder, decoderFor, isKubernetes } from '../../../ecosystem/kubernetes/index.ts';
import type { Event, KeyValue } from '../../../protocol/wire/index.ts';
import { managerOf } from '../../printers/decoded/changes.ts';
import type { PrintedEvent, PrintedUpdate } from '../../printers/index.ts';
import type { Context } from '../../program/context.ts';
import { isPersonAtShell } from '../../io/audience.ts';
import { progressBar } from '../../io/progress.ts';
import { withPast } from '../../command-parts/past-reading.ts';
import { isDocument } from '../../connection/index.ts';
import { hintAtWildcard } from '../../command-parts/argument-hints.ts';
import { type Origin, withKeySource } from '../../command-parts/twins.ts';
import { readEncryptionConfig } from '../../command-parts/values/encryption-config.ts';
import { decoderOf } from '../../command-parts/values/print.ts';
import { hintAtDecode } from '../../command-parts/values/printer.ts';
import { warnOfUnknownKinds } from '../../command-parts/values/unknown-kinds.ts';
import { findHistory, type Found, type Options } from './find.ts';
import { printVersions } from './versions.ts';

/** Prints a history: as text in `simple`, and as one response of `watch` in the other formats. */
export async function printHistory(context: Context, options: Options & Origin): Promise<void> {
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
  const isReadByPerson = isPersonAtShell(context.io) && context.io.stdout.isTty && !settings.hex;
  const decodesObjects =
    values.form === 'auto' && (settings.format === 'yaml' || (isSimple && (isDiff || isReadByPerson)));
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
    kv: kv && keysOnly ? { ...kv, value: NO_BYTES } : kv,
    prev_kv: isDiff ? previous : undefined,
    manager: managerOf(event, decode),
  };
}

function printNotes(context: Context, { range, selection, fromRevision, path }: Options & Origin, found: Found): void {
  const { header, events, compactRevision, omitted, omitsMore, warnings, isOnlyPrefix, unknownKinds } = found;
  const latest = header?.revision ?? 0n;
  for (const each of warnings) context.report(each);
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
