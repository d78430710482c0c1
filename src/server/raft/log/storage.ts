import type { ConfState, Entry, HardState, Snapshot } from '../types.ts';

/** Why an entry is missing: it is before the start of the log, or after its end. */
export type Missing = 'compacted' | 'unavailable';

/**
 * The node's read access to its persisted state. The methods are synchronous, so
 * a log on disk needs a copy in memory. They must reflect every Ready whose write
 * was confirmed. An exception thrown by a method stops the node.
 */
export interface Storage {
  /** Called once, when the node starts. A new storage returns zeros and empty lists. */
  initialState(): { readonly hardState: HardState; readonly confState: ConfState };
  /**
   * The entries in `[lo, hi)`, limited to an encoded size of `maxBytes`. The first
   * entry is returned whatever its size. The caller may modify the array.
   */
  entries(lo: bigint, hi: bigint, maxBytes: number): Entry[] | Missing;
  /** The term of an entry in `[firstIndex - 1, lastIndex]`: raft also compares the term before the first entry. */
  term(index: bigint): bigint | Missing;
  /** The index of the first entry in the log. Earlier ones are part of the snapshot. */
  firstIndex(): bigint;
  /** The index of the last entry; `firstIndex - 1` if there is none. */
  lastIndex(): bigint;
  /**
   * The latest snapshot; `temporarilyUnavailable` if it is still being created, in
   * which case the node tries again later. The node may call this during
   * `applyConfChange`. A snapshot returned then must not have the index of that
   * change or a later one unless it contains the change.
   */
  snapshot(): Snapshot | 'temporarilyUnavailable';
}
