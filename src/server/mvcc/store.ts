import type { BucketReader, Capture, Record } from '../backend/index.ts';
import { NO_BYTES, secondsSince } from '../../base/index.ts';
import { Metrics } from '../metrics/index.ts';
import { etcdErrors } from '../../protocol/wire/etcd-error.ts';
import type {
  DeleteRangeRequest,
  DeleteRangeResponse,
  PutRequest,
  PutResponse,
  RangeRequest,
  RangeResponse,
  TxnRequest,
  TxnResponse,
} from '../../protocol/wire/index.ts';
import { Compactions } from './compaction/compactions.ts';
import { hashHistory } from './compaction/history-hash.ts';
import type { StoredHash } from './compaction/stored-hashes.ts';
import type { KeySpace } from './key-space.ts';
import { readStore, type StoredState } from './open-store.ts';
import { executeRange } from './range.ts';
import { boundAt, type ReadView } from './read-view.ts';
import { executeTxn } from './txn.ts';
import type { StoreDeps, StoreHash, WatchOptions, WatchSession } from './types.ts';
import { WatchHub } from './watch/hub.ts';
import { Session } from './watch/session.ts';
import { checkPutApplies, executeDeleteRange, executePut } from './write.ts';
import { WriteBatch } from './write-batch.ts';

const BATCH_LIMIT = 1000;
const PAUSE_MS = 10;

/** The multi-version key space of a member. */
export class Store implements ReadView {
  readonly #deps: StoreDeps;
  readonly #metrics: Metrics;
  readonly #hub: WatchHub;
  readonly #sessions = new Set<Session>();
  #space: KeySpace;
  #revision: bigint;
  #compactions: Compactions;

  private constructor(state: StoredState, deps: StoreDeps) {
    this.#deps = deps;
    this.#metrics = deps.metrics ?? new Metrics();
    this.#space = state.space;
    this.#revision = state.revision;
    this.#hub = new WatchHub(this, deps.clock);
    this.#compactions = this.#compactionsOf(state);
  }

  /**
   * Loads the bucket `key` and two records of the bucket `meta`, attaches the keys to their leases, and resumes an
   * interrupted compaction.
   * @throws Error that names the first invalid record
   */
  static open(buckets: BucketReader, deps: StoreDeps): Store {
    return new Store(readStore(buckets, deps.leases), deps);
  }

  /** The revision of the latest change; 1 before the first change. */
  get revision(): bigint {
    return this.#revision;
  }

  /** The compacted revision: revisions before it can no longer be read. It is -1 before the first compaction. */
  get compactRevision(): bigint {
    return this.#compactions.revision;
  }

  /** Whether the records of a compaction are still being removed. */
  get isCompacting(): boolean {
    return this.#compactions.isRunning;
  }

  /** The number of keys that exist now. */
  get keyCount(): number {
    return this.#space.keyCount;
  }

  get space(): KeySpace {
    return this.#space;
  }

  /** @throws EtcdError compacted, futureRevision */
  range(request: RangeRequest): RangeResponse {
    const { clock } = this.#deps;
    const sinceMs = clock.nowMs();
    let isGood = false;
    try {
      const response = executeRange(this, request);
      isGood = true;
      return response;
    } finally {
      const seconds = secondsSince(clock, sinceMs);
      this.#metrics.add('etcd_mvcc_range_total');
      this.#metrics.observe('etcd_server_range_duration_seconds', seconds, String(isGood));
    }
  }

