/** Keeps a running mirror with a checkpoint from replacing or deleting a key that another client has written. */
import { equalBytes, rawText } from '../../base/index.ts';
import { unchangedSince } from '../guarded-writer/change.ts';
import { foreignWrite, type PendingWrites } from './pending-writes.ts';
import type { Side } from './side.ts';
import type { Change, WriteChecks } from './types.ts';

/** After this many keys, the mirror compares both clusters again instead of using more memory. */
const MAX_KEYS = 1_000_000;
/** The file of pending writes may have this many outdated revisions, and one more for each key. */
const SPARE_REVISIONS = 10_000;

export class Ownership implements WriteChecks {
  /** Set during `--resync`, which replaces the keys of other clients. */
  overwrites = false;
  /** While the mirror follows its source, it may write a key again before the session ends. */
  isFollowing = false;
  readonly #destination: Side;
  readonly #pending: PendingWrites;
  /** The session has checked the writes up to this revision before it began to write. */
  readonly #checked: bigint;
  /** The mod revisions of the keys that the mirror has written since. */
  readonly #revisions = new Map<string, bigint>();
  /** The revisions of the mirror's puts since the last checkpoint, while it follows its source. */
  readonly #unnoted: bigint[] = [];
  /** How many more revisions are appended to the file of pending writes before that file is written anew. */
  #room = -1;

  constructor(destination: Side, pending: PendingWrites) {
    this.#destination = destination;
    this.#pending = pending;
    this.#checked = destination.revision;
  }

  get isFull(): boolean {
    return this.#revisions.size >= MAX_KEYS;
  }

  /** Notes the changes as pending. Call this before they are sent. */
  announce(changes: readonly Change[]): void {
    this.#pending.add(changes);
  }

  /** Returns comparisons that fail if somebody else has written one of the keys. */
  comparisons(changes: readonly Change[]) {
    return changes.map(({ key }) => unchangedSince({ key }, this.#revisionOf(key)));
  }

  wrote(changes: readonly Change[], revision = 0n): void {
    // Once it is full, it stays full until the session ends.
    if (this.isFull && !this.isFollowing) return;
    for (const { key, value } of changes) {
      if (value === undefined) this.#revisions.delete(rawText(key));
      else this.#revisions.set(rawText(key), revision);
    }
    // A deletion of a missing key makes no revision, and its answer may have that of another client.
    if (this.isFollowing && changes.some(({ value }) => value !== undefined)) this.#unnoted.push(revision);
  }

  /** Lets the next session tell the mirror's revisions from others. Call this when the checkpoint covers all writes. */
  settle(): void {
    const revisions = this.#unnoted.splice(0);
    this.#room -= revisions.length;
    if (this.isFollowing && this.#room >= 0) return this.#pending.clear(revisions);
    // A table that has overflowed lacks some of the mirror's revisions.
    if (this.isFull && !this.isFollowing) return this.#pending.replace(this.#destination.revision, []);
    this.#pending.replace(this.#checked, new Set(this.#revisions.values()));
    this.#room = this.#revisions.size + SPARE_REVISIONS;
  }

  /**
   * Reads the keys, and accepts each newer version that the mirror may replace, so that the next comparisons succeed.
   * @throws OperationError `history-changed`
   */
  async check(changes: readonly Change[]): Promise<void> {
    for (const { key, value } of changes) {
      const [copy] = (await this.#destination.kv((kv, bounds) => kv.range({ key }, bounds))).kvs;
      if (copy === undefined || copy.mod_revision <= this.#revisionOf(key)) continue;
      const isEqual = value !== undefined && equalBytes(value, copy.value) && copy.lease === 0n;
      if (!this.overwrites && !isEqual && !this.#pending.isLateWrite(copy)) throw foreignWrite(key);
      this.#revisions.set(rawText(key), copy.mod_revision);
    }
  }

  #revisionOf(key: Uint8Array): bigint {
    return this.#revisions.get(rawText(key)) ?? this.#checked;
  }
}
