/**
 * Tests, key by key, whether the log contradicts the database. For each key, the database has either a current record
 * or no record. That state is refuted if some log entry would have changed it and no later entry can have brought it
 * back. The test needs neither the revisions of entries nor an earlier state, so it also works on a partial log and on
 * transactions.
 */
import { groupBy } from '../../../base/collections/group-by.ts';
import { equalBytes, latin1 } from '../../../base/index.ts';
import type { Compare, PutRequest, RequestOp, TxnRequest } from '../../../protocol/wire/index.ts';
import { max } from '../ranges.ts';
import { Flag, type Records, type Row } from '../records.ts';
import { type Admission, liftsRestriction } from './admission.ts';
import { ABSENT, allHold, holds, requiredRevision, stateOf } from './compare.ts';
import { type LogEntry, operationsOf, requestOps } from './requests.ts';

/** A log entry, and the number of entries up to that entry that may have created a revision. */
export interface Position {
  readonly index: bigint;
  readonly writes: number;
}

/** A put in the log: `put` is its place in `operationsOf(entry).puts`. */
export interface PutPosition extends Position {
  readonly put: number;
}

export interface Trace {
  readonly row: Row | undefined;
  /**
   * The last log entry that would have changed the key if, at that time, the key had been in the state that the
   * database shows.
   */
  refutation?: Position | undefined;
  /**
   * Whether the log contradicts the key's state in the database: no entry since `refutation` can have produced that
   * state.
   */
  isRefuted: boolean;
  /** The index of the last put in the log whose value equals the key's value in the database. */
  lastEqualIndex?: bigint;
  /** Whether the log has more than one such put. */
  isRepeated?: boolean;
  /** Whether one such put does not depend on the key's absence or value. A put that does may well have failed. */
  hasPlainEqual?: boolean;
  /** Whether a put of another value requires the key to have a revision that is lower than the record's revision. */
  hasOtherUpdate?: boolean;
  /**
   * The last put of the record's value that requires a lower revision, and follows such a put. On its own, it could be a
   * client's failed retry after a restore.
   */
  equalUpdate?: Position;
  /** The first and the last put after the entry `refutation` whose value equals the key's value in the database. */
  firstEqual?: Position | undefined;
  lastEqual?: Position | undefined;
  /**
   * The put after the entry `refutation` whose value is most similar to the key's value in the database: it has the
   * same length and the fewest different bytes.
   */
  closest?: (PutPosition & { readonly differentBytes: number; readonly isUpdate: boolean }) | undefined;
  /**
   * If the database lacks the key: the puts since the last entry that may have deleted the key. A put is listed only if
   * it is the only way in which its entry can create a revision.
   */
  puts?: Position[] | undefined;
  /** Whether a put with `ignore_value` may have written the record. */
  mayKeepValue: boolean;
  /** The index of the last unconditional put or deletion, or 0. That entry replaced all earlier values and leases. */
  replacedAt: bigint;
}

/** What an entry requires before one of its puts is applied. */
interface PutGuard {
  /** The comparisons of the put's own key that must hold. */
  readonly conditions: readonly Compare[];
  /** Whether the put is the only way in which its entry can create a revision. */
  readonly isOnlyOutcome: boolean;
  readonly entryCompares: boolean;
}

export class Traces {
  /** The log's evidence about each key, by key id. It has only the keys that the log writes. */
  readonly byKey = new Map<number, Trace>();
  position: Position = { index: 0n, writes: 0 };
  /** The position before the first entry since the last gap. */
  start = this.position;
  readonly #records: Records;
  readonly #admission: Admission;
  readonly #rowOf: Int32Array;
  /** For each lease, maps the id of each attached key to the index of the last log entry that attached the key. */
  readonly #leased = new Map<bigint, Map<number, bigint>>();
  /** Entries up to this index are not accepted as evidence against the database. */
  #voidUpTo = 0n;
  /** The index of the last entry that revokes a lease that is older than the log. */
  #olderLeaseRevoked = 0n;

  constructor(records: Records, admission: Admission, live: readonly Row[]) {
    this.#records = records;
    this.#admission = admission;
    this.#rowOf = new Int32Array(records.keyLimit).fill(-1);
    for (const row of live) {
      this.#rowOf[records.keyId(row)] = row;
      if (records.is(row, Flag.LEASED)) this.#attach(records.read(row).lease, records.keyId(row));
    }
  }

