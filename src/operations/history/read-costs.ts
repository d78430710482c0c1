/**
 * Looks for a reason to believe that a read of the past is small. etcd does not tell the size of a revision, and neither
 * the average revision nor the newest revisions rule out a burst. The reasons, from the cheapest to the dearest:
 *
 * 1. the whole database is small;
 * 2. the revisions are so few that they are small whatever they hold;
 * 3. the versions from before these revisions explain the size of the database;
 * 4. the revisions have been measured, from the newest backwards, in steps that are small whatever they hold.
 */
import { allKeys, type KeyRange } from '../../base/index.ts';
import { ClientError } from '../../client/index.ts';
import { isDenied } from '../cluster/index.ts';
import { type KeySample, sampleKeys } from './key-sample.ts';
import { unlessCompacted } from './key-walk.ts';
import { readCompacted, replay } from './replay.ts';
import type { Store } from './store.ts';
import {
  costOf,
  GENTLE_HEAP_BYTES,
  heapOf,
  isGentle,
  isHarmful,
  least,
  MAX_REQUEST_BYTES,
  mostIn,
  mostOf,
  NO_RECORDS,
  type Records,
  sum,
  type WatchCost,
} from './watch-cost.ts';

/** A step takes 100 ms, in which a snapshot would send about this much. */
const SNAPSHOT_BYTES_PER_STEP = 16 * 1024 * 1024;
const MIN_STEPS = 8;
const MAX_STEPS = 64;
/** Each step leaves room for this many deletions. */
const USUAL_DELETIONS = 5000;
/** The heap that a large database is assumed to have to spare, as a share of the database. */
const SPARE_HEAP_SHARE = 0.2;
/** The keys are counted after each part of a long watch, to find imports and deletions that cancel each other. */
const MIN_PART_REVISIONS = 400;
const MAX_PARTS = 4;
/** To count the keys of a range, or to send its first page, older releases list all of them. That garbage adds up. */
const LISTING_BYTES_PER_KEY = 80;
/** The size of other users' revisions that is assumed if the user may not read the size of the database either. */
const USUAL_REVISION_BYTES = 4096;
/** Two pages with this many keys are gentle whatever their values are. */
export const CAREFUL_PAGE_KEYS = 12;

const partsOf = (revisions: number): number => Math.min(MAX_PARTS, Math.ceil(revisions / MIN_PART_REVISIONS));

/** The newest revisions, as far as the user may read them. */
interface Measured {
  /** All keys, or the keys of a question if the user may not read all keys. */
  readonly range: KeyRange;
  readonly hasAllKeys: boolean;
  /** How many more requests may list all keys of the range. */
  listingsLeft: number;
  /** The number of keys in the range, by revision. */
  readonly counts: Map<bigint, number>;
  /** The records from `start` on. */
  start: bigint;
  records: Records;
}

/** The costs of reads that end at the revision of one store. */
export class ReadCosts {
  readonly #store: Store;
  readonly #signal: AbortSignal | undefined;
  #compacted: Promise<bigint> | undefined;
  #measuredOfAll: Promise<Measured | undefined> | undefined;
  readonly #measuredOfRanges = new Map<string, Measured>();
  readonly #samples = new Map<bigint, Promise<KeySample | undefined>>();

  constructor(store: Store, signal: AbortSignal | undefined) {
    this.#store = store;
    this.#signal = signal;
  }

