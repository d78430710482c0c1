/** In `del /app/ –prefix`, the range end sorts after all ASCII keys, so Go's etcdctl deletes every key from /app/ on. */
import { allKeys, equalBytes, type KeyRange, prefixEnd, printable } from '../../../base/index.ts';
import { failedWith } from '../../../client/index.ts';
import { connectionFlags, globalFlags, localSpecs } from '../../connection/index.ts';
import { badArgs } from '../../errors/errors.ts';
import type { FlagSpecs } from '../../flags/index.ts';
import { dashText, flagKeyOf, type MistypedFlag } from '../../flags/typographic-dash.ts';
import type { Context } from '../../program/context.ts';
import { helpFlag } from '../../program/program.ts';

/** With one of these flags, `del` might have deleted no key on this cluster, or would have saved a snapshot first. */
const HOLDING_FLAGS = new Set<string>([
  ...'dryRun glob help ifModRev ifValue saveFirst context onlyEndpoints'.split(' '),
  ...Object.keys(localSpecs),
  ...connectionFlags,
]);

/**
 * Returns the first key after the keys that `del KEY` certainly deletes with a flag, or undefined if there is none.
 * @param flag undefined for an unknown flag, with which `del` would have failed
 */
function endOfSelection(key: Uint8Array, flag: string | undefined): Uint8Array | undefined {
  if (flag === undefined || HOLDING_FLAGS.has(flag)) return key;
  if (flag === 'fromKey') return undefined;
  if (flag !== 'prefix') return Buffer.concat([key, Uint8Array.of(0)]);
  const end = prefixEnd(key);
  return equalBytes(end, allKeys().range_end) ? undefined : end;
}

/**
 * Returns the range to delete. Its end is a mistyped flag, so the range is cut back to the keys that the flag
 * selects, so that a key that is created after the check is safe too.
 * @throws {CliError} exit code 128 if the range holds other keys, or if the user may not read whether it does
 */
export async function withoutExtraKeys(
  context: Context,
  range: KeyRange,
  flag: MistypedFlag,
  own: FlagSpecs,
): Promise<KeyRange> {
  const { key, range_end } = range;
  const meant = flagKeyOf(flag, { ...globalFlags, ...own, ...helpFlag('del') });
  const end = key.length > 0 ? endOfSelection(key, meant) : undefined;
  if (end === undefined || Buffer.compare(end, range_end) >= 0) return range;
  const extra = await describeKeys(context, { key: end, range_end });
  if (extra === undefined) return { key, range_end: end };
  throw badArgs(`del takes ${printable(flag.typed)} as the end of a range, and that range ${extra}`, [
    dashText(flag),
    'nothing was deleted. If you mean the range, add --range',
  ]);
}

/** Returns undefined if the range is empty. */
async function describeKeys(context: Context, range: KeyRange): Promise<string | undefined> {
  const { kv } = await context.client();
  try {
    const { count, kvs } = await kv.range({ ...range, keys_only: true, limit: 1n }, context.freshBounds());
    if (kvs[0] === undefined) return undefined;
    return `holds ${printable(kvs[0].key)}${count > 1n ? ` and ${count - 1n} more` : ''}`;
  } catch (error) {
    if (failedWith(error, 'permission-denied')) return 'reaches keys that this user may not read';
    throw error;
  }
}
