/**
 * Guides a replay that starts from incomplete data, where an entry can have a different outcome than it had in etcd.
 * If an entry creates one revision too many or too few, all later revisions shift, and transactions that compare them
 * fail too. So the guide adjusts those comparisons, and tracks the keys whose outcome is not proven.
 */
import type { Remains } from '../database/remains.ts';
import { requiredRevision } from '../log/compare.ts';
import { type LogEntry, type Operations, operationsOf } from '../log/requests.ts';
import { max, type RevisionRange } from '../ranges.ts';
import { Flag, type Records, type Row } from '../records.ts';
import type { MemberState, ReplayGuide } from './replay.ts';

/** A replayed record whose revision may differ from the revision that etcd gave it. */
interface Shifted {
  /**
   * The highest revision that the key can have had before this write. A comparison against that revision or a lower one
   * is outdated.
   */
  readonly outdated: bigint;
  readonly maxShift: bigint;
}

export class Outcomes implements ReplayGuide {
  readonly #records: Records;
  readonly #database: Remains;
  readonly #start: MemberState;
  readonly #lastHole: bigint | undefined;
  readonly #latest: Map<number, Row>;
  /** For each key that was repaired or replayed, whether its whole record is known. */
  readonly #isKnown = new Map<number, boolean>();
  readonly #shifted = new Map<number, Shifted>();
  /** The leases that the replay has granted or revoked. */
  readonly #knownLeases = new Set<bigint>([0n]);
  readonly #unproven = new Set<number>();
  /**
   * The keys of the log entries that wrote nothing in the replay, but may have written in etcd. The list is cleared at
   * the next write, whose record in the database may confirm that those entries failed in etcd too.
   */
  #pending: number[] = [];
  /**
   * How far the replay's revision may be from etcd's. It counts the entries with an uncertain outcome since the last
   * write that matched a database record.
   */
  #maxShift = 0n;
  #isLastWriteStored = true;
  /** For each key id, the revision that the current entry's comparison expects, before it was adjusted. */
  #required = new Map<number, bigint>();

  /**
   * @param repaired the ids of the keys whose records in `start` are estimates. An id maps to true if the value is
   * uncertain too.
   */
  constructor(
    records: Records,
    database: Remains,
    start: MemberState,
    holes: readonly RevisionRange[],
    repaired: ReadonlyMap<number, boolean>,
  ) {
    this.#records = records;
    this.#database = database;
    this.#start = start;
    this.#lastHole = holes.at(-1)?.to;
    this.#latest = new Map(records.latest(start.history).map((row) => [records.keyId(row), row]));
    for (const [id, isInDoubt] of repaired) {
      this.#isKnown.set(id, false);
      if (isInDoubt) this.#unproven.add(id);
    }
  }