  /** @throws EtcdError leaseNotFound, keyNotFound */
  put(request: PutRequest): PutResponse {
    checkPutApplies(this, this.#deps.leases, request);
    return this.#write((batch) => executePut(batch, request));
  }

  deleteRange(request: DeleteRangeRequest): DeleteRangeResponse {
    return this.#write((batch) => executeDeleteRange(batch, request));
  }

  /** @throws EtcdError the errors of `range` and `put`, before anything has changed */
  txn(request: TxnRequest): TxnResponse {
    return this.#write((batch) => executeTxn(batch, this.#deps.leases, request));
  }

  /** Deletes the given keys, if they exist, in one revision. */
  deleteKeys(keys: Iterable<Uint8Array>): void {
    this.#write((batch) => {
      for (const key of keys) batch.deleteRange(key, NO_BYTES);
    });
  }

  /**
   * Compacts the history. Earlier revisions can no longer be read from now on; their records are removed later, in
   * batches.
   * @returns `done` resolves when the records are removed; it rejects if the store closes before that
   * @throws EtcdError compacted, futureRevision
   */
  compact(revision: bigint): { readonly done: Promise<void> } {
    if (revision <= this.compactRevision) throw etcdErrors.compacted();
    if (revision > this.#revision) throw etcdErrors.futureRevision();
    return { done: this.#compactions.begin(revision) };
  }

  /**
   * Returns the hash of the history up to a revision; 0 means the current one. Hashing a large store takes seconds, so
   * it is done in steps, and the store may change between them.
   * @throws EtcdError compacted, futureRevision
   */
  *hashKv(revision: bigint): Generator<void, StoreHash> {
    const stored = this.#compactions.hashes.at(revision);
    if (stored !== undefined) return { ...stored, revision: this.#revision };
    const [space, current, { compactRevision }] = [this.#space, this.#revision, this];
    // As in etcd, the history up to a negative revision is empty.
    const bound = revision < 0n ? 0 : Math.min(boundAt(this, revision), space.log.endId);
    const sinceMs = this.#deps.clock.nowMs();
    const hash = yield* hashHistory(space, { compactRevision, bound });
    // A new compaction or a snapshot has changed the part of the history that was hashed.
    if (this.compactRevision !== compactRevision || this.#space !== space) return yield* this.hashKv(revision);
    this.#metrics.observe('etcd_mvcc_hash_rev_duration_seconds', secondsSince(this.#deps.clock, sinceMs));
    return { hash, revision: current, compactRevision, hashRevision: revision === 0n ? current : revision };
  }

  /** The hashes of the latest compactions, newest first. `hashKv` returns the same hashes for their revisions. */
  get compactionHashes(): readonly StoredHash[] {
    return this.#compactions.hashes.newest();
  }

  /** The number of watchers, of watchers that lag behind, of watch streams, and of events that wait to be sent. */
  get watcherCounts(): WatchHub['counts'] & { readonly streams: number; readonly waitingEvents: number } {
    let waitingEvents = 0;
    for (const session of this.#sessions) waitingEvents += session.waitingEvents;
    return { ...this.#hub.counts, streams: this.#sessions.size, waitingEvents };
  }

  openWatch(options: WatchOptions): WatchSession {
    const session = new Session(this.#hub, this.#deps.clock, options, {
      closed: (closed) => void this.#sessions.delete(closed),
      eventsSent: (events) => this.#metrics.add('etcd_debugging_mvcc_events_total', events),
    });
    this.#sessions.add(session);
    return session;
  }

  /** Captures the current content of the bucket `key`. */
  capture(): Capture {
    return new Map([['key', this.#space.log.records()]]);
  }

  /** The store's current records in the bucket `meta`. */
  metaRecords(): Record[] {
    return this.#compactions.metaRecords();
  }

  /** Replaces the state with the state of a snapshot. Watches continue from their current position. */
  restore(buckets: BucketReader): void {
    const state = readStore(buckets, this.#deps.leases);
    const previousRevision = this.#revision;
    this.#compactions.supersede();
    this.#space = state.space;
    this.#revision = state.revision;
    this.#compactions = this.#compactionsOf(state);
    this.#hub.restored(previousRevision);
  }

  /** Stops all timers, and ends the open watch streams with `error`. */
  close(error?: Error): void {
    this.#hub.stop();
    for (const session of this.#sessions) session.end(error);
    this.#compactions.close();
  }

  #write<T>(change: (batch: WriteBatch) => T): T {
    const batch = new WriteBatch(this, this.#deps.journal, this.#deps.leases);
    const result = change(batch);
    this.#count(batch);
    if (!batch.isEmpty) {
      this.#revision = batch.revision;
      this.#hub.notify(batch.firstId);
    }
    return result;
  }

  #count({ asked: { ranges, puts, deletes, putBytes } }: WriteBatch): void {
    if (ranges + puts + deletes > 1) this.#metrics.add('etcd_mvcc_txn_total');
    if (ranges > 0) this.#metrics.add('etcd_mvcc_range_total', ranges);
    if (deletes > 0) this.#metrics.add('etcd_mvcc_delete_total', deletes);
    if (puts === 0) return;
    this.#metrics.add('etcd_mvcc_put_total', puts);
    this.#metrics.add('etcd_debugging_mvcc_total_put_size_in_bytes', putBytes);
  }

  #compactionsOf({ space, compactions }: StoredState): Compactions {
    const { journal, clock, logger, compactionBatchLimit, compactionPauseMs } = this.#deps;
    const metrics = this.#metrics;
    // As in etcd, a batch limit of 0 means the default. A negative limit also gets the default, because a compaction
    // would otherwise never remove anything.
    const batchLimit =
      compactionBatchLimit !== undefined && compactionBatchLimit > 0 ? compactionBatchLimit : BATCH_LIMIT;
    const pauseMs = compactionPauseMs ?? PAUSE_MS;
    return new Compactions(space, compactions, { journal, clock, logger, metrics, batchLimit, pauseMs });
  }
}
