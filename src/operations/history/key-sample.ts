/**
 * Checks whether a few keys explain the size of the database. If all keys were like these keys, their versions up to a
 * revision would take a certain space. The rest of the database is the most that later revisions can have written.
 */
import { allKeys, prefixRange, rawText } from '../../base/index.ts';
import { keyAfter } from '../../client/pages/pages.ts';
import type { KeyValue } from '../../protocol/wire/index.ts';
import { storedBytes } from '../guarded-writer/stored-bytes.ts';
import type { Store } from './store.ts';

/** A page is gentle whatever its values are. */
const PAGE_KEYS = 16n;
const PAGES = 3;
/** The sample ends at values of this size, because they make few revisions gentle anyway. */
const MAX_AVERAGE_BYTES = 64 * 1024;

export interface KeySample {
  /** The number of all keys. */
  readonly keys: number;
  /** The average size of a key with its value. */
  readonly averageBytes: number;
  /** The part of the database that the versions of all keys take, if all keys are like those of the sample. */
  readonly explainedBytes: number;
}

/**
 * Returns undefined if the store has no keys at the revision, or large values.
 * @param compacted the revision of the last compaction, or 0
 * @throws ClientError
 */
export async function sampleKeys(store: Store, revision: bigint, compacted: bigint): Promise<KeySample | undefined> {
  let range = allKeys();
  let [allCount, count, bytes, stored] = [0, 0, 0, 0];
  for (let page = 0; page < PAGES; page++) {
    const response = await store.range({ ...range, revision, limit: PAGE_KEYS });
    const last = response.kvs.at(-1);
    if (last === undefined) break;
    allCount ||= Number(response.count);
    const end = keyAfter(last.key);
    const oldest =
      compacted > 0n
        ? (await store.range({ ...range, range_end: end, revision: compacted, limit: PAGE_KEYS })).kvs
        : [];
    const oldestByKey = new Map(Array.from(oldest, (kv) => [rawText(kv.key), kv]));
    for (const kv of response.kvs) {
      count++;
      bytes += kv.key.length + kv.value.length;
      stored += keptVersions(kv, oldestByKey.get(rawText(kv.key)), compacted) * storedBytes(kv);
    }
    if (bytes > count * MAX_AVERAGE_BYTES) return undefined;
    if (!response.more) break;
    // etcd walks its index to the end of the range, while writes wait. So only the first page asks for all keys.
    range = { key: end, range_end: endOfNeighbours(response.kvs.at(1)?.key ?? last.key, last.key) };
  }
  return count === 0
    ? undefined
    : { keys: allCount, averageBytes: bytes / count, explainedBytes: (stored / count) * allCount };
}

/** Returns the end of the keys that share a prefix with both keys. That prefix is shortened, so that more keys have it. */
function endOfNeighbours(first: Uint8Array, last: Uint8Array): Uint8Array {
  const shared = first.findIndex((byte, at) => byte !== last[at]);
  return prefixRange(first.subarray(0, Math.max(0, (shared < 0 ? first.length : shared) - 1))).range_end;
}

/** @param oldest the key at the compacted revision, if it was read */
const keptVersions = (kv: KeyValue, oldest: KeyValue | undefined, compacted: bigint): number =>
  Number(kv.create_revision > compacted ? kv.version : kv.version - (oldest ?? kv).version + 1n);
