/**
 * What a watch from a past revision costs etcd. For such a watch, etcd decodes every revision from the start revision to
 * the newest revision, of all keys, while it holds the lock that writes need. It then sends 1,000 revisions, and scans
 * the rest again (`syncWatchers` in etcd's mvcc/watchable_store.go).
 */
const MIB = 1024 * 1024;
export const REVISIONS_PER_SCAN = 1000;
/** etcd holds a value decoded and encoded at the same time, and frees neither copy at once. */
const HEAP_PER_BYTE = 2.5;
const HEAP_PER_RECORD = 700;
/** The difference between these two limits is left for the garbage of earlier requests. */
export const GENTLE_HEAP_BYTES = 64 * MIB;
const HARMFUL_HEAP_BYTES = 100 * MIB;
const GENTLE_SCANS = 16;
/** The default of etcd's `--max-request-bytes`. */
export const MAX_REQUEST_BYTES = 1.5 * MIB;
/** The default of etcd's `--max-txn-ops`. */
const MAX_TXN_OPS = 128;
/** A record with a short key and no value takes this much of the database. */
const MIN_RECORD_BYTES = 60;

/** Some puts and deletions. */
export interface Records {
  readonly count: number;
  /** The size of their keys and values. */
  readonly bytes: number;
}

export const NO_RECORDS: Records = { count: 0, bytes: 0 };

export interface WatchCost {
  readonly revisions: number;
  /** The most that the first scan, which is the longest scan, is believed to find. */
  readonly scan: Records;
  /** The number of scans if every revision changes a watched key. */
  readonly maxScans: number;
}

export const costOf = (revisions: number, scan: Records): WatchCost => ({
  revisions,
  scan,
  maxScans: Math.ceil(revisions / REVISIONS_PER_SCAN),
});

/** By how much etcd's heap grows when it sends these records. */
export const heapOf = ({ count, bytes }: Records): number => HEAP_PER_BYTE * bytes + HEAP_PER_RECORD * count;

/** Whether other clients will not notice the watch. */
export const isGentle = ({ scan, maxScans }: WatchCost): boolean =>
  heapOf(scan) <= GENTLE_HEAP_BYTES && maxScans <= GENTLE_SCANS;

/** Whether the user has to be told before etcd sends these records. */
export const isHarmful = (records: Records): boolean => heapOf(records) > HARMFUL_HEAP_BYTES;

export const sum = (a: Records, b: Records): Records => ({ count: a.count + b.count, bytes: a.bytes + b.bytes });

/** Combines two upper bounds for the same records. */
export const least = (a: Records, b: Records): Records => ({
  count: Math.min(a.count, b.count),
  bytes: Math.min(a.bytes, b.bytes),
});

/** The most that a database can hold. @param usedBytes undefined if the size is unknown */
export const mostIn = (usedBytes = Infinity): Records => ({ count: usedBytes / MIN_RECORD_BYTES, bytes: usedBytes });

/**
 * The most that some revisions can have written. A request limits the puts of a revision, but not its deletions.
 * @param lostKeys by how many keys the store has shrunk in these revisions. Each put may hide one more deletion.
 */
export const mostOf = (revisions: number, lostKeys: number): Records => ({
  count: 2 * MAX_TXN_OPS * revisions + Math.max(0, lostKeys),
  bytes: MAX_REQUEST_BYTES * revisions,
});
