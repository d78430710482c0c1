/** Reads the versions of some keys that are scattered over a large range, such as the objects of one namespace. */
import { compareBytes, type KeyRange, rawText, rawTextBytes } from '../../base/index.ts';
import { eachKey } from '../../client/pages/pages.ts';
import type { Database } from '../../offline/snapshot/index.ts';
import { DELETE } from './collector.ts';
import type { PastReader } from './past-reader.ts';

export interface KeyVersion {
  readonly key: Uint8Array;
  readonly revision: bigint;
  /** Undefined for a deletion. */
  readonly value: Uint8Array | undefined;
}

export interface Versions {
  /** The versions of each key, oldest first. A key that has not changed since the compaction may be left out. */
  readonly byKey: ReadonlyMap<string, readonly KeyVersion[]>;
  /** The oldest revision that can still be read, or 0 if nothing is compacted. */
  readonly compacted: bigint;
}

export type ReadVersions = (range: KeyRange, matches: (key: string) => boolean) => Promise<Versions>;

function collector(matches: (key: string) => boolean) {
  const byKey = new Map<string, KeyVersion[]>();
  /** Copies the bytes, which are only valid during the call. */
  const add = (key: Uint8Array, revision: bigint, value: Uint8Array | undefined): void => {
    const name = rawText(key);
    if (!matches(name)) return;
    byKey.getOrInsert(name, []).push({ key: Buffer.from(key), revision, value: value && Buffer.from(value) });
  };
  return { byKey, add };
}

/** The function throws ClientError, OperationError, or the signal's reason. */
export const clusterVersions =
  (first: PastReader): ReadVersions =>
  (range, matches) =>
    first.retryIfCompacted(range, async (reader, compacted) => {
      const { byKey, add } = collector(matches);
      const route = await reader.route({ range, start: compacted || 1n, mayStartAtCompaction: true });
      const cutAt = await route.replay((type, kv) => {
        if (kv.mod_revision > compacted) add(kv.key, kv.mod_revision, type === DELETE ? undefined : kv.value);
      });
      if (cutAt !== undefined) return cutAt;
      const changed = compacted > 0n ? Array.from(byKey.keys(), rawTextBytes).sort(compareBytes) : [];
      for await (const { key, mod_revision: revision, value } of eachKey(reader.keysAt(changed, compacted)))
        byKey.get(rawText(key))?.unshift({ key, revision, value });
      return { byKey, compacted };
    });

/** The function throws SnapshotError, BboltError, or the signal's reason. */
export const snapshotVersions =
  (database: Database, signal: AbortSignal): ReadVersions =>
  async (range, matches) => {
    const { eachRecord, revisionBounds } = await import('../../offline/snapshot/index.ts');
    const { byKey, add } = collector(matches);
    await eachRecord(database, { range, signal }, (key, _size, { revision, keyValue }) =>
      add(key, revision.main, revision.isTombstone ? undefined : keyValue.value),
    );
    const { compacted } = revisionBounds(database, 0n);
    return { byKey, compacted: compacted > 0n ? compacted : 0n };
  };
