import { compareBytes, equalBytes, prefixEnd } from '../bytes.ts';

/**
 * A key range as in etcd's requests. An empty `range_end` selects only `key`. A `range_end` of one zero byte selects
 * all keys from `key` on.
 */
export interface KeyRange {
  readonly key: Uint8Array;
  readonly range_end: Uint8Array;
}

/** The range of a request in which `range_end` is optional. A missing end means the same as an empty end. */
export type KeyOrRange = Pick<KeyRange, 'key'> & Partial<KeyRange>;

/** Returns the range of all keys with a prefix. etcd refuses an empty key, so the empty prefix starts at a zero byte. */
export const prefixRange = (prefix: Uint8Array): KeyRange => ({
  key: prefix.length === 0 ? Uint8Array.of(0) : prefix,
  range_end: prefixEnd(prefix),
});

export const singleKey = (key: Uint8Array): KeyRange => ({ key, range_end: new Uint8Array(0) });

export const allKeys = (): KeyRange => prefixRange(new Uint8Array(0));

export function rangeContains({ key: start, range_end: end }: KeyOrRange, key: Uint8Array): boolean {
  if (!end?.length) return equalBytes(start, key);
  return compareBytes(key, start) >= 0 && ((end.length === 1 && end[0] === 0) || compareBytes(key, end) < 0);
}

/** Whether a range lies inside another. A range that can hold no key does not. */
export const rangeIsWithin = ({ key, range_end: end }: KeyRange, outer: KeyRange): boolean =>
  rangeContains(outer, key) &&
  (end.length === 0 || equalBytes(end, outer.range_end) || (compareBytes(key, end) < 0 && rangeContains(outer, end)));

export const hasPrefix = (key: Uint8Array, prefix: Uint8Array): boolean =>
  equalBytes(key.subarray(0, prefix.length), prefix);
