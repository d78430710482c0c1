import { AuthStore, type TokenProvider } from '../auth/index.ts';
import type { Backend, BucketReader, Capture, Journal, LogPosition } from '../backend/index.ts';
import { type Clock, compareBytes, type LogSink, utf8Encode } from '../../base/index.ts';
import type { Metrics } from '../metrics/index.ts';
import { type LeaseCheckpoint, Lessor } from '../lease/index.ts';
import { Store, type StoreHash } from '../mvcc/index.ts';
import { type ConfState, EMPTY_CONF_STATE } from '../raft/index.ts';
import type { ResponseHeader } from '../../protocol/wire/index.ts';
import { runSteps } from '../../storage/bbolt/index.ts';
import { hashCaptures } from './hash.ts';
import { Alarms } from './storage/alarms.ts';
import { encodeConfState, formatVersion, type MemberRecord } from '../../storage/schema/index.ts';
import { Roster } from './membership/roster.ts';
import { META_KEYS, metaCapture, metaRecords, readMeta } from './storage/meta-records.ts';
import { isSameVersion, parseVersion } from './versions.ts';

export interface StateDeps {
  readonly clock: Clock;
  readonly log: LogSink;
  readonly metrics: Metrics;
  readonly tokens: TokenProvider;
  readonly bcryptCost: number | undefined;
  readonly minTtlSeconds: bigint;
  readonly compactionBatchLimit: number | undefined;
  readonly compactionPauseMs: number | undefined;
  readonly checkpointIntervalMs: number | undefined;
  readonly proposeCheckpoints: ((checkpoints: readonly LeaseCheckpoint[]) => Promise<void>) | undefined;
}

/**
 * The applied state of a member: key space, leases, auth, alarms, membership, and the position of the last applied
 * entry. Installing a snapshot replaces all of it.
 */
export class State {
  readonly memberId: bigint;
  readonly clusterId: bigint;
  readonly store: Store;
  lessor: Lessor;
  auth: AuthStore;
  alarms: Alarms;
  roster: Roster;
  confState: ConfState = EMPTY_CONF_STATE;
  /**
   * The member list that the existing cluster reported when this member joined. It is used until this member has
   * applied the membership entries from the log.
   */
  bootstrapMembers: readonly MemberRecord[] = [];
  /** The version of the database's format, such as `3.7.0`. Empty until the cluster's version is decided. */
  storageVersion = '';
  /** Position of the last applied entry. */
  applied: LogPosition;
  /** The term of the entry that is being applied, or of the last applied one. */
  term: bigint;
  /**
   * Set when the cluster version was lowered. A snapshot is then needed, so that members of the older version do not
   * have to read entries written by the newer version.
   */
  wantsSnapshot = false;
  readonly #deps: StateDeps;
  #backend: Backend;

  /** Loads the state from the backend. */
  constructor(ids: { readonly memberId: bigint; readonly clusterId: bigint }, backend: Backend, deps: StateDeps) {
    this.memberId = ids.memberId;
    this.clusterId = ids.clusterId;
    this.#deps = deps;
    this.#backend = backend;
    const buckets = backend.reader();
    const journal = this.#journal;
    // Load the leases before the keys, because the store attaches each key to its lease.
    this.lessor = this.#openLessor(buckets);
    this.store = Store.open(buckets, {
      journal,
      leases: {
        exists: (id) => this.lessor.exists(id),
        attach: (id, key) => this.lessor.attach(id, key),
        detach: (id, key) => this.lessor.detach(id, key),
      },
      clock: deps.clock,
      logger: deps.log,
      metrics: deps.metrics,
      compactionBatchLimit: deps.compactionBatchLimit,
      compactionPauseMs: deps.compactionPauseMs,
    });
    this.auth = this.#openAuth(buckets);
    this.alarms = new Alarms(buckets, journal);
    this.roster = new Roster(buckets, journal);
    this.applied = this.#readMeta(buckets);
    this.term = this.applied.term;
  }

  get backend(): Backend {
    return this.#backend;
  }

  /** Returns a response header, with the current revision unless another one is given. */
  header(revision?: bigint): ResponseHeader {
    return {
      cluster_id: this.clusterId,
      member_id: this.memberId,
      revision: revision ?? this.store.revision,
      raft_term: this.term,
    };
  }

