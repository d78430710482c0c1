import { equalBytes, prefixEnd } from '../../base/index.ts';
import type { RangeRequest } from '../../protocol/wire/index.ts';

/** Returns the range of all keys with a prefix, which may be empty. */
export const prefixRange = (prefix: Uint8Array): Pick<RangeRequest, 'key' | 'range_end'> => ({
  key: prefix.length === 0 ? Uint8Array.of(0) : prefix,
  range_end: prefixEnd(prefix),
});

export const hasPrefix = (key: Uint8Array, prefix: Uint8Array): boolean =>
  equalBytes(key.subarray(0, prefix.length), prefix);
