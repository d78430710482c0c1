/** The first copy of a mirror without a checkpoint. It is finished even if the source is compacted meanwhile. */
import { quote } from '../../base/index.ts';
import { Spool, type SpoolOptions } from '../../base/spool.ts';
import { type Packing, SpooledList } from '../../base/spooled-list.ts';
import { keyAfter } from '../../client/pages.ts';
import type { KeyValue } from '../../protocol/wire/index.ts';
import { forEachParallel } from '../keys/index.ts';
import { applyChange, type Change, MAX_CONCURRENT_WRITES, pairs } from './align.ts';
import { isSourceCompacted, retryIfCompacted } from './compaction.ts';
import type { Mirror } from './types.ts';

/** A key of the source, and the version of it that the destination has. */
type Version = Pick<KeyValue, 'key' | 'mod_revision'>;

const versionPacking: Packing<Version> = {
  pack: ({ key, mod_revision }) => ({ bytes: [key], numbers: [mod_revision] }),
  unpack: (fields) => ({ key: fields.bytes(), mod_revision: fields.number() }),
};

const changePacking: Packing<Change> = {
  pack: ({ key, value }) => ({ bytes: [key, value], numbers: [] }),
  unpack: (fields) => ({ key: fields.bytes(), value: fields.optionalBytes() }),
};

/**
 * Remembers the keys that it has copied. The destination cannot tell, because it may have keys of its own, and its user
 * may be write-only.
 */
export class FirstCopy {
  readonly #mirror: Mirror;
  readonly #spool: Spool;
  /** In ascending order. */
  #copied: SpooledList<Version>;
  /** The revision at which all keys were read. Undefined if they were read at several revisions. */
  #revision: bigint | undefined;
  #total = 0;
  #leasedKey: Uint8Array | undefined;

  constructor(mirror: Mirror, spool: SpoolOptions) {
    this.#mirror = mirror;
    this.#spool = new Spool(spool);
    this.#copied = new SpooledList(versionPacking, this.#spool);
  }

  /** Puts the keys of the source, and returns the revision of the source that the destination then has. */
  async run(): Promise<bigint> {
    const { destination, rename, progress } = this.#mirror;
    const originals = this.#originals();
    // `rename` throws if a key would become empty. That can happen only to the first key, so nothing has been written by
    // then.
    async function* changes(): AsyncGenerator<Change, undefined> {
      for await (const { key, value } of originals) yield { key: rename(key), value };
    }
    await forEachParallel(changes(), MAX_CONCURRENT_WRITES, async (change) => {
      await applyChange(destination, change);
      progress.copied(this.#total);
    });
    if (this.#revision === undefined) return this.catchUp();
    progress.reached(this.#revision, this.#revision);
    return this.#revision;
  }

  /**
   * Applies the changes that the source has made since the keys were copied, without the source's history. Returns the
   * revision of the source that the destination then has.
   */
  async catchUp(): Promise<bigint> {
    const { destination, progress } = this.#mirror;
    const { revision, versions, changes } = await retryIfCompacted(() => this.#readChanges());
    await forEachParallel(changes.items(), MAX_CONCURRENT_WRITES, async (change) => {
      await applyChange(destination, change);
      progress.applied(1);
    });
    this.#copied = versions;
    progress.reached(revision, revision);
    return revision;
  }

  /** Warns that copied keys have lost their lease. That matters if no mirror will delete them when they expire. */
  warnAboutLeases(): void {
    if (this.#leasedKey === undefined) return;
    this.#mirror.onWarning(
      `keys with a lease, such as ${quote(this.#leasedKey)}, were copied without it. At the destination, they never expire, and a lock among them is never released. To copy keys with their TTL, use export and import`,
    );
  }

  close(): void {
    this.#spool.close();
  }

  /** Yields the keys of the source. After a compaction, it reads the remaining keys at the latest revision. */
  async *#originals(): AsyncGenerator<KeyValue, undefined> {
    const { source } = this.#mirror;
    let from = source.range.key;
    for (;;) {
      const done = this.#copied.length;
      try {
        const { revision, count, keys } = await source.read(undefined, { key: from });
        this.#revision = done === 0 ? revision : undefined;
        this.#total = done + Number(count);
        for await (const original of keys) {
          this.#copied.push(original);
          this.#noteLease(original);
          from = keyAfter(original.key);
          yield original;
        }
        return;
      } catch (error) {
        if (!isSourceCompacted(error) || this.#copied.length === done) throw error;
      }
    }
  }

  /** Reads only the values that have changed, so that it is likely to finish before the next compaction. */
  async #readChanges() {
    const { source, rename } = this.#mirror;
    const versions = new SpooledList(versionPacking, this.#spool);
    const changes = new SpooledList(changePacking, this.#spool);
    const listed = await source.read(undefined, { keys_only: true });
    const copied = this.#copied.items();
    async function* changedKeys(): AsyncGenerator<Uint8Array, undefined> {
      for await (const { key, original, copy } of pairs(listed, { keys: copied[Symbol.iterator]() }, (same) => same)) {
        if (original === undefined) changes.push({ key: rename(key), value: undefined });
        else versions.push(original);
        if (original !== undefined && original.mod_revision !== copy?.mod_revision) yield key;
      }
    }
    await forEachParallel(changedKeys(), MAX_CONCURRENT_WRITES, async (key) => {
      const [original] = (await source.kv((kv, bounds) => kv.range({ key, revision: listed.revision }, bounds))).kvs;
      changes.push({ key: rename(key), value: original?.value });
      if (original !== undefined) this.#noteLease(original);
    });
    return { revision: listed.revision, versions, changes };
  }

  #noteLease({ key, lease }: KeyValue): void {
    if (lease !== 0n) this.#leasedKey ??= Buffer.from(key);
  }
}
