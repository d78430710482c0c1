import { messageOf } from '../../base/index.ts';
import { etcdErrors } from '../../protocol/wire/etcd-error.ts';
import { AlarmType, type ResponseHeader } from '../../protocol/wire/index.ts';
import type { Metrics } from '../metrics/index.ts';
import type { WatchSession, WatchSink } from '../mvcc/index.ts';
import type { Caller, MemberApi } from './api.ts';
import { assemble, type Parts } from './assemble.ts';
import type { Core } from './core.ts';
import { watchCompactHashes } from './corruption/compact-hash-check.ts';
import { watchCorruption } from './corruption/periodic-check.ts';
import type { MemberStorage } from './storage/storage.ts';
import { formatId } from '../../base/etcd/member-ids.ts';
import type { PeerLink } from './network.ts';
import type { MemberOptions } from './options.ts';
import { authApi } from './rpc/auth.ts';
import { clusterApi } from './rpc/cluster.ts';
import type { RpcContext } from './rpc/context.ts';
import { kvApi } from './rpc/kv.ts';
import { leaseApi } from './rpc/lease.ts';
import { pause } from './rpc/leader-call.ts';
import { maintenanceApi, moveLeader } from './rpc/maintenance.ts';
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

  private constructor(options: MemberOptions, { core, context, storage, start, ended }: Parts) {
    this.#core = core;
    this.counted = core.metrics;
    this.#context = context;
    this.#storage = storage;
    this.#link = core.link;
    this.#randomInt = options.randomInt;
    this.kv = kvApi(context);
    this.lease = leaseApi(context);
    this.cluster = clusterApi(context);
    this.maintenance = maintenanceApi(context, storage);
    this.auth = authApi(context);
    this.whenEnded = ended;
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
   * Stops the member gracefully: a leader first transfers leadership, all writes are flushed, and all timers are
   * cleared.
   */
  stop(): Promise<void> {
    this.#stopped ??= this.#handOver().then(() => this.#end(() => this.#storage.close()));
    return this.#stopped;
  }

  /** Stops at once, as a crash would: no leadership transfer and no further writes. */
  kill(): Promise<void> {
    this.#stopped ??= this.#end(() => this.#storage.abandon());
    return this.#stopped;
  }

  async #handOver(): Promise<void> {
    const { leadership, state, link, log } = this.#core;
    const others = state.roster.voters.filter(({ id }) => id !== state.memberId);
    if (!leadership.isSelf || others.length === 0) return;
    let oldest: { readonly id: bigint; readonly sinceMs: number } | undefined;
    for (const { id } of others) {
      const sinceMs = link.activeSince(id);
      if (sinceMs !== undefined && (!oldest || sinceMs < oldest.sinceMs)) oldest = { id, sinceMs };
    }
    try {
      if (!oldest) throw etcdErrors.unhealthy();
      await moveLeader(this.#context, oldest.id);
      // Keep running for one heartbeat interval. The other members send their proposals to this member until they hear
      // from the new leader, and this member has to forward them.
      await pause(this.#core, this.#core.limits.heartbeatMs);
    } catch (error) {
      const fields = { 'local-member-id': formatId(state.memberId), error: messageOf(error) };
      log({ level: 'warn', message: 'leadership transfer failed', fields });
    }
  }

  async #end(release: () => Promise<void>): Promise<void> {
    for (const stop of this.#tasks) stop();
    this.#link.close();
    await this.#core.stop(etcdErrors.stopped());
    await release();
  }
}