  /** Processes the next log entry. The entry must have been applied to the database. */
  take(entry: LogEntry): void {
    if (entry.index !== this.position.index + 1n) this.skipTo(entry.index - 1n);
    const { lease_revoke: revoke } = entry.request ?? {};
    const { puts, deletes, compares } = operationsOf(entry);
    const mayWrite = puts.length + deletes.length > 0 || revoke !== undefined;
    this.position = { index: entry.index, writes: this.position.writes + Number(mayWrite) };
    this.takeLater(entry);
    const leaseExists = revoke && this.#admission.leaseExists(revoke.ID);
    const isAdmitted = this.#admission.take(entry);
    if (revoke) this.#revoke(revoke.ID, isAdmitted, leaseExists !== undefined);
    const changed = isAdmitted ? this.#changedBy(requestOps(entry)) : undefined;
    const check = (id: number): void => {
      const trace = this.#trace(id);
      if (!changed?.has(id)) return;
      this.#refute(trace);
      if (entry.kind === 'txn') return;
      trace.replacedAt = entry.index;
      trace.mayKeepValue = false;
    };
    for (const { key } of puts) check(this.#records.idOf(key));
    // A deletion may also explain why the database lacks a key. For example, a transaction may create the key in one
    // branch and delete it in the other branch.
    for (const { key, range_end } of deletes) {
      this.#records.eachIdIn(key, range_end, (id) => {
        if (this.#row(id) !== undefined) check(id);
        else if (this.byKey.has(id)) mayBeDeleted(this.#trace(id));
      });
    }
    const { txn, put: plainPut } = entry.request ?? {};
    const successPuts = new Set(txn?.success.map((op) => op.request_put));
    const onlyReadsOtherwise = txn?.failure.every((op) => op.request_range) === true;
    const comparesOf = comparesByKey(txn?.compare ?? []);
    for (const [place, put] of puts.entries()) {
      this.#put(put, place, {
        conditions: successPuts.has(put) ? comparesOf(put.key) : [],
        isOnlyOutcome: plainPut !== undefined || (successPuts.has(put) && onlyReadsOtherwise),
        entryCompares: compares.length > 0,
      });
    }
  }

  /** Processes a log entry only for what it reveals about earlier requests: whether etcd may have rejected them. */
  takeLater(entry: LogEntry): void {
    if (liftsRestriction(entry)) this.voidRefutations();
    const id = entry.request?.lease_grant?.ID;
    if (id === undefined || this.#admission.leaseExists(id) !== undefined) return;
    // The lease did not exist before this entry, so the earlier puts that used the lease have failed.
    for (const keyId of this.#leased.get(id)?.keys() ?? []) this.#withdraw(keyId);
  }

  /** Skips a gap in the log. The missing entries may have written any key. */
  skipTo(index: bigint): void {
    this.start = this.position = { index, writes: this.position.writes };
    this.#admission.reset();
    this.voidRefutations();
    for (const trace of this.byKey.values()) trace.firstEqual = trace.lastEqual = trace.closest = undefined;
  }

  voidRefutations(): void {
    this.#voidUpTo = this.position.index;
  }

  /**
   * Returns the last log entry that proves the key to have been written or deleted. Undefined if the log has no such
   * proof.
   */
  refutationOf({ refutation, row, replacedAt }: Trace): Position | undefined {
    if (!refutation || refutation.index <= this.#voidUpTo) return undefined;
    // A transaction that creates a key may have failed because the key already existed. That key may have expired
    // later, if its lease was older than the log.
    const mayHaveExpired =
      row === undefined && replacedAt <= this.#voidUpTo && refutation.index < this.#olderLeaseRevoked;
    return mayHaveExpired ? undefined : refutation;
  }

  #row(id: number): Row | undefined {
    const row = this.#rowOf[id] ?? -1;
    return row < 0 ? undefined : row;
  }

  #trace(id: number): Trace {
    return this.byKey.getOrInsertComputed(id, () => ({
      row: this.#row(id),
      isRefuted: false,
      mayKeepValue: false,
      replacedAt: 0n,
    }));
  }

  #attach(lease: bigint, id: number): void {
    this.#leased.getOrInsertComputed(lease, () => new Map()).set(id, this.position.index);
  }

  #refute(trace: Trace): void {
    trace.refutation = this.position;
    trace.isRefuted = true;
    trace.firstEqual = trace.lastEqual = trace.closest = undefined;
  }

  #withdraw(id: number): void {
    const trace = this.byKey.get(id);
    if (!trace) return;
    trace.refutation = undefined;
    trace.isRefuted = false;
    trace.replacedAt = 0n;
  }

  #revoke(lease: bigint, isAdmitted: boolean, isInLog: boolean): void {
    if (!isInLog) this.#olderLeaseRevoked = this.position.index;
    for (const [id, attachedAt] of this.#leased.get(lease) ?? []) {
      const trace = this.#trace(id);
      if (trace.row === undefined) {
        if (attachedAt >= trace.replacedAt || trace.replacedAt <= this.#voidUpTo) mayBeDeleted(trace);
      } else if (isAdmitted && this.#records.read(trace.row).lease === lease) this.#refute(trace);
      // This entry revokes a lease that the log never granted, so it is unknown since when that lease existed. The
      // earlier puts that used it may have failed, so they prove nothing about this key.
      else if (!isInLog) this.#withdraw(id);
    }
  }

  #put(put: PutRequest, place: number, { conditions, isOnlyOutcome, entryCompares }: PutGuard): void {
    const id = this.#records.idOf(put.key);
    const trace = this.#trace(id);
    if (put.lease !== 0n) this.#attach(put.lease, id);
    const requiresKey = conditions.some((each) => requiredRevision(each));
    if (trace.row === undefined) {
      // Do not count a put with `ignore_lease`. The key may keep a lease that the log does not show, and may have
      // expired with that lease.
      if (isOnlyOutcome && !put.ignore_lease) (trace.puts ??= []).push(this.position);
      return;
    }
    if (put.ignore_value) {
      trace.mayKeepValue = true;
      if (trace.replacedAt <= max(trace.lastEqualIndex ?? 0n, this.#voidUpTo)) trace.isRefuted = false;
      return;
    }
    const record = this.#records.read(trace.row);
    if (!conditions.every((each) => canPrecede(each, record))) return;
    trace.hasOtherUpdate ||= requiresKey && !equalBytes(record.value, put.value);
    if (record.value.length !== put.value.length) return;
    if (equalBytes(record.value, put.value)) {
      trace.isRefuted = false;
      trace.isRepeated = trace.lastEqualIndex !== undefined;
      trace.hasPlainEqual ||= requiresKey || !entryCompares;
      if (requiresKey && trace.hasOtherUpdate) trace.equalUpdate = this.position;
      trace.lastEqualIndex = this.position.index;
      trace.firstEqual ??= this.position;
      trace.lastEqual = this.position;
      return;
    }
    const limit = trace.closest?.differentBytes ?? put.value.length;
    const differentBytes = countDifferences(record.value, put.value, limit);
    if (differentBytes <= limit)
      trace.closest = { ...this.position, put: place, differentBytes, isUpdate: requiresKey };
  }

  /** Returns the ids of the keys that the operations are certain to change, if each key is in the state that the database shows. */
  #changedBy(ops: readonly RequestOp[]): Set<number> {
    const ids = new Set<number>();
    if (ops.some((op) => !op.request_txn && this.#admission.mayFail(op))) return ids;
    for (const { request_put: put, request_delete_range: deletion, request_txn: txn } of ops) {
      if (put) ids.add(this.#records.idOf(put.key));
      else if (deletion)
        this.#records.eachIdIn(deletion.key, deletion.range_end, (id) => {
          if (this.#row(id) !== undefined) ids.add(id);
        });
      else if (txn) for (const id of this.#changedByTxn(txn)) ids.add(id);
    }
    return ids;
  }

  #changedByTxn({ compare, success, failure }: TxnRequest): number[] {
    const changedIn = (branch: readonly RequestOp[]): Set<number> =>
      branch.some((op) => this.#admission.mayFail(op)) ? new Set() : this.#changedBy(branch);
    const [onSuccess, onFailure, comparesOf] = [changedIn(success), changedIn(failure), comparesByKey(compare)];
    return [...onSuccess, ...onFailure].filter((id) => {
      const row = this.#row(id);
      const state = row === undefined ? ABSENT : stateOf(this.#records.read(row));
      const own = comparesOf(this.#records.keyOf(id));
      const othersHold = own.length === compare.length ? true : undefined;
      const isSuccess = allHold([othersHold, ...own.map((each) => holds(each, state))]);
      return (isSuccess === false || onSuccess.has(id)) && (isSuccess === true || onFailure.has(id));
    });
  }
}

function mayBeDeleted(trace: Trace): void {
  trace.isRefuted = false;
  trace.puts = undefined;
}

/** Returns a look-up of the comparisons that are about exactly one key. A search for each put would take quadratic time. */
function comparesByKey(compares: readonly Compare[]): (key: Uint8Array) => readonly Compare[] {
  const ofOneKey = compares.filter(({ range_end }) => range_end.length === 0);
  const groups = groupBy(ofOneKey, ({ key }) => latin1(key));
  return (key) => (groups.size === 0 ? [] : (groups.get(latin1(key)) ?? []));
}

/** Whether a put that was guarded by this comparison of its key can have written the record. */
function canPrecede(compare: Compare, record: { modRevision: bigint; version: bigint }): boolean {
  const required = requiredRevision(compare);
  return required === undefined || (required === 0n ? record.version === 1n : required < record.modRevision);
}

/** Stops counting above `limit`. */
function countDifferences(a: Uint8Array, b: Uint8Array, limit: number): number {
  let count = 0;
  for (let i = 0; i < a.length && count <= limit; i++) if (a[i] !== b[i]) count++;
  return count;
}
