/** The first copy of a mirror without a checkpoint. It is finished even if the source is compacted meanwhile. */
import { explained, quote, warning } from '../../base/index.ts';
import { Spool, type SpoolOptions } from '../../base/files/spool.ts';
import { type Packing, SpooledList } from '../../base/files/spooled-list.ts';
import { keyAfter } from '../../client/pages/pages.ts';
import type { KeyValue } from '../../protocol/wire/index.ts';
import type { MemberStatus } from '../cluster/index.ts';
import { isLockKey } from '../export-import/index.ts';
import { Tally } from '../guarded-writer/index.ts';
import { forEachParallel } from '../keys/index.ts';
import { MAX_CONCURRENT_WRITES, pairs, warnAboutLocks } from './align.ts';
import { compactedOrRestored, isSourceCompacted, RESYNC_HINT, retryIfCompacted } from './compaction.ts';
import { LeaseCopies } from './leases.ts';
import { observe, optionalStatusOf, type Position, positionOf, setback, sourceRestored } from './position.ts';
import { checkRoom } from './room.ts';
import { SideError } from './side.ts';
import type { Change, LeasedChange, Mirror } from './types.ts';
import { writeAlone } from './write.ts';

/** A key of the source, and the version of it that the destination has. */
type Version = Pick<KeyValue, 'key' | 'mod_revision'>;

const versionPacking: Packing<Version> = {
  pack: ({ key, mod_revision }) => ({ bytes: [key], numbers: [mod_revision] }),
  unpack: (fields) => ({ key: fields.bytes(), mod_revision: fields.number() }),
};

const changePacking: Packing<LeasedChange> = {
  pack: ({ key, value, sourceLease }) => ({ bytes: [key, value], numbers: [sourceLease] }),
  unpack: (fields) => ({ key: fields.bytes(), value: fields.optionalBytes(), sourceLease: fields.number() }),
};

