import { asBuffer, hasPrefix, type KeyRange, prefixEnd, prefixRange } from '../../base/index.ts';
import type { PageOfKeys, ReadRange } from '../../client/pages/pages.ts';
import type { RoundTrip } from '../../client/pages/round-trip.ts';
import { prefixLength } from '../../offline/snapshot/read/key-groups.ts';
import { skipScan } from './skip-scan.ts';

export interface ListOptions {
  readonly prefix: Uint8Array;
  /** Separates the levels of a key. If it is empty, every key is listed. */
  readonly delimiter: Uint8Array;
  /** The number of levels in a name below the prefix; Infinity lists every key. Default: 1. */
  readonly depth?: number;
  /** Default: the latest. */
  readonly revision?: bigint;
  /** Whether to count the keys of each prefix, which costs one request for each large prefix. */
  readonly counts: boolean;
  /**
   * Measures the latency of `read`. The higher the latency, the more keys the listing reads and discards before it
   * sends a new request to skip the rest of a prefix.
   */
  readonly roundTrip?: RoundTrip;
}

export interface ListEntry {
  /** A whole key, or a prefix that ends with the delimiter. */
  readonly name: Uint8Array;
  /** Whether there are longer keys that begin with the name and are not listed. */
  readonly isPrefix: boolean;
  /** Undefined without `counts`. */
  readonly keys: number | undefined;
  /** The size of keys and values, and the latest change. Both are set only for a snapshot, where all keys are read. */
  readonly bytes?: number;
  readonly modRevision?: bigint;
}

export interface ListPage {
  /** The revision is the same in all pages. */
  readonly revision: bigint;
  readonly entries: readonly ListEntry[];
}

/**
 * Yields the names below a prefix in key order, all at one revision. There is at least one page, and pages may be empty.
 * @param part lists only this part of the prefix, which must not begin or end inside a name
 * @throws the errors of `read`
 */
export async function* listKeys(
  read: ReadRange<PageOfKeys>,
  options: ListOptions,
  part?: KeyRange,
): AsyncGenerator<ListPage, undefined> {
  const { prefix, delimiter, depth = 1, counts, roundTrip } = options;
  const grouping = { skip: prefix.length, delimiter, depth };
  const levelLength = (key: Uint8Array): number | undefined =>
    depth === Number.POSITIVE_INFINITY ? undefined : prefixLength(asBuffer(key), grouping);
  const skipUntil = (key: Uint8Array): Uint8Array | undefined => {
    const length = levelLength(key) ?? key.length;
    return length < key.length ? prefixEnd(key.subarray(0, length)) : undefined;
  };
  const entryOf = (name: Uint8Array, isPrefix: boolean, keys: number): ListEntry => ({
    name,
    isPrefix,
    keys: counts ? keys : undefined,
  });
  let { revision = 0n } = options;
  /** A key such as `a/`, which is also the name of a level. Only the next key shows whether that level has more keys. */
  let undecided: Uint8Array | undefined;
  for await (const page of skipScan(read, {
    range: part ?? prefixRange(prefix),
    revision,
    skipUntil: depth === Number.POSITIVE_INFINITY ? undefined : skipUntil,
    counts,
    roundTrip,
  })) {
    ({ revision } = page);
    const entries: ListEntry[] = [];
    for (const { first, keys } of page.runs) {
      const { key } = first;
      const continuesLevel = undecided !== undefined && hasPrefix(key, undecided);
      if (undecided !== undefined && !continuesLevel) entries.push(entryOf(undecided, false, 1));
      const length = levelLength(key);
      undecided = length === key.length ? key : undefined;
      if (length === undefined) entries.push(entryOf(key, false, 1));
      // Copy the name of a level, because a view into the page would keep the whole page in memory.
      else if (length < key.length)
        entries.push(entryOf(Buffer.from(key.subarray(0, length)), true, continuesLevel ? keys + 1 : keys));
    }
    yield { revision, entries };
  }
  if (undecided !== undefined) yield { revision, entries: [entryOf(undecided, false, 1)] };
}