  /** Whether etcd may send the whole database twice, as it does for a watch with previous values. */
  get isSmallDatabase(): boolean {
    const all = mostIn(this.#store.usedBytes);
    return !isHarmful(sum(all, all));
  }

  /** Returns the highest cost that a watch can have. It needs no request. */
  maximum(start: bigint): WatchCost {
    const revisions = this.#revisionsFrom(start);
    return costOf(revisions, least(mostIn(this.#store.usedBytes), mostOf(revisions, revisions && Infinity)));
  }

  /** Returns a gentle cost if there is a reason for it, and otherwise the maximum. @param start must not be compacted */
  async bound(range: KeyRange, start: bigint): Promise<WatchCost> {
    const maximum = this.maximum(start);
    if (isGentle(maximum) || !isGentle({ ...maximum, scan: NO_RECORDS })) return maximum;
    const measured = await this.#measuredFor(range);
    const steps = Math.floor((this.#store.usedBytes ?? Infinity) / SNAPSHOT_BYTES_PER_STEP);
    // No count shows how many deletions a compaction has kept in its own revision, so such a start has no reason.
    const scan =
      (await unlessCompacted(this.#measure(measured, start, 0))) ??
      (await unlessCompacted(this.#explain(measured, start))) ??
      (await unlessCompacted(this.#measure(measured, start, Math.max(MIN_STEPS, steps))));
    return { ...maximum, scan: scan ?? maximum.scan };
  }

  /**
   * Like `bound`, for a reader that can only warn. It measures for longer than a snapshot would take, and no longer
   * assumes that a database of a few megabytes consists of tiny records.
   */
  async lastBound(range: KeyRange, start: bigint): Promise<WatchCost> {
    const maximum = this.maximum(start);
    if (!isHarmful(maximum.scan)) return maximum;
    const measured = await this.#measuredFor(range);
    const compacted = await this.compacted(range);
    const count = await unlessCompacted(this.#countRecords(measured, start > compacted ? start : compacted + 1n));
    const counted = { bytes: maximum.scan.bytes, count: Math.min(maximum.scan.count, count ?? Infinity) };
    const scan = isHarmful(counted) ? await unlessCompacted(this.#measure(measured, start, MAX_STEPS)) : undefined;
    return { ...maximum, scan: scan ?? counted };
  }

  /** Returns how many keys a page may have. Small values may be followed by large values at any key. */
  async pageKeys(range: KeyRange): Promise<number> {
    const { usedBytes = Infinity, revision } = this.#store;
    if (heapOf({ count: 0, bytes: usedBytes }) <= GENTLE_HEAP_BYTES) return Infinity;
    const sample = await unlessCompacted(this.#explainingSample(await this.#measuredFor(range), revision));
    const pageBytes = CAREFUL_PAGE_KEYS * MAX_REQUEST_BYTES;
    return sample === undefined ? CAREFUL_PAGE_KEYS : Math.floor(pageBytes / sample.averageBytes);
  }

  /** Returns the revision of the last compaction, or 0. @param range keys that the user may read */
  compacted(range: KeyRange): Promise<bigint> {
    return (this.#compacted ??= readCompacted(this.#store, range, this.#signal));
  }

  /** Returns the records from `start` on if they are gentle, after at most `steps` watches of fewer revisions. */
  async #measure(measured: Measured, start: bigint, steps: number): Promise<Records | undefined> {
    const others = measured.hasAllKeys ? NO_RECORDS : await this.#ofOtherUsers(measured.range, start);
    // A watch of some keys takes up to half a second to show that it has ended.
    const maxSteps = Math.min(steps, measured.hasAllKeys ? MAX_STEPS : MIN_STEPS);
    for (let left = Math.max(0, Math.min(maxSteps, measured.listingsLeft - 1)); ; left--) {
      const known = sum(measured.records, others);
      const stride = Math.floor(
        (GENTLE_HEAP_BYTES - heapOf(sum(known, mostOf(0, USUAL_DELETIONS)))) / heapOf(mostOf(1, 0)),
      );
      const unseen = Math.max(0, Number(measured.start - start));
      if (unseen === 0) return known;
      if (unseen > stride * (left + 1)) return undefined;
      const revisions = Math.min(unseen, stride);
      const next = measured.start - BigInt(revisions);
      const lostKeys = (await this.#count(measured, next - 1n)) - (await this.#count(measured, measured.start - 1n));
      const most = sum(known, mostOf(revisions, lostKeys));
      if (heapOf(most) > GENTLE_HEAP_BYTES) return undefined;
      if (next === start) return most;
      // Each step sends the known records again, and their garbage adds up.
      if (heapOf(measured.records) > GENTLE_HEAP_BYTES / 2) return undefined;
      const records = { count: 0, bytes: 0 };
      const cutAt = await replay(this.#store, measured.range, next, this.#signal, (_type, { key, value }) => {
        records.count++;
        records.bytes += key.length + value.length;
      });
      if (cutAt !== undefined) return undefined;
      Object.assign(measured, { start: next, records });
    }
  }

  /** Returns the records from `start` on, if they are gentle and the database has no room for much more. */
  async #explain(measured: Measured, start: bigint): Promise<Records | undefined> {
    if (measured.listingsLeft < partsOf(this.#revisionsFrom(start))) return undefined;
    const sample = await this.#explainingSample(measured, start - 1n);
    if (sample === undefined) return undefined;
    const bytes = this.#revisionsFrom(start) * sample.averageBytes;
    const records = { count: await this.#countRecords(measured, start), bytes };
    return heapOf(records) <= GENTLE_HEAP_BYTES ? records : undefined;
  }

  /** Assumes one record for each revision, and one for each key that has appeared or disappeared. */
  async #countRecords(measured: Measured, start: bigint): Promise<number> {
    const revisions = this.#revisionsFrom(start);
    let count = revisions;
    let before = await this.#count(measured, start - 1n);
    const parts = BigInt(partsOf(revisions));
    for (let part = 1n; part <= parts; part++) {
      const after = await this.#count(measured, start - 1n + (BigInt(revisions) * part) / parts);
      count += Math.abs(after - before);
      before = after;
    }
    return count;
  }

  /** A sample that explains more than the whole database is not typical either. */
  async #explainingSample(measured: Measured, revision: bigint): Promise<KeySample | undefined> {
    const { hasAllKeys, range } = measured;
    const { usedBytes } = this.#store;
    if (!hasAllKeys || usedBytes === undefined || revision < 1n) return undefined;
    const compacted = await this.compacted(range);
    if (!this.#samples.has(revision) && measured.listingsLeft-- < 1) return undefined;
    const sample = await this.#samples.getOrInsertComputed(revision, () =>
      sampleKeys(this.#store, revision, compacted),
    );
    if (sample === undefined) return undefined;
    measured.counts.set(revision, sample.keys);
    const unexplained = heapOf({ count: 0, bytes: Math.abs(usedBytes - sample.explainedBytes) });
    return unexplained <= this.#spareHeapBytes ? sample : undefined;
  }

  /** etcd scans the keys that the user may not read too, but does not keep them. So their average size will do. */
  async #ofOtherUsers(range: KeyRange, start: bigint): Promise<Records> {
    const { usedBytes } = this.#store;
    const revisions = this.#revisionsFrom(start);
    const all = Math.max(1, this.#revisionsFrom(await this.compacted(range)));
    const averageBytes = usedBytes === undefined ? USUAL_REVISION_BYTES : usedBytes / all;
    return { count: revisions, bytes: revisions * Math.min(averageBytes, MAX_REQUEST_BYTES) };
  }

  async #measuredFor(range: KeyRange): Promise<Measured> {
    const ofAll = await (this.#measuredOfAll ??= this.#ifAllReadable());
    if (ofAll !== undefined) return ofAll;
    const name = `${range.key.toHex()}-${range.range_end.toHex()}`;
    const measured = this.#measuredOfRanges.get(name) ?? (await this.#startMeasuring(range, false));
    this.#measuredOfRanges.set(name, measured);
    return measured;
  }

  #ifAllReadable(): Promise<Measured | undefined> {
    return this.#startMeasuring(allKeys(), true).catch((error: unknown) =>
      error instanceof ClientError && isDenied(error) ? undefined : Promise.reject(error),
    );
  }

  async #startMeasuring({ key, range_end }: KeyRange, hasAllKeys: boolean): Promise<Measured> {
    const range = { key, range_end };
    const { revision } = this.#store;
    const { count } = await this.#store.range({ ...range, revision, count_only: true });
    return {
      range,
      hasAllKeys,
      listingsLeft: Math.floor(this.#spareHeapBytes / (LISTING_BYTES_PER_KEY * Number(count))) - 1,
      counts: new Map([[revision, Number(count)]]),
      start: revision + 1n,
      records: NO_RECORDS,
    };
  }

  /** A count reads only etcd's index. */
  async #count(measured: Measured, revision: bigint): Promise<number> {
    // etcd would read revision 0 as the current revision.
    const known = revision < 1n ? 0 : measured.counts.get(revision);
    if (known !== undefined) return known;
    measured.listingsLeft--;
    const count = Number((await this.#store.range({ ...measured.range, revision, count_only: true })).count);
    measured.counts.set(revision, count);
    return count;
  }

  get #spareHeapBytes(): number {
    return Math.max(GENTLE_HEAP_BYTES, SPARE_HEAP_SHARE * (this.#store.usedBytes ?? 0));
  }

  #revisionsFrom(start: bigint): number {
    return Math.max(0, Number(this.#store.revision - start) + 1);
  }
}