const restored = (evidence: string) => sourceRestored(`the cluster was restored or replaced: ${evidence}`);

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
  /** The status of the source before the copy. Undefined if it could not be read. */
  #status: MemberStatus | undefined;
  /** The position of the source at the first read. */
  #start: Position | undefined;
  #total = 0;
  readonly #locks = new Tally();
  readonly #leases: LeaseCopies;

  constructor(mirror: Mirror, spool: SpoolOptions) {
    this.#mirror = mirror;
    this.#leases = new LeaseCopies(mirror);
    this.#spool = new Spool(spool);
    this.#copied = new SpooledList(versionPacking, this.#spool);
  }

  /** Puts the keys of the source, and returns the revision of the source that the destination then has. */
  async run(): Promise<bigint> {
    const { source, rename, progress } = this.#mirror;
    // `rename` throws if a key would become empty. That can happen only to the first key, so nothing has been written by
    // then.
    async function* renamed(originals: AsyncIterable<KeyValue>): AsyncGenerator<LeasedChange, undefined> {
      for await (const { key, value, lease } of originals) yield { key: rename(key), value, sourceLease: lease };
    }
    // If the source is at fault, the first read reports it.
    this.#status = await optionalStatusOf(source);
    await checkRoom(this.#mirror, async () => renamed((await source.read()).keys));
    await forEachParallel(renamed(this.#originals()), MAX_CONCURRENT_WRITES, async (change) => {
      if (await this.#write(change)) progress.copied(this.#total);
    });
    if (this.#revision === undefined) return this.catchUp();
    progress.reached(this.#revision, this.#revision);
    return this.#revision;
  }

  /**
   * Applies the changes that the source has made since the keys were copied, without the source's history. Returns the
   * revision of the source that the destination then has.
   * @throws OperationError `history-changed`, `compacted`
   */
  async catchUp(): Promise<bigint> {
    const { progress } = this.#mirror;
    const { revision, versions, changes, missingKey } = await retryIfCompacted(() => this.#readChanges());
    const isRestoreRuledOut = await this.#checkNotRestored();
    // Puts need no such proof, because `#readChanges` refuses a key that went back to an older version.
    if (missingKey !== undefined && !isRestoreRuledOut) throw compactedOrRestored(missingKey);
    await checkRoom(this.#mirror, async () => changes.items());
    await forEachParallel(changes.items(), MAX_CONCURRENT_WRITES, async (change) => {
      if (await this.#write(change)) progress.applied(1);
    });
    this.#copied = versions;
    progress.reached(revision, revision);
    return revision;
  }

  warnAboutLocks(): void {
    warnAboutLocks(this.#mirror, this.#locks);
  }

  /** Warns if the destination has more keys than were copied, as after an earlier copy of keys that are now deleted. */
  async warnAboutOtherKeys(): Promise<void> {
    const { destination, onWarning } = this.#mirror;
    // The copy is complete, even if its user may not read the destination.
    const count = await destination
      .count()
      .catch((error: unknown) => (error instanceof SideError ? 0n : Promise.reject(error)));
    const others = Number(count) - (this.#copied.length - this.#locks.count);
    if (others <= 0) return;
    const found = warning`keys at the destination that the source does not have: ${others}. Without a checkpoint, the mirror leaves deleted keys behind`;
    // Without a prefix, the other keys may be anybody's.
    const hasOwnKeys = destination.prefix.length > 0 || this.#mirror.source.prefix.length === 0;
    onWarning(explained(found, hasOwnKeys ? [RESYNC_HINT] : []));
  }

  close(): void {
    this.#spool.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  /** Yields the keys of the source. After a compaction, it reads the remaining keys at the latest revision. */
  async *#originals(): AsyncGenerator<KeyValue, undefined> {
    const { source } = this.#mirror;
    let from = source.range.key;
    for (;;) {
      const done = this.#copied.length;
      try {
        const { revision, count, keys } = await source.read(undefined, { key: from });
        if (done === 0) this.#start = positionOf(this.#status, revision);
        else await this.#checkNotRestored();
        this.#revision = done === 0 ? revision : undefined;
        this.#total = done + Number(count);
        for await (const original of keys) {
          this.#copied.push(original);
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
    let missingKey: Uint8Array | undefined;
    async function* changedKeys(): AsyncGenerator<Uint8Array, undefined> {
      for await (const { key, original, copy } of pairs(listed, { keys: copied[Symbol.iterator]() }, (same) => same)) {
        if (original === undefined) {
          missingKey ??= Buffer.from(key);
          changes.push({ key: rename(key), value: undefined, sourceLease: 0n });
          continue;
        }
        versions.push(original);
        if (copy !== undefined && original.mod_revision < copy.mod_revision)
          throw restored(`${quote(key)} went back from revision ${copy.mod_revision} to ${original.mod_revision}`);
        if (original.mod_revision !== copy?.mod_revision) yield key;
      }
    }
    await forEachParallel(changedKeys(), MAX_CONCURRENT_WRITES, async (key) => {
      const [original] = (await source.kv((kv, bounds) => kv.range({ key, revision: listed.revision }, bounds))).kvs;
      if (original === undefined) throw restored(`${quote(key)} is no longer in revision ${listed.revision}`);
      changes.push({ key: rename(key), value: original.value, sourceLease: original.lease });
    });
    return { revision: listed.revision, versions, changes, missingKey };
  }

  /**
   * A restore with `--mark-compacted` looks like a compaction. To go on would delete the keys that the source has lost,
   * and the destination may have their only copy. Call this between reading keys and writing them.
   * Returns false if the source's Raft index is unknown, so that a restore cannot be ruled out.
   * @throws OperationError `history-changed`
   */
  async #checkNotRestored(): Promise<boolean> {
    if (this.#status === undefined) return false;
    const now = await observe(this.#mirror.source, this.#start);
    if (now.clusterId !== this.#status.header?.cluster_id) throw restored('it has another cluster ID');
    const problem = setback(this.#start, now);
    if (problem !== undefined) throw restored(`it ${problem}`);
    return now.maxIndexLead !== undefined;
  }

  /** Returns whether it has written the key. */
  async #write(change: LeasedChange): Promise<boolean> {
    const { key, sourceLease } = change;
    const write = (each: Change): Promise<void> => writeAlone(this.#mirror, each);
    if (sourceLease === 0n || this.#mirror.isPlain) return write(change).then(() => true);
    if (!isLockKey(key, sourceLease)) return this.#leases.write(change, write);
    this.#locks.add(key);
    return false;
  }
}