  /** The ids of the keys whose value or existence may differ from etcd's. */
  unproven(): Set<number> {
    return new Set([...this.#unproven, ...this.#pending]);
  }

  /**
   * Adjusts the revisions in an entry's comparisons, because the replay may number its revisions differently than etcd
   * did. The client's revision, which came from etcd, is replaced with the key's revision in the replay. A revision
   * that belongs to an earlier version of the key is made to fail instead.
   */
  adjustComparisons(entry: LogEntry): void {
    this.#required = new Map();
    for (const compare of operationsOf(entry).compares) {
      const required = requiredRevision(compare);
      if (!required) continue;
      const id = this.#records.idOf(compare.key);
      this.#required.set(id, required);
      const shifted = this.#shifted.get(id);
      const revision = this.#revisionOf(id);
      if (!shifted || revision === 0n) continue;
      // The client compared against an earlier version of the key. Force the comparison to fail, because that old
      // revision could by chance equal the key's revision in the replay.
      if (required <= shifted.outdated) compare.mod_revision = -1n;
      else if (max(required - revision, revision - required) <= shifted.maxShift) compare.mod_revision = revision;
    }
  }

  noteOutcome(entry: LogEntry, written: readonly Row[]): void {
    const operations = operationsOf(entry);
    const { lease_grant: grant, lease_revoke: revoke } = entry.request ?? {};
    const isStored = this.#isStored(written.at(-1));
    const isProven = isStored || this.#isProven(entry, operations);
    const ids = isProven ? [] : this.#keysOf(operations);
    const mayDeleteLost = revoke !== undefined || operations.deletes.length > 0;
    if (ids.length > 0 || (mayDeleteLost && this.#lastHole !== undefined)) this.#maxShift++;
    if (isStored) this.#maxShift = 0n;
    if (written.length > 0) {
      if (!isStored || !this.#isLastWriteStored) for (const id of this.#pending) this.#unproven.add(id);
      this.#pending = [];
      this.#isLastWriteStored = isStored;
    }
    // Whether the written keys are now certain. A lease revocation does not make them certain, because the set of keys
    // attached to the lease depends on earlier entries.
    const isFinal = isStored || (isProven && !revoke);
    for (const row of written) this.#take(row, isStored, isFinal);
    for (const id of ids) {
      this.#isKnown.set(id, false);
      if (written.length > 0) this.#unproven.add(id);
      else this.#pending.push(id);
    }
    const lease = (grant ?? revoke)?.ID;
    if (lease !== undefined) this.#knownLeases.add(lease);
  }

  #take(row: Row, isStored: boolean, isFinal: boolean): void {
    const id = this.#records.keyId(row);
    const isDeleted = this.#records.is(row, Flag.TOMBSTONE);
    const earlier = max(this.#shifted.get(id)?.outdated ?? 0n, this.#start.revision);
    const outdated = max(earlier, this.#required.get(id) ?? this.#revisionOf(id));
    if (this.#maxShift > 0n) this.#shifted.set(id, { outdated, maxShift: this.#maxShift });
    else this.#shifted.delete(id);
    // A put inherits the key's create revision and increments its version, so the new record is exactly known only if
    // the old record was known.
    const isExact = isDeleted ? isFinal || this.#knows(id) : this.#maxShift === 0n && this.#knows(id);
    this.#isKnown.set(id, isStored || isExact);
    if (isFinal) this.#unproven.delete(id);
    this.#latest.set(id, row);
  }

  /** Whether every fact that decides the outcome of an entry is known. */
  #isProven({ index }: LogEntry, { puts, compares }: Operations): boolean {
    const { damaged, buckets } = this.#database;
    const areLeasesKnown = index > buckets.index && !damaged.has('lease');
    return (
      compares.every(({ key, range_end }) => this.#knowsAll(key, range_end)) &&
      puts.every(
        ({ key, lease, ignore_value, ignore_lease }) =>
          (areLeasesKnown || this.#knownLeases.has(lease)) &&
          (!(ignore_value || ignore_lease) || this.#knows(this.#records.idOf(key))),
      )
    );
  }

  #knowsAll(key: Uint8Array, end: Uint8Array): boolean {
    if (end.length === 0) return this.#knows(this.#records.idOf(key));
    let isKnown = this.#lastHole === undefined;
    if (isKnown) this.#records.eachIdIn(key, end, (id) => (isKnown &&= this.#knows(id)));
    return isKnown;
  }

  #knows(id: number): boolean {
    const row = this.#latest.get(id);
    const isAfterHoles =
      this.#lastHole === undefined || (row !== undefined && this.#records.main(row) > this.#lastHole);
    return this.#isKnown.get(id) ?? isAfterHoles;
  }

  /** Whether the database has a record of this key at this revision. */
  #isStored(row: Row | undefined): boolean {
    if (row === undefined) return false;
    const records = this.#records;
    const { history } = this.#database;
    const stored = history[records.countUpTo(history, records.main(row)) - 1];
    return stored !== undefined && records.compare(stored, row) === 0 && records.keyId(stored) === records.keyId(row);
  }

  /** Returns the key's current revision, or 0 if the key does not exist. */
  #revisionOf(id: number): bigint {
    const row = this.#latest.get(id);
    return row === undefined || this.#records.is(row, Flag.TOMBSTONE) ? 0n : this.#records.main(row);
  }

  #keysOf({ puts, deletes }: Operations): number[] {
    const ids = puts.map(({ key }) => this.#records.idOf(key));
    for (const { key, range_end } of deletes) {
      if (range_end.length === 0) ids.push(this.#records.idOf(key));
      else this.#records.eachIdIn(key, range_end, (id) => this.#revisionOf(id) > 0n && ids.push(id));
    }
    return ids;
  }
}
