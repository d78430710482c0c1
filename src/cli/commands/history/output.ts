/** The flags and the output that `history` and `snapshot history` share. */
import type { KeyRange } from '../../../base/index.ts';
import { decoderFor, isKubernetes } from '../../../kubernetes/index.ts';
import type { HistoryOptions, KeyHistory } from '../../../operations/history/index.ts';
import type { Context } from '../../program/context.ts';
import { badArgs } from '../../errors/errors.ts';
import { bool, type FlagValues, uint } from '../../flags/index.ts';
import { versionText } from '../../printers/history.ts';
import { keyRange } from '../../shared/ranges.ts';
import { readEncryptionConfig } from '../../shared/values/encryption-config.ts';
import { valueFlags, type ValueOptions, valueOptions } from '../../shared/values/flags.ts';

export const historyFlags = {
  prefix: bool(false, 'show all keys that begin with the key'),
  diff: bool(false, 'show the changed lines of each version; other formats than simple add the previous value'),
  limit: uint(0, 'show only the newest N changes'),
  ...valueFlags,
} as const;

export interface HistoryRequest extends HistoryOptions {
  readonly range: KeyRange;
  readonly values: ValueOptions;
}

export function historyRequest(
  key: string,
  flags: FlagValues<typeof historyFlags>,
  given: ReadonlySet<string>,
): HistoryRequest {
  const { prefix, limit, diff } = flags;
  if (key === '' && !prefix) throw badArgs('the key is empty: add --prefix for all keys');
  return {
    range: keyRange(key, { prefix, fromKey: false }),
    limit,
    withPrevious: diff,
    values: valueOptions(flags, given),
  };
}

/** Prints a history: as text in `simple`, and as one response of `watch` in the other formats. */
export async function printHistory(
  context: Context,
  { values, withPrevious }: HistoryRequest,
  read: () => Promise<KeyHistory>,
): Promise<void> {
  const { print, settings } = context;
  const encryption = await readEncryptionConfig(values.encryptionConfig);
  const { header, events, compactRevision, omitted, warnings } = await read();
  const kvs = events.flatMap(({ kv, prev_kv }) => [kv ?? [], prev_kv ?? []].flat());
  const isSimple = settings.format === 'simple';
  const decodesObjects = values.form === 'auto' && (settings.format === 'yaml' || (isSimple && withPrevious));
  const isDecoded = values.form === 'decoded' || (decodesObjects && kvs.some(({ value }) => isKubernetes(value)));
  const decode = isDecoded ? await decoderFor(kvs, encryption) : undefined;
  const update = {
    header,
    events,
    compactRevision,
    created: false,
    canceled: false,
    cancelReason: '',
    isProgressNotify: false,
  };
  if (isSimple)
    for (const event of events) print.line(versionText(event, { decode, isDiff: withPrevious, isHex: settings.hex }));
  else if (decode) print.decodedWatch(update, decode);
  else print.watch(update);
  for (const warning of warnings) context.note(`Warning: ${warning}`);
  if (events.length === 0) context.inform('no versions found');
  if (omitted > 0) context.inform(`older changes not shown: ${omitted} (--limit)`);
  if (compactRevision > 0n)
    context.note(`the history is compacted at revision ${compactRevision}: earlier changes may be missing`);
}
