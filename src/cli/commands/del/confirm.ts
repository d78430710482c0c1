import { equalBytes, type KeyRange, prefixRange, quote } from '../../../base/index.ts';
import { counted } from '../../../base/text/plural.ts';
import { failedWith } from '../../../client/index.ts';
import { confirm } from '../../io/confirm.ts';
import type { Context } from '../../program/context.ts';
import { hostsOf } from '../../connection/index.ts';
import { zeroByte } from '../../command-parts/ranges.ts';

/**
 * On a terminal, shows the number of keys in a range and asks for confirmation before deleting them. To delete all keys
 * of the store, the user must type that number. There is no prompt for a single key or an empty range.
 */
export async function confirmRange(context: Context, { key, range_end }: KeyRange): Promise<void> {
  const { io, settings } = context;
  if (settings.yes || range_end.length === 0) return;
  const count = await countKeys(context, { key, range_end });
  if (count === 0n) return;
  const number = count === undefined ? 'all' : String(count);
  const keys = count === undefined ? 'all keys' : counted(count, 'key');
  const where = settings.context?.name ?? hostsOf(settings.client.endpoints);
  const isWhole = equalBytes(key, zeroByte) && equalBytes(range_end, zeroByte);
  const text = `This deletes ${keys} ${isWhole ? 'of the whole store' : placeOf(key, range_end)} on ${where}.`;
  await confirm(io, false, isWhole ? { text, expected: number } : { text: `${text} Go on?` });
}

/** Returns undefined for a user who may write the keys but not read them. */
async function countKeys(context: Context, range: KeyRange): Promise<bigint | undefined> {
  const { kv } = await context.client();
  try {
    return (await kv.range({ ...range, count_only: true }, context.freshBounds())).count;
  } catch (error) {
    if (failedWith(error, 'permission-denied')) return undefined;
    throw error;
  }
}

function placeOf(key: Uint8Array, rangeEnd: Uint8Array): string {
  if (equalBytes(rangeEnd, zeroByte)) return `from ${quote(key)} to the last key`;
  if (equalBytes(rangeEnd, prefixRange(key).range_end)) return `under ${quote(key)}`;
  return `from ${quote(key)} to before ${quote(rangeEnd)}`;
}
