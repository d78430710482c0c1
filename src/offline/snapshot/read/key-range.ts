import { compareBytes, prefixEnd } from '../../../base/index.ts';

/** The keys from `start` (inclusive) to `end` (exclusive). Without an end, the range has no upper limit. */
export interface KeyRange {
  readonly start: Uint8Array;
  readonly end: Uint8Array | undefined;
}

export function wholeRange(): KeyRange {
  return { start: new Uint8Array(0), end: undefined };
}

export function prefixRange(prefix: Uint8Array): KeyRange {
  const end = prefixEnd(prefix);
  // etcd uses a single zero byte for a range without an upper limit.
  return { start: prefix, end: end.length === 1 && end[0] === 0 ? undefined : end };
}

export function isInRange(key: Uint8Array, { start, end }: KeyRange): boolean {
  return compareBytes(key, start) >= 0 && (end === undefined || compareBytes(key, end) < 0);
}
