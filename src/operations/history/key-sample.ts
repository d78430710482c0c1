/**
 * Checks whether a few keys explain the size of the database. If all keys were like these keys, their versions up to a
 * revision would take a certain space. The rest of the database is the most that later revisions can have written.
 */
import { allKeys, rawText } from '../../base/index.ts';
import { keyAfter } from '../../client/pages.ts';
import type { KeyValue } from '../../protocol/wire/index.ts';
import { storedBytes } from '../transfer/stored-bytes.ts';
import type { Store } from './store.ts';

/** A page is gentle whatever its values are. */
const PAGE_KEYS = 16n;
export const SAMPLE_PAGES = 3;
/** The sample ends at values of this size, because they make few revisions gentle anyway. */
const MAX_AVERAGE_BYTES = 64 * 1024;

export interface KeySample {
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
  let { key } = allKeys();
  let [allCount, count, bytes, stored] = [0, 0, 0, 0];
  for (let page = 0; page < SAMPLE_PAGES; page++) {
    const response = await store.range({ ...allKeys(), key, revision, limit: PAGE_KEYS });
    const last = response.kvs.at(-1);
    if (last === undefined) break;
    allCount ||= Number(response.count);
    const end = keyAfter(last.key);
    const oldest =
      compacted > 0n ? (await store.range({ key, range_end: end, revision: compacted, limit: PAGE_KEYS })).kvs : [];
    const oldestByKey = new Map(Array.from(oldest, (kv) => [rawText(kv.key), kv]));
    for (const kv of response.kvs) {
      count++;
      bytes += kv.key.length + kv.value.length;
      stored += keptVersions(kv, oldestByKey.get(rawText(kv.key)), compacted) * storedBytes(kv);
    }
    if (bytes > count * MAX_AVERAGE_BYTES) return undefined;
    if (!response.more) break;
    key = end;
  }
  return count === 0 ? undefined : { averageBytes: bytes / count, explainedBytes: (stored / count) * allCount };
}

/** @param oldest the key at the compacted revision, if it was read */
const keptVersions = (kv: KeyValue, oldest: KeyValue | undefined, compacted: bigint): number =>
  Number(kv.create_revision > compacted ? kv.version : kv.version - (oldest ?? kv).version + 1n);
