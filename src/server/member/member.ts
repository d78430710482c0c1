import { etcdErrors } from '../../protocol/wire/etcd-error.ts';
import { AlarmType, type ResponseHeader } from '../../protocol/wire/index.ts';
import type { Metrics } from '../metrics/index.ts';
import type { WatchSession, WatchSink } from '../mvcc/index.ts';
import { message } from '../raft/index.ts';
import type { Caller, MemberApi } from './api.ts';
import { assemble, type Parts } from './assemble.ts';
import type { Core } from './core.ts';
import { watchCompactHashes } from './corruption/compact-hash-check.ts';
import { watchCorruption } from './corruption/periodic-check.ts';
import type { MemberStorage } from './storage/storage.ts';
import { announceRemoval, type Departure, handOver } from './departure.ts';
import { MemberRemovedError } from './errors.ts';
import { isStarted } from './membership/record.ts';
import type { PeerLink } from './network.ts';
import type { MemberOptions } from './options.ts';
import { authApi } from './rpc/auth.ts';
import { clusterApi } from './rpc/cluster.ts';
import type { RpcContext } from './rpc/context.ts';
import { kvApi } from './rpc/kv.ts';
import { leaseApi } from './rpc/lease.ts';
import { maintenanceApi } from './rpc/maintenance.ts';
import { openWatch } from './rpc/watch.ts';
import { watchLeases } from './tasks/leases.ts';
import { hastenFirstElection } from './tasks/first-election.ts';
import { publish } from './tasks/publish.ts';
import { watchVersions } from './tasks/versions.ts';
import { formatVersion } from '../../storage/schema/index.ts';

/** One member of a cluster. See the contract in index.ts. */
export class Member implements MemberApi {
  readonly kv: MemberApi['kv'];
  readonly lease: MemberApi['lease'];
  readonly cluster: MemberApi['cluster'];
  readonly maintenance: MemberApi['maintenance'];
  readonly auth: MemberApi['auth'];
  /** Resolves when the cluster knows this member's name and client URLs; rejects if the member stops before that. */
  readonly whenReady: Promise<void>;
  /** Resolves with the reason when the member was removed from the cluster or failed. */
  readonly whenEnded: Promise<Error>;
  readonly counted: Metrics;
  readonly #core: Core;
  readonly #context: RpcContext;
  readonly #storage: MemberStorage;
  readonly #link: PeerLink;
  readonly #randomInt: (bound: number) => number;
  readonly #tasks: readonly (() => void)[];
  #stopped: Promise<void> | undefined;
  #ended: Promise<void> | undefined;
  /** Aborts when `stop` has to give up waiting for the other members. */
  readonly #hurry = new AbortController();
  #removedAtMs: number | undefined;

