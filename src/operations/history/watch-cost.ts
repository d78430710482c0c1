/**
 * Estimates what a watch from a past revision costs etcd. For such a watch, etcd decodes every revision from the start
 * revision to the newest revision, of all keys, while it holds the lock that writes need. It then sends 1,000 revisions,
 * and scans the rest again (`syncWatchers` in etcd's mvcc/watchable_store.go).
 */
import { allKeys, type KeyRange, messageOf } from '../../base/index.ts';
import { hasReason } from '../../client/index.ts';
import { isCompacted } from '../../client/pages.ts';
import { replay } from './replay.ts';
import type { Store } from './store.ts';

const MIB = 1024 * 1024;
export const REVISIONS_PER_SCAN = 1000;
/** On an idle machine, etcd scans about one mebibyte per millisecond. */
const GENTLE_SCAN_BYTES = 24 * MIB;
/** Apart from its key and value, a record costs etcd as much time and memory as this many bytes. */
const RECORD_BYTES = 500;
/** The default of etcd's `--max-request-bytes`. */
const MAX_REVISION_BYTES = 1.5 * MIB;
/** The size of a revision that is assumed if the user may not read the size of the database. */
const USUAL_REVISION_BYTES = 4096;
/** The numbers of newest revisions that are measured, in turn. The first sample is gentle whatever its values are. */
const SAMPLE_REVISIONS = [16, 128, REVISIONS_PER_SCAN];

export interface WatchCost {
  readonly revisions: number;
  /** The estimated size of the first scan, which is the longest scan. */
  readonly scanBytes: number;
  /** The number of scans if every revision changes a watched key. */
  readonly maxScans: number;
}

/** Whether other clients will not notice the watch. */
export const isGentle = ({ scanBytes }: WatchCost): boolean => scanBytes <= GENTLE_SCAN_BYTES;

/** Whether other clients may notice the watch. Between this limit and `isGentle` lies the error of the estimate. */
export const isHarmful = ({ scanBytes, maxScans }: WatchCost): boolean =>
  scanBytes > 4 * GENTLE_SCAN_BYTES || scanBytes * maxScans > 200 * GENTLE_SCAN_BYTES;

/** The costs of watches that end at the revision of one store. */
export class WatchCosts {
  readonly #store: Store;
  readonly #signal: AbortSignal | undefined;
  #compacted: Promise<bigint> | undefined;
  /** The average size of a revision in each sample, or undefined if the sample could not be read. */
  readonly #samples = new Map<number, Promise<number | undefined>>();

  constructor(store: Store, signal: AbortSignal | undefined) {
    this.#store = store;
    this.#signal = signal;
  }

  /** Whether the database is so small that the range of a watch, and not the history, decides its cost. */
  get isSmallDatabase(): boolean {
    return (this.#store.usedBytes ?? 0) <= GENTLE_SCAN_BYTES;
  }

  /** Returns the highest cost that a watch can have. It needs no request. */
  maximum(start: bigint): WatchCost {
    const { usedBytes } = this.#store;
    const revisions = this.#revisionsFrom(start);
    const bytes = usedBytes ?? revisions * USUAL_REVISION_BYTES;
    return costOf(revisions, Math.min(bytes, revisions * MAX_REVISION_BYTES));
  }

  /**
   * Assumes that all of the database is history, and that its revisions are of equal size. A client that has begun to
   * write large values refutes that, so the newest revisions are measured before a watch counts as gentle.
   * @param start must not be compacted
   */
  async estimate(range: KeyRange, start: bigint): Promise<WatchCost> {
    const { usedBytes } = this.#store;
    if (usedBytes === undefined) return this.maximum(start);
    const revisions = this.#revisionsFrom(start);
    const averageBytes = usedBytes / Math.max(1, this.#revisionsFrom(await this.compacted(range)));
    let cost = costOf(revisions, revisions * Math.min(averageBytes, MAX_REVISION_BYTES));
    for (const count of SAMPLE_REVISIONS) {
      if (!isGentle(cost) || 2 * count > revisions) break;
      const sampledBytes = await this.#sample(count);
      if (sampledBytes === undefined) break;
      const scanBytes = Math.min(revisions * sampledBytes, this.maximum(start).scanBytes);
      if (scanBytes > cost.scanBytes) cost = { ...cost, scanBytes };
    }
    return cost;
  }

  /** Returns the revision of the last compaction, or 0. @param range keys that the user may read */
  compacted(range: KeyRange): Promise<bigint> {
    return (this.#compacted ??= this.#readCompacted(range));
  }

  async #readCompacted(range: KeyRange): Promise<bigint> {
    try {
      await this.#store.range({ key: range.key, revision: 1n, count_only: true });
      return 0n;
    } catch (error) {
      if (!isCompacted(error)) throw error;
    }
    // Only the cancellation of a watch names the revision. etcd scans nothing for a watch that it cancels.
    return (await replay(this.#store, range, 1n, this.#signal, () => undefined)) ?? 0n;
  }

  #revisionsFrom(start: bigint): number {
    return Math.max(0, Number(this.#store.revision - start) + 1);
  }

  #sample(count: number): Promise<number | undefined> {
    const sample = this.#samples.get(count) ?? this.#measure(count);
    this.#samples.set(count, sample);
    return sample;
  }

  async #measure(count: number): Promise<number | undefined> {
    const start = this.#store.revision - BigInt(count) + 1n;
    let bytes = 0;
    try {
      await replay(this.#store, allKeys(), start, this.#signal, (_type, { key, value }) => {
        bytes += key.length + value.length + RECORD_BYTES;
      });
    } catch (error) {
      if (hasReason(messageOf(error), 'permission-denied')) return undefined;
      throw error;
    }
    return bytes / count;
  }
}

const costOf = (revisions: number, bytes: number): WatchCost => ({
  revisions,
  scanBytes: bytes + revisions * RECORD_BYTES,
  maxScans: Math.ceil(revisions / REVISIONS_PER_SCAN),
});
