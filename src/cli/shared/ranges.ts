import { prefixEnd, rawTextBytes } from '../../base/index.ts';

/**
 * A single zero byte. As a key it is the smallest possible key; as a range end it means "to the end
 * of the key space".
 */
export const zeroByte = Uint8Array.of(0);

/** Converts an argument to the bytes that the user typed. */
export const keyBytes = rawTextBytes;

export interface KeyRange {
  readonly key: Uint8Array;
  readonly range_end: Uint8Array;
}

/** Returns the range of all keys with a prefix, which may be empty. */
export const prefixKeys = (prefix: Uint8Array): KeyRange => ({
  key: prefix.length === 0 ? zeroByte : prefix,
  range_end: prefixEnd(prefix),
});

/**
 * Builds the range from a key argument and the range flags. An empty key with --prefix or
 * --from-key selects all keys, because etcd does not allow empty keys.
 */
export function keyRange(
  key: string,
  flags: { readonly prefix: boolean; readonly fromKey: boolean },
  rangeEnd = '',
): KeyRange {
  if (key === '' && (flags.prefix || flags.fromKey)) return { key: zeroByte, range_end: zeroByte };
  const bytes = keyBytes(key);
  if (flags.prefix) return { key: bytes, range_end: prefixEnd(bytes) };
  if (flags.fromKey) return { key: bytes, range_end: zeroByte };
  return { key: bytes, range_end: keyBytes(rangeEnd) };
}