  private constructor(options: MemberOptions, { core, context, storage, start, ended }: Parts) {
    this.#core = core;
    this.counted = core.metrics;
    this.#context = context;
    this.#storage = storage;
    this.#link = core.link;
    this.#randomInt = options.randomInt;
    this.kv = kvApi(context);
    this.lease = leaseApi(context);
    const whenRemoved = new Promise<void>((resolve) => {
      void ended.then((reason) => (reason instanceof MemberRemovedError ? resolve() : undefined));
    });
    this.cluster = clusterApi(context, whenRemoved);
    this.maintenance = maintenanceApi(context, storage);
    this.auth = authApi(context);
    this.whenEnded = ended.then((reason) => {
      if (reason instanceof MemberRemovedError) this.#removedAtMs = core.clock.nowMs();
      return reason;
    });
    if (options.restarts !== undefined)
      core.ids.skipEarlierRuns(options.restarts, storage.logStore.storage.lastIndex());
    core.start();
    if (start === 'single') core.campaignSoon();
    const isHastened = options.initialElectionTickAdvance === true && start !== 'single';
    this.#tasks = [
      ...(isHastened ? [hastenFirstElection(core, start === 'new' && options.preVote !== false)] : []),
      watchLeases(core),
      watchVersions(core),
      watchCorruption(core),
      watchCompactHashes(core),
    ];
    this.whenReady = publish(core, options.name, options.clientUrls).then((isPublished) => {
      if (!isPublished) throw etcdErrors.stopped();
    });
    this.whenReady.catch(() => undefined);
  }

  /**
   * Starts a member from its existing data, or bootstraps or joins a cluster.
   * @throws MemberStartError, and any error of the storage
   */
  static async start(options: MemberOptions): Promise<Member> {
    return new Member(options, await assemble(options));
  }

  get id(): bigint {
    return this.#core.state.memberId;
  }

  get clusterId(): bigint {
    return this.#core.state.clusterId;
  }

  /** Index of the last applied entry. */
  get appliedIndex(): bigint {
    return this.#core.applied;
  }

  /** Id of the current leader as this member knows it; 0 if there is none. */
  get leaderId(): bigint {
    return this.#core.leadership.lead;
  }

  /**
   * This member's current raft term. It can be ahead of the term in `header()`, which changes only when the new
   * leader's first entry is applied.
   */
  get term(): bigint {
    return this.#core.driver.node.basicStatus().term;
  }

  header(): ResponseHeader {
    return this.#core.state.header();
  }

  /** The ids of the voting members, according to the entries that this member has applied. */
  get voterIds(): readonly bigint[] {
    return this.#core.state.roster.voters.map(({ id }) => id);
  }

  /** Whether the member with this id belongs to the cluster, according to the entries that this member has applied. */
  knows(id: bigint): boolean {
    return this.#core.state.roster.member(id) !== undefined;
  }

  /**
   * Whether the applied state has this member's name. If the name arrives inside a snapshot, this is true before
   * `whenReady` resolves, because the member's own proposal is then answered only by its timeout.
   */
  get isPublished(): boolean {
    const record = this.#core.state.roster.member(this.id);
    return record !== undefined && isStarted(record);
  }

  /** Whether this member is still removing the records of a compaction. */
  get isCompacting(): boolean {
    return this.#core.state.store.isCompacting;
  }

  /** Whether this member is transferring its leadership. It accepts no proposals meanwhile. */
  get isHandingOver(): boolean {
    return this.#core.driver.node.basicStatus().leadTransferee !== 0n;
  }

  /**
   * Sends now what this member would otherwise repeat after some time: a leader's heartbeats, and an unanswered
   * ReadIndex request. On a clock that stands still, nothing else reaches a peer that has started or reconnected.
   */
  contactPeers(): void {
    const { driver, link, reads, committed } = this.#core;
    const { id: from, term, progress } = driver.node.status();
    // Only a leader tracks progress. As in raft, a follower is told of no commit beyond the entries that it has.
    const heartbeats = [...progress]
      .filter(([to]) => to !== from)
      .map(([to, { match }]) =>
        message('MsgHeartbeat', { from, to, term, commit: match < committed ? match : committed }),
      );
    link.send(heartbeats);
    reads.firstCommitInTerm();
  }

  hasLeader(): boolean {
    return this.#core.leadership.lead !== 0n;
  }

  onLeaderChange(listener: () => void): () => void {
    return this.#core.leadership.onPresence(listener);
  }

  alarms(): ReturnType<MemberApi['alarms']> {
    return this.#core.state.alarms.list(AlarmType.NONE);
  }

  isLearner(): boolean {
    return this.#context.isLearner();
  }

  isAuthEnabled(): boolean {
    return this.#core.state.auth.enabled;
  }

  clusterVersion(): string | undefined {
    const { version } = this.#core.state.roster;
    return version === undefined ? undefined : formatVersion(version);
  }

  metrics(): ReturnType<NonNullable<MemberApi['metrics']>> {
    const { state, leadership } = this.#core;
    return {
      keys: state.store.keyCount,
      compactRevision: state.store.compactRevision,
      authRevision: state.auth.revision,
      leaderChanges: leadership.changes,
      members: state.roster.members.map(({ id }) => id),
      alarms: this.alarms(),
    };
  }

  watcherCounts(): Core['state']['store']['watcherCounts'] {
    return this.#core.state.store.watcherCounts;
  }

  watch(caller: Caller, sink: WatchSink): WatchSession {
    return openWatch(this.#context, this.#randomInt, caller, sink);
  }

  /**
   * Stops the member gracefully: a leader first transfers leadership unless it was removed, all writes are flushed, and
   * all timers are cleared.
   */
  stop(departure: Departure = {}): Promise<void> {
    this.#stopped ??= this.#depart(departure).then(() => this.#end(() => this.#storage.close()));
    return this.#stopped;
  }

  /** Stops at once, as a crash would: no leadership transfer and no further writes. It also cuts a `stop` short. */
  kill(): Promise<void> {
    this.#hurry.abort();
    return this.#end(() => this.#storage.abandon());
  }

  async #depart(given: Departure): Promise<void> {
    const hurry = (): void => this.#hurry.abort();
    if (given.signal?.aborted) hurry();
    given.signal?.addEventListener('abort', hurry, { once: true });
    const departure = { ...given, signal: this.#hurry.signal };
    if (this.#removedAtMs === undefined) await handOver(this.#context, departure);
    else await announceRemoval(this.#core, this.#removedAtMs, departure);
  }

  /** Only the first call has an effect. */
  #end(release: () => Promise<void>): Promise<void> {
    this.#ended ??= this.#close(release);
    return this.#ended;
  }

  async #close(release: () => Promise<void>): Promise<void> {
    for (const stop of this.#tasks) stop();
    this.#link.close();
    await this.#core.stop(etcdErrors.stopped());
    await release();
  }
}
