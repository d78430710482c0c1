import { allKeys } from '../../base/index.ts';
import type { Sample } from '../../client/inspect/index.ts';
import { isCompacted } from '../../client/pages/pages.ts';
import type { RangeResponse } from '../../protocol/wire/index.ts';
import {
  type AnsweringMember,
  isDenied,
  type MetricsDependencies,
  requestFailure,
  withMetrics,
} from '../cluster/index.ts';
import { isHarmful, mostIn, mostOf } from '../history/watch-cost.ts';
import { type Compaction, readCompaction } from './compaction.ts';
import { keysInMetrics, MAX_LISTED_KEYS } from './key-count.ts';
import { readRecentWrites, type RecentWrites, recordSize } from './recent-writes.ts';

/** Describes which data fills the used part of a database file. */
export interface Growth {
  /**
   * The kind of data that takes most of the space. This is an estimate, because an exact answer would need all keys.
   * `freed-pages` means pages that a compaction has freed, which etcd counts as in use until its next write.
   */
  readonly holds: 'history' | 'keys' | 'freed-pages';
  readonly compaction: Compaction;
  /** The number of revisions since the last compaction. */
  readonly revisions: number;
  readonly keys: number;
  /** The key or prefix that received more than half of the bytes of the latest writes. */
  readonly busiest: Uint8Array | undefined;
}

/** A sample stays small, because the member may be short of memory too. */
const SAMPLE = { bytes: 4_000_000, minCount: 5, maxCount: 200, stepCount: 15, maxSteps: 7 };
/**
 * Keys or history count as the main cause if they take this share of the space in use. A third is enough, because
 * half-filled pages make a database up to twice as large as its records.
 */
const LARGE_SHARE = 1 / 3;

/**
 * @param state a voting member
 * @param samples the member's metrics, or an empty list if they cannot be read
 * @param sparesWrites whether to read no keys if that would hold up the writes of other clients
 * @throws ClientError if the member does not answer, or the user may not read the keys
 */
export async function explainGrowth(
  deps: MetricsDependencies,
  state: AnsweringMember,
  samples: readonly Sample[],
  now: Date,
  sparesWrites = false,
): Promise<Growth> {
  const { header, dbSize, dbSizeInUse = dbSize } = withMetrics(state.status, samples);
  const inUse = Number(dbSizeInUse);
  const compaction = await readCompaction(deps, state, samples, now);
  // An empty database is at revision 1.
  const revisions = Math.max(0, Number(header?.revision ?? 0n) - Math.max(1, Number(compaction.revision)));
  const listed = keysInMetrics(samples);
  if (sparesWrites && listed !== undefined && listed > MAX_LISTED_KEYS)
    return fromCounters(compaction, revisions, listed);
  const writes = revisions > 0 ? await sampleWrites(deps, state, revisions, inUse) : undefined;
  const keys = listed ?? Number((await readKeys(deps, state, 1)).count);
  const facts = { compaction, revisions, keys, busiest: writes?.busiest };
  if ((writes?.historyBytesPerRevision ?? 0) * revisions >= LARGE_SHARE * inUse) return { ...facts, holds: 'history' };
  // The latest writes may not be typical of a long history, so also sample the current keys.
  const { kvs } = await readKeys(deps, state, Math.max(1, sampleCount(keys, inUse)));
  const keyBytes = (kvs.reduce((sum, kv) => sum + recordSize(kv), 0) / Math.max(1, kvs.length)) * keys;
  if (keyBytes >= LARGE_SHARE * inUse) return { ...facts, holds: 'keys' };
  if (revisions === 0) return { ...facts, holds: 'freed-pages' };
  if (!compaction.isAutomatic && revisions >= 2 * keys) return { ...facts, holds: 'history' };
  // If the sample did not cover all keys, the large keys may be among the rest.
  return { ...facts, holds: kvs.length < keys ? 'keys' : 'freed-pages' };
}

/** Takes each revision for one write, and all records for equally large. The first write of a key is no history. */
function fromCounters(compaction: Compaction, revisions: number, keys: number): Growth {
  const rewrites = compaction.revision > 0n ? revisions : revisions - keys;
  const holds = rewrites >= LARGE_SHARE * (rewrites + keys) ? 'history' : 'keys';
  return { holds, compaction, revisions, keys, busiest: undefined };
}

/**
 * Begins with a few revisions, because the latest revisions may be far larger than the average revision. In a large
 * database, the sample then grows in steps, because a burst may lie just before them.
 */
async function sampleWrites(
  deps: MetricsDependencies,
  state: AnsweringMember,
  revisions: number,
  inUse: number,
): Promise<RecentWrites | undefined> {
  const isSmall = !isHarmful(mostIn(inUse));
  let sample: RecentWrites | undefined;
  let wanted = Math.min(revisions, SAMPLE.minCount);
  for (let step = 0, count = 0; step < SAMPLE.maxSteps && count < wanted; step++) {
    count = isSmall ? wanted : Math.min(wanted, count + SAMPLE.stepCount);
    if (!isSmall && isHarmful(mostOf(SAMPLE.stepCount, await lostKeys(deps, state, count)))) break;
    sample = await readRecentWrites(deps, state, count);
    if (sample === undefined) break;
    wanted = sampleCount(revisions, Math.max(inUse, revisions * sample.bytesPerRevision));
  }
  return sample;
}

/** By how many keys the store has shrunk in its latest revisions, or 0 if that cannot be read. */
async function lostKeys({ access }: MetricsDependencies, { client, status }: AnsweringMember, revisions: number) {
  const last = status.header?.revision ?? 0n;
  const countAt = async (revision: bigint): Promise<number> =>
    Number(
      (await client.kv.range({ ...allKeys(), revision, count_only: true, serializable: true }, access.freshBounds()))
        .count,
    );
  try {
    return (await countAt(last - BigInt(revisions))) - (await countAt(last));
  } catch (error) {
    // The watch then fails too.
    if (isCompacted(error) || isDenied(requestFailure(error))) return 0;
    throw error;
  }
}

/** How many keys or revisions to sample, given that all `count` of them take up to `bytes` together. */
function sampleCount(count: number, bytes: number): number {
  const affordable = Math.max(SAMPLE.minCount, Math.floor((SAMPLE.bytes * count) / bytes));
  return Math.min(count, affordable, SAMPLE.maxCount);
}

const readKeys = (
  { access }: MetricsDependencies,
  { client }: AnsweringMember,
  limit: number,
): Promise<RangeResponse> =>
  client.kv.range({ ...allKeys(), limit: BigInt(limit), serializable: true }, access.freshBounds());
