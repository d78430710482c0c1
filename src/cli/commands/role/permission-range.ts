import { badArgs } from '../../errors/errors.ts';
import { bool } from '../../flags/index.ts';
import { type TypedRange, typedRange } from '../../command-parts/ranges.ts';

export const permissionFlags = {
  prefix: bool(false, 'apply to all keys that begin with the key'),
  fromKey: bool(false, 'apply to all keys greater than or equal to the key, in byte order'),
} as const;

/**
 * Builds the range from `<key> [endkey]` and the flags. An empty key selects all keys if a flag is
 * set, and otherwise the smallest key. Like etcdctl, ignores the end key if the key is empty.
 */
export function permissionRange(
  flags: { readonly prefix: boolean; readonly fromKey: boolean },
  key: string,
  end: string | undefined,
  ifMistyped: 'refuse' | 'accept',
): TypedRange {
  if (flags.prefix && flags.fromKey) throw badArgs('--from-key and --prefix flags are mutually exclusive');
  if (key === '') return typedRange([flags.prefix || flags.fromKey ? '' : '\0'], flags);
  if (end !== undefined && flags.prefix) throw badArgs('unexpected endkey argument with --prefix flag');
  if (end !== undefined && flags.fromKey) throw badArgs('unexpected endkey argument with --from-key flag');
  return typedRange(end === undefined ? [key] : [key, end], flags, ifMistyped);
}
