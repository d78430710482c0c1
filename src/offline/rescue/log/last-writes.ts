/**
 * Simulates the writes in a log whose starting state is unknown. Unless the log shows otherwise, the simulation assumes
 * that etcd accepted each request and that each transaction's comparisons held.
 */
import { crc32c } from '../../../base/crc32c.ts';
import { equalBytes, maxInt64, rangeContains } from '../../../base/index.ts';
import type { Compare, PutRequest, RequestOp, TxnRequest } from '../../../protocol/wire/index.ts';
import { max, type RevisionRange } from '../ranges.ts';
import type { Records, Row } from '../records.ts';
import type { Steps, Workspace } from '../workspace.ts';
import { Admission } from './admission.ts';
import { ABSENT, allHold, holds, type KeyState, requiredRevision, stateOf } from './compare.ts';
import type { Anchor } from './alignment.ts';
import { type BranchEvidence, decideBranch } from './decide-branch.ts';
import type { Tested } from './evidence.ts';
import { findPreconditions, type Preconditions } from './preconditions.ts';
import { type LogEntry, operationsOf, requestOps } from './requests.ts';
import type { SurvivingLog } from './surviving-log.ts';
import { estimateRevisions, type LastWrite, type LastWrites, NO_WRITE, type Simulated } from './write-estimates.ts';

/** The puts and deletions that a request executes, and how certain the branches of its transactions are. */
interface Execution {
  readonly ops: readonly RequestOp[];
  readonly isGuessed: boolean;
  readonly isAssumed: boolean;
}

/** Returns the last change of each key up to the index of a database. */
export function* findLastWrites(
  work: Workspace,
  log: SurvivingLog,
  database: Tested,
  anchors: readonly Anchor[],
  isRevisionKnown: boolean,
): Steps<LastWrites> {
  work.begin('tracing the keys in the log', Number(log.lastIndex + database.index - 2n * log.firstIndex));
  const preconditions = yield* findPreconditions(work, log, database, anchors);
  const { writes } = preconditions;
  const isWhole = log.reach(log.firstIndex) >= database.index;
  const maxRevision = database.revision + (isRevisionKnown ? 0n : writes);
  const start = isWhole ? max(database.revision - writes, 1n) : 1n;
  const simulation = new Simulation(work.records, database, anchors, { ...preconditions, start, maxRevision });
  for (const entry of log.entries(0n, database.index)) {
    if (work.step()) yield;
    simulation.take(entry);
  }
  return simulation.finish(isRevisionKnown);
}

class Simulation {
  readonly #records: Records;
  readonly #database: Tested;
  readonly #admission: Admission;
  readonly #anchors: readonly Anchor[];
  readonly #maxRevision: bigint;
  readonly #olderLeases: ReadonlySet<bigint>;
  readonly #rows: ReadonlyMap<number, Row>;
  readonly #keys = new Map<number, Simulated>();
  readonly #rejected = new Map<number, RevisionRange>();
  readonly #leased = new Map<bigint, Set<number>>();
  /**
   * Maps the simulation's revision count to the real revision, wherever a matching database record or a transaction's
   * comparison reveals that revision.
   */
  readonly #known = new Map<number, bigint>();
  /** The keys that a failed transaction tried to write, and that the database lacks. These keys may have existed. */
  readonly #failed = new Set<number>();
  /** The simulation's revision count at each anchor (log entry whose revision is known) that it has passed so far. */
  readonly #anchorCounts: number[] = [];
  #certainAtAnchor = 0;
  #nextAnchor = 0;
  #count = 0;
  #certain = 0;
  #minRevision: bigint;
  #index = 0n;
  #lastGap = 0n;

  constructor(
    records: Records,
    database: Tested,
    anchors: readonly Anchor[],
    bounds: Preconditions & { readonly start: bigint; readonly maxRevision: bigint },
  ) {
    this.#records = records;
    this.#database = database;
    this.#admission = new Admission(database.buckets, bounds.isAuthKnown);
    this.#anchors = anchors;
    this.#minRevision = bounds.start;
    this.#maxRevision = bounds.maxRevision;
    this.#olderLeases = bounds.olderLeases;
    this.#rows = new Map(records.live(database.history).map((row) => [records.keyId(row), row]));
  }