  /** Whether this member is a learner, as far as it knows. */
  get isLearner(): boolean {
    const self = this.roster.member(this.memberId) ?? this.bootstrapMembers.find(({ id }) => id === this.memberId);
    return self?.isLearner === true;
  }

  /** Records that an entry and all its changes are applied. */
  setApplied(position: LogPosition): void {
    this.applied = position;
    this.#backend.applied(position);
  }

  setConfState(confState: ConfState): void {
    // Do not store an unchanged ConfState again. Another etcd release may have encoded the stored record differently,
    // and the record's bytes should stay as they are.
    if (compareBytes(encodeConfState(confState), encodeConfState(this.confState)) === 0) return;
    this.confState = confState;
    this.#backend.put('meta', META_KEYS.confState, encodeConfState(confState));
  }

  /** Writes the new cluster version to the database as its storage version. */
  clusterVersionChanged(isDowngrade: boolean): void {
    const { version } = this.roster;
    const stored = parseVersion(this.storageVersion);
    // etcd before 3.6 neither writes nor reads a storage version.
    const isStored = version !== undefined && (version.major > 3 || version.minor >= 6 || stored !== undefined);
    if (isStored && !(stored && isSameVersion(stored, version))) {
      this.storageVersion = formatVersion(version);
      this.#backend.put('meta', META_KEYS.storageVersion, utf8Encode(this.storageVersion));
    }
    if (isDowngrade) this.wantsSnapshot = true;
  }

  /** Captures the complete content of the database at this moment. */
  captures({ withoutRoot = false } = {}): Capture[] {
    const { store, lessor, auth, alarms, roster, applied: position, confState, storageVersion } = this;
    const meta = [...metaRecords({ position, confState, storageVersion }), ...store.metaRecords()];
    const parts = [store.capture(), lessor.capture(), auth.capture(withoutRoot), alarms.capture(), roster.capture()];
    return [...parts, metaCapture(meta)];
  }

  /** Hashes the whole database as it is at the call. Heartbeats and requests are handled meanwhile. */
  hash(): Promise<number> {
    return runSteps(hashCaptures(this.captures()), { clock: this.#deps.clock });
  }

  /** See `Store.hashKv`. Heartbeats and requests are handled meanwhile. */
  hashKv(revision: bigint): Promise<StoreHash> {
    return runSteps(this.store.hashKv(revision), { clock: this.#deps.clock });
  }

  /** Replaces the state with the state of a snapshot. Open watches continue. */
  restore(backend: Backend): void {
    const buckets = backend.reader();
    this.#backend = backend;
    this.lessor.close();
    this.lessor = this.#openLessor(buckets);
    this.store.restore(buckets);
    this.auth = this.#openAuth(buckets);
    this.alarms = new Alarms(buckets, this.#journal);
    this.roster = new Roster(buckets, this.#journal);
    this.applied = this.#readMeta(buckets);
    this.term = this.applied.term;
  }

  close(error: Error): void {
    this.lessor.close();
    this.store.close(error);
  }

  /** Writes to the current backend, which changes when a snapshot is installed. */
  get #journal(): Journal {
    return {
      put: (bucket, key, value) => this.#backend.put(bucket, key, value),
      delete: (bucket, key) => this.#backend.delete(bucket, key),
    };
  }

  #openLessor(buckets: BucketReader): Lessor {
    const { clock, metrics, minTtlSeconds, proposeCheckpoints, checkpointIntervalMs } = this.#deps;
    const journal = this.#journal;
    return Lessor.open(buckets, { journal, clock, metrics, minTtlSeconds, proposeCheckpoints, checkpointIntervalMs });
  }

  #openAuth(buckets: BucketReader): AuthStore {
    const { tokens, bcryptCost, log: logger } = this.#deps;
    const leases = { keysOf: (id: bigint) => this.lessor.keysOf(id) };
    return AuthStore.open(buckets, { journal: this.#journal, tokens, leases, bcryptCost, logger });
  }

  #readMeta(buckets: BucketReader): LogPosition {
    const meta = readMeta(buckets.records('meta'));
    this.confState = meta.confState ?? EMPTY_CONF_STATE;
    this.storageVersion = meta.storageVersion;
    return meta.position;
  }
}
