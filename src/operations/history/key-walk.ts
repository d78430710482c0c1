/**
 * Reads past changes with range requests alone: each version of a key leads to the version before it. These requests
 * cost etcd the same however large the history is. But they cannot find a key that was created and deleted between two
 * reads, so each function returns undefined unless it has proved that its result is complete.
 */
import type { KeyRange } from '../../base/index.ts';
import { eachKey, isCompacted, readPages } from '../../client/pages/pages.ts';
import type { KeyValue } from '../../protocol/wire/index.ts';
import { PUT } from './collector.ts';
import type { Route } from './route.ts';
import { pageSizeOf, type Store } from './store.ts';

/** Each version takes a round trip, and all versions stay in memory. */
const MAX_VERSIONS = 1000;
const MAX_BYTES = 64 * 1024 * 1024;
/** Revision 1 is the empty store. */
const FIRST_WRITE = 2n;

/** A put, with the version that it has replaced. */
interface Put {
  readonly kv: KeyValue;
  readonly previous: KeyValue | undefined;
}

interface Walk {
  readonly start: bigint;
  /** The walk ends after this many versions. */
  readonly count: number;
  /** Earlier lives of the key, which ended before this revision, do not matter to the caller. */
  readonly livesFrom: bigint;
}

/** Returns the changes of one key from `start` on, or only the newest `count` changes. The oldest change comes first. */
export const changesOfKey = (
  store: Store,
  key: Uint8Array,
  start: bigint,
  count = Infinity,
): Promise<Put[] | undefined> => unlessCompacted(new KeyWalker(store).walk(key, { start, count, livesFrom: start }));

/**
 * Returns the changes from `first` on, but only of the keys that the revisions `first` to `last` have changed. It leaves
 * out a key that these revisions have both created and deleted. The changes of each key are in order.
 * @param pageKeys the size of a page of the range. etcd loads the values of a page even if it sends only the keys.
 */
export const changesOfWrittenKeys = (
  store: Store,
  range: KeyRange,
  revisions: readonly [first: bigint, last: bigint],
  pageKeys: number,
): Promise<Put[] | undefined> => unlessCompacted(walkWrittenKeys(store, range, revisions, pageKeys));

export const routeOfPuts = (puts: readonly Put[]): Route => ({
  isExact: true,
  async replay(visit) {
    for (const { kv, previous } of puts) visit(PUT, kv, previous);
    return undefined;
  },
});

export const unlessCompacted = <Result>(reading: Promise<Result>): Promise<Result | undefined> =>
  reading.catch((error: unknown) => (isCompacted(error) ? undefined : Promise.reject(error)));

async function walkWrittenKeys(
  store: Store,
  { key, range_end }: KeyRange,
  [first, last]: readonly [bigint, bigint],
  pageKeys: number,
): Promise<Put[] | undefined> {
  const { count: countBefore } = await store.range({ key, range_end, revision: first - 1n, count_only: true });
  const { count, pages } = await readPages(
    store.range,
    { key, range_end, revision: last, keys_only: true },
    pageSizeOf(pageKeys),
  );
  // A deleted key may have been created and deleted again since, which no range request shows.
  if (count < countBefore) return undefined;
  const written: Uint8Array[] = [];
  let survivors = 0n;
  for await (const kv of eachKey(pages)) {
    if (kv.create_revision < first) survivors++;
    if (kv.mod_revision >= first && written.push(Buffer.from(kv.key)) > MAX_VERSIONS) return undefined;
  }
  if (survivors !== countBefore) return undefined;
  const walker = new KeyWalker(store);
  const puts: Put[] = [];
  for (const each of written) {
    const ofKey = await walker.walk(each, { start: first, count: Infinity, livesFrom: last });
    if (ofKey === undefined) return undefined;
    puts.push(...ofKey);
  }
  return puts;
}

/** All walks of one walker share the limits. */
class KeyWalker {
  readonly #store: Store;
  #versionsLeft = MAX_VERSIONS;
  #bytesLeft = MAX_BYTES;

  constructor(store: Store) {
    this.#store = store;
  }

  /** @throws ClientError if a needed version is compacted */
  async walk(key: Uint8Array, { start, count, livesFrom }: Walk): Promise<Put[] | undefined> {
    let kv = await this.#versionAt(key, this.#store.revision);
    if (kv === undefined) return undefined;
    const isWholeLife = kv.create_revision <= livesFrom || kv.create_revision === FIRST_WRITE;
    if (!isWholeLife && kv.version < count) return undefined;
    if (Math.min(count, likelyVersions(kv, start)) > this.#versionsLeft) return undefined;
    const puts: Put[] = [];
    while (kv !== undefined && kv.mod_revision >= start && puts.length < count) {
      this.#bytesLeft -= kv.value.length;
      if (--this.#versionsLeft < 0 || this.#bytesLeft < 0) return undefined;
      const reading: Promise<KeyValue | undefined> = this.#versionAt(key, kv.mod_revision - 1n);
      // The history may begin at a compaction, which has removed the version before its own revision.
      const previous: KeyValue | undefined = await (kv.mod_revision === start ? unlessCompacted(reading) : reading);
      // One transaction has deleted the key and created it again.
      if (kv.version === 1n && previous !== undefined) return undefined;
      puts.push({ kv, previous });
      kv = previous;
    }
    return puts.reverse();
  }

  async #versionAt(key: Uint8Array, revision: bigint): Promise<KeyValue | undefined> {
    return (await this.#store.range({ key, revision })).kvs.at(0);
  }
}

/** Estimates how many versions a key has from `start` on, as if it were written at regular intervals. */
function likelyVersions(
  { version, create_revision: created, mod_revision: modified }: KeyValue,
  start: bigint,
): number {
  if (modified < start) return 0;
  return Number(created >= start ? version : (version * (modified - start)) / (modified - created));
}