  take(entry: LogEntry): void {
    if (entry.index !== this.#index + 1n) {
      this.#lastGap = entry.index - 1n;
      this.#admission.reset();
    }
    this.#index = entry.index;
    const revoked = entry.request?.lease_revoke?.ID;
    const isOlderLease = revoked !== undefined && this.#admission.leaseExists(revoked) === undefined;
    const isAdmitted = this.#admission.take(entry);
    const next = this.#anchors[this.#nextAnchor];
    const anchor = next?.index === entry.index ? next : undefined;
    const { puts, deletes, compares } = operationsOf(entry);
    const { ops, isGuessed, isAssumed } = this.#execute(requestOps(entry), anchor);
    const isAccepted = isAdmitted || anchor !== undefined || revoked !== undefined;
    const doubt = { isLikely: isAccepted && !isGuessed, isAssumed };
    const chosen = ops.flatMap((op) => op.request_put ?? []);
    const removed = revoked === undefined ? this.#deletedBy(ops) : this.#keysOfLease(revoked);
    const hasOlderLease = puts.some(({ lease }) => this.#admission.leaseExists(lease) === undefined);
    if (!anchor && (entry.kind === 'txn' || hasOlderLease)) this.#reject([...puts, ...deletes]);
    if (!anchor && chosen.some((put) => this.#fails(put))) return;
    if (!doubt.isLikely) for (const { key } of [...puts, ...deletes]) this.#distrust(key);

    if (chosen.length + removed.length > 0 || isOlderLease) this.#count++;
    // Only writes that certainly happened raise `#minRevision`, the lower bound of the current revision. Otherwise one
    // wrong assumption would raise the bound too far, and all later transactions would seem to compare outdated
    // revisions.
    const isCertain =
      entry.kind === 'put' && isAdmitted && chosen.every((put) => !put.ignore_value && put.lease === 0n);
    const minRevision = anchor?.revision ?? this.#minRevision + 1n;
    const anchors = this.#nextAnchor;
    if (isCertain) {
      this.#certain++;
      this.#minRevision++;
    }
    if (anchor) {
      this.#known.set(this.#count, anchor.revision);
      this.#minRevision = anchor.revision;
      this.#anchorCounts.push(this.#count);
      this.#certainAtAnchor = this.#certain;
      this.#nextAnchor++;
    }
    const change = { index: entry.index, count: this.#count, minRevision, certain: this.#certain, anchors };
    for (const id of removed) {
      // A revocation deletes a key only if the put that attached the key has happened.
      const isLikely = doubt.isLikely && !(revoked !== undefined && this.#keys.get(id)?.isLikely === false);
      this.#keys.set(id, { ...change, ...doubt, isLikely, conflictsAbove: this.#conflictsAbove(id, compares) });
      this.#rejected.delete(id);
    }
    for (const put of chosen) {
      const id = this.#records.idOf(put.key);
      this.#rejected.delete(id);
      const isLikely = doubt.isLikely && !(put.ignore_value && this.#keys.get(id)?.isLikely === false);
      const conflictsAbove = this.#conflictsAbove(id, compares);
      const live = this.#written(id, put, puts.indexOf(put));
      this.#keys.set(id, { ...change, ...doubt, isLikely, conflictsAbove, live });
    }
  }

  finish(isRevisionKnown: boolean): LastWrites {
    if (this.#index < this.#database.index) this.#lastGap = this.#database.index;
    else if (isRevisionKnown) this.#known.set(this.#count, this.#database.revision);
    const revisions = estimateRevisions(this.#known, this.#count, this.#minRevision);
    const writes = new Map<number, LastWrite>();
    for (const id of this.#failed) writes.set(id, NO_WRITE);
    for (const [id, { index, count, anchors, isLikely, isAssumed, conflictsAbove, live }] of this.#keys) {
      const record = live && {
        value: live.value,
        version: live.version,
        lease: live.state.lease,
        createRevision: live.state.createRevision ?? revisions[live.createCount] ?? 2n,
      };
      const bounds = this.#boundsAfter(anchors);
      const revision = max(revisions[count] ?? 2n, bounds.from + 1n);
      writes.set(id, {
        record,
        revision,
        bounds,
        isLikely,
        conflictsAbove,
        isAssumed: isAssumed && !this.#isCountExact(anchors, isRevisionKnown),
        isBeforeGap: index <= this.#lastGap,
      });
    }
    return { writes, rejected: this.#rejected };
  }

  #conflictsAbove(id: number, compares: readonly Compare[]): bigint | undefined {
    if (compares.length === 0 || this.#lastGap === 0n || (this.#keys.get(id)?.index ?? 0n) > this.#lastGap)
      return undefined;
    const compare = compares.find(({ key }) => this.#records.idOf(key) === id);
    return (compare && requiredRevision(compare)) ?? 0n;
  }

  #boundsAfter(anchors: number): RevisionRange {
    return { from: this.#anchors[anchors - 1]?.revision ?? 1n, to: this.#anchors[anchors]?.revision ?? maxInt64 };
  }

  /** Marks all keys of a request as rejected. The caller then unmarks the keys that the request does change. */
  #reject(operations: readonly { key: Uint8Array }[]): void {
    const { from, to } = this.#boundsAfter(this.#nextAnchor);
    for (const { key } of operations) {
      const id = this.#records.idOf(key);
      this.#rejected.set(id, { from: this.#rejected.get(id)?.from ?? from, to });
    }
  }

  /**
   * Whether the simulation created as many revisions as the database has between two consecutive anchors (log entries
   * whose revision is known). `next` is the index of the second anchor.
   */
  #isCountExact(next: number, isRevisionKnown: boolean): boolean {
    const from = this.#anchors[next - 1]?.revision;
    const to = this.#anchors[next]?.revision ?? (isRevisionKnown ? this.#database.revision : undefined);
    const count = (this.#anchorCounts[next] ?? this.#count) - (this.#anchorCounts[next - 1] ?? 0);
    return from !== undefined && to !== undefined && to - from === BigInt(count);
  }

  /**
   * Whether the current entry cannot have created a revision. That is so if writes that certainly happened account for
   * all revisions between the surrounding anchors (log entries whose revision is known). The database's last revision
   * is not used as an anchor here, because the file may have been copied during a write.
   */
  #lacksRevision(): boolean {
    const previous = this.#anchors[this.#nextAnchor - 1];
    const next = this.#anchors[this.#nextAnchor];
    if (!previous || !next) return false;
    return previous.revision + BigInt(this.#certain - this.#certainAtAnchor) + 1n === next.revision;
  }

  /** Follows one branch of each transaction, and records what that branch reveals about revisions and keys. */
  #execute(ops: readonly RequestOp[], anchor: Anchor | undefined): Execution {
    const parts = ops.map((op): Execution => {
      const txn = op.request_txn;
      if (!txn) return { ops: [op], isGuessed: false, isAssumed: false };
      const { branch, basis, isAssumed } = decideBranch(this.#evidenceFor(txn, anchor));
      if (basis === 'count') for (const id of this.#keysPutBy(txn.success)) this.#failed.add(id);
      if (basis === 'evidence' && branch === 'success') for (const compare of txn.compare) this.#learn(compare);
      const nested = this.#execute(txn[branch], anchor);
      return { ...nested, isGuessed: basis === 'guess' || nested.isGuessed, isAssumed: isAssumed || nested.isAssumed };
    });
    return {
      ops: parts.flatMap((part) => part.ops),
      isGuessed: parts.some((part) => part.isGuessed),
      isAssumed: parts.some((part) => part.isAssumed),
    };
  }

  #evidenceFor(txn: TxnRequest, anchor: Anchor | undefined): BranchEvidence {
    const stored = anchor && (['success', 'failure'] as const).find((name) => this.#hasRecord(txn[name], anchor));
    const isHeld = stored ? undefined : allHold(txn.compare.map((each) => this.#holds(each)));
    const ids = this.#keysPutBy(txn.success);
    return {
      record: anchor ? (stored ?? 'other') : 'none',
      comparisons: isHeld === undefined ? 'unknown' : isHeld ? 'hold' : 'fail',
      dependsOnLostRecord: !stored && txn.compare.some((each) => this.#isAssumption(each)),
      putsOnlyNewKeys: ids.length > 0 && !ids.some((id) => this.#rows.has(id) || this.#keys.has(id)),
      lacksRevision: this.#lacksRevision(),
    };
  }

  /** Whether a branch puts a key and value that the database has at the anchor's revision. */
  #hasRecord(branch: readonly RequestOp[], { revision }: Anchor): boolean {
    return branch.some(({ request_put: put }) => {
      const row = put && this.#rows.get(this.#records.idOf(put.key));
      if (!put || row === undefined || this.#records.main(row) !== revision) return false;
      return equalBytes(this.#records.read(row).value, put.value);
    });
  }

  #keysPutBy(branch: readonly RequestOp[]): number[] {
    return branch.flatMap(({ request_put: put }) => (put ? this.#records.idOf(put.key) : []));
  }

  /**
   * Whether the simulation can only assume that a comparison of a key's revision held. The key may have had a record
   * that is now lost and that made the comparison fail.
   */
  #isAssumption(compare: Compare): boolean {
    return requiredRevision(compare) !== undefined && this.#stateOf(this.#records.idOf(compare.key)) !== ABSENT;
  }

  #holds(compare: Compare): boolean | undefined {
    if (compare.range_end.length > 0) return undefined;
    const id = this.#records.idOf(compare.key);
    const state = this.#stateOf(id);
    const required = requiredRevision(compare);
    const simulated = this.#keys.get(id);
    if (simulated?.isLikely === false && !required) return undefined;
    if (required === undefined) return state && holds(compare, state);
    if (required === 0n) return state === ABSENT || (state === undefined && !this.#wasCreatedBefore(id));
    // A client compares against a revision that it read earlier. The comparison fails if the key was written since
    // then.
    const minRevision = simulated ? simulated.minRevision : (state?.modRevision ?? 2n);
    const maxRevision = this.#anchors[this.#nextAnchor]?.revision ?? this.#maxRevision;
    return state !== ABSENT && required >= minRevision && required <= maxRevision;
  }

  /**
   * Records what a successful comparison reveals: the revision that it compares is the revision of the key's last
   * write.
   */
  #learn(compare: Compare): void {
    const required = requiredRevision(compare);
    const simulated = this.#keys.get(this.#records.idOf(compare.key));
    if (!required || !simulated?.live || simulated.index <= this.#lastGap) return;
    if (!this.#known.has(simulated.count)) this.#known.set(simulated.count, required);
    this.#minRevision = max(this.#minRevision, required + BigInt(this.#certain - simulated.certain));
  }

  /**
   * Returns a key's state before the current entry. Undefined if the log has not written the key so far, and the
   * database has no record of the key from before this entry.
   */
  #stateOf(id: number): KeyState | undefined {
    const simulated = this.#keys.get(id);
    if (simulated) return simulated.live?.state ?? ABSENT;
    const row = this.#rows.get(id);
    const isOlder = row !== undefined && this.#records.main(row) <= this.#minRevision;
    return isOlder ? stateOf(this.#records.read(row)) : undefined;
  }

  #wasCreatedBefore(id: number): boolean {
    const row = this.#rows.get(id);
    return row !== undefined && this.#records.read(row).createRevision <= this.#minRevision;
  }

  #fails({ key, lease, ignore_value, ignore_lease }: PutRequest): boolean {
    if (!(this.#admission.leaseExists(lease) ?? this.#olderLeases.has(lease))) return true;
    return (ignore_value || ignore_lease) && this.#stateOf(this.#records.idOf(key)) === ABSENT;
  }

  #distrust(key: Uint8Array): void {
    const simulated = this.#keys.get(this.#records.idOf(key));
    if (simulated) simulated.isLikely = false;
  }

  /** The ids of the keys that may exist, and that the operations delete. */
  #deletedBy(ops: readonly RequestOp[]): number[] {
    const ids: number[] = [];
    for (const range of ops.flatMap((op) => op.request_delete_range ?? [])) {
      this.#records.eachIdIn(range.key, range.range_end, (id) => {
        const state = this.#stateOf(id);
        // `eachIdIn` also visits keys that are only created later. So a key whose state is unknown is assumed to exist
        // only if the deletion names exactly that key.
        const mayExist = state ? state !== ABSENT : rangeContains({ key: range.key }, this.#records.keyOf(id));
        if (mayExist) ids.push(id);
      });
    }
    return ids;
  }

  #keysOfLease(lease: bigint): number[] {
    const ids = [...(this.#leased.get(lease) ?? [])];
    this.#leased.delete(lease);
    return ids.filter((id) => this.#stateOf(id)?.lease === lease);
  }

  #written(id: number, put: PutRequest, place: number): NonNullable<Simulated['live']> {
    const simulated = this.#keys.get(id);
    const before = this.#stateOf(id);
    const old = before === ABSENT ? undefined : before;
    const lease = put.ignore_lease ? (old?.lease ?? 0n) : put.lease;
    if (lease !== 0n) this.#leased.getOrInsertComputed(lease, () => new Set()).add(id);
    const version = (simulated?.live?.version ?? old?.version ?? 0n) + 1n;
    const state = {
      lease,
      createRevision: old?.createRevision,
      version: before?.version === undefined ? undefined : version,
      valueChecksum: put.ignore_value ? old?.valueChecksum : crc32c(put.value),
    };
    const value = put.ignore_value ? simulated?.live?.value : { index: this.#index, put: place };
    return { state, value, version, createCount: simulated?.live?.createCount ?? this.#count };
  }
}
