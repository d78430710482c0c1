import { adviceText } from '../../base/advice/render.ts';
import { asError, etcdutl, type LogSink } from '../../base/index.ts';
import { openTokenProvider } from '../auth/index.ts';
import { Metrics } from '../metrics/index.ts';
import { EMPTY_CONF_STATE, RaftNode } from '../raft/index.ts';
import { etcdErrors } from '../../protocol/wire/etcd-error.ts';
import { AppliedWaits } from './requests/applied-waits.ts';
import { Core } from './core.ts';
import { checkInitially } from './corruption/initial-check.ts';
import type { MemberIds } from './consensus/open-log-store.ts';
import { DiskStorage } from './storage/disk-storage.ts';
import { checkCompatible, type Bootstrap, bootstrapMember, refuseDowngrade } from './bootstrap/bootstrap.ts';
import { MemberRemovedError, MemberStartError } from './errors.ts';
import { correctRestoredMembers } from './bootstrap/restored-members.ts';
import { forceNewCluster } from './bootstrap/force-new-cluster.ts';
import type { MemberStorage } from './storage/storage.ts';
import { type Limits, limitsOf } from './limits.ts';
import { encodeMemberRecord } from '../../storage/schema/index.ts';
import type { PeerReceiver, PeerService } from './network.ts';
import type { MemberOptions } from './options.ts';
import { NO_SERVICE, peerService } from './peer-service.ts';
import { raftConfig } from './consensus/raft-config.ts';
import { RpcContext } from './rpc/context.ts';
import { State, type StateDeps } from './state.ts';
import { proposeCheckpoints } from './tasks/leases.ts';
import { tokenIndexes } from './token-indexes.ts';

/** The components of a member, before raft is started. */
export interface Parts {
  readonly core: Core;
  readonly context: RpcContext;
  readonly storage: MemberStorage;
  /** `single` if this is the only member, `new` if it starts a cluster together with others. */
  readonly start: 'single' | 'new' | 'existing';
  readonly ended: Promise<Error>;
}

interface Origin {
  readonly ids: MemberIds;
  readonly storage: MemberStorage;
  /** Undefined for a restarted member. */
  readonly bootstrap: Bootstrap | undefined;
}

/** References that are set after construction, because the components depend on each other in a cycle. */
class DeferredRefs {
  core: Core | undefined;
  state: State | undefined;
  readonly ended = Promise.withResolvers<Error>();
}

/**
 * Loads the member's data, or bootstraps a member without data, and creates its components.
 * @throws MemberStartError
 */
export async function assemble(options: MemberOptions): Promise<Parts> {
  const log: LogSink = options.log ?? (() => undefined);
  const late = new DeferredRefs();
  const limits = limitsOf(options);
  const metrics = options.metrics ?? new Metrics();
  const origin = await originOf(options, { log, late, metrics });
  const { ids, storage, bootstrap } = origin;
  try {
    const appliedWaits = new AppliedWaits();
    const state = new State(ids, storage.backend, stateDeps(options, limits, { log, late, metrics }));
    late.state = state;
    state.bootstrapMembers = bootstrap?.existing ?? [];
    refuseDowngrade(state.roster.version, limits.version);
    refuseDatabaseAhead(options, origin, state);
    const isForced = options.forceNewCluster === true && bootstrap === undefined;
    if (isForced) await forceNewCluster(storage.logStore, state, log);
    const node = startNode(options, limits, log, origin, state);
    const receiver = receiverOf(late);
    const link = options.network.join(
      { id: ids.memberId, clusterId: ids.clusterId, peerUrls: options.peerUrls },
      receiver,
    );
    // Add the initial members as peers now, before their membership entries are applied. A leader may be elected while
    // this member is still writing those entries, and messages from a leader that is not yet a known peer would be
    // lost.
    const { existing = [], initialMembers = [] } = bootstrap ?? {};
    const peers = isForced ? [] : [...state.roster.members, ...existing, ...initialMembers];
    for (const { id, peerUrls } of peers) {
      if (id !== ids.memberId) link.addPeer(id, peerUrls);
    }
    if (bootstrap) await checkCompatible(link, bootstrap, limits.version);
    else if (options.initialCorruptCheck === true) await checkInitially({ state, link, log }, limits.requestTimeoutMs);
    const { clock } = options;
    const service = (): PeerService => receiver.service;
    const core = new Core({
      clock,
      log,
      metrics,
      limits,
      state,
      node,
      storage,
      link,
      service,
      appliedWaits,
      ended: late.ended.resolve,
    });
    late.core = core;
    const context = new RpcContext(core);
    receiver.service = peerService(context);
    const isSingle =
      isForced || (bootstrap ? bootstrap.initialMembers.length === 1 : state.roster.members.length === 1);
    const isNew = initialMembers.length > 0;
    return {
      core,
      context,
      storage,
      start: isSingle ? 'single' : isNew ? 'new' : 'existing',
      ended: late.ended.promise,
    };
  } catch (error) {
    await storage.abandon();
    throw error;
  }
}

async function originOf(
  options: MemberOptions,
  { log, late, metrics }: { readonly log: LogSink; readonly late: DeferredRefs; readonly metrics: Metrics },
): Promise<Origin> {
  const { storage: place, clock, maxSnapFiles = 5, maxWalFiles = 5 } = options;
  const failed = (error: unknown): void => late.ended.resolve(asError(error));
  const storageOptions = { storage: place, clock, log, metrics, maxSnapFiles, maxWalFiles, failed };
  if (DiskStorage.exists(storageOptions)) {
    const storage = DiskStorage.reopen(storageOptions);
    try {
      // The member may have crashed before it wrote the initial members to its log. It then has to be bootstrapped again.
      const isEmpty = storage.logStore.storage.lastIndex() === 0n && storage.backend.position.index === 0n;
      await correctRestoredMembers(storage.stored, log);
      return { ids: storage.ids, storage, bootstrap: isEmpty ? await bootstrapMember(options) : undefined };
    } catch (error) {
      await storage.abandon();
      throw error;
    }
  }
  const bootstrap = await bootstrapMember(options);
  const { storage, isContinued } = await DiskStorage.create(storageOptions, bootstrap);
  return { ids: bootstrap, storage, bootstrap: isContinued ? undefined : bootstrap };
}

function stateDeps(
  options: MemberOptions,
  limits: Limits,
  { log, late, metrics }: { readonly log: LogSink; readonly late: DeferredRefs; readonly metrics: Metrics },
): StateDeps {
  const { clock, bcryptCost, compactionBatchLimit, compactionPauseMs } = options;
  const tokens = openTokenProvider(options.authToken ?? 'simple', {
    clock,
    simpleTtlSeconds: options.authTokenTtlSeconds,
    indexes: tokenIndexes(() => late.core),
  });
  const { checkpointIntervalMs, minTtlSeconds } = limits;
  return {
    clock,
    log,
    metrics,
    tokens,
    bcryptCost,
    minTtlSeconds,
    compactionBatchLimit,
    compactionPauseMs,
    checkpointIntervalMs: checkpointIntervalMs || undefined,
    proposeCheckpoints: checkpointIntervalMs
      ? (checkpoints) => (late.core ? proposeCheckpoints(late.core, checkpoints) : Promise.resolve())
      : undefined,
  };
}

/** This check comes before `forceNewCluster`, whose entries would follow a gap and make the log unreadable. */
function refuseDatabaseAhead(options: MemberOptions, origin: Origin, { applied }: State): void {
  const lastIndex = origin.storage.logStore.storage.lastIndex();
  if (applied.index <= lastIndex) return;
  const { dataDir, walDir } = options.storage;
  throw new MemberStartError(
    `the database has applied entry ${applied.index}, but the log ends at ${lastIndex}: they do not belong ` +
      `together. Restore the matching database or log. To start from the database alone, move the log away. ` +
      `To see what can be done: ${adviceText(etcdutl`inspect ${dataDir} ${{ walDir: walDir || undefined }}`, {})}`,
  );
}

function startNode(options: MemberOptions, limits: Limits, log: LogSink, origin: Origin, state: State): RaftNode {
  const { storage } = origin.storage.logStore;
  const { hardState } = storage.initialState();
  const { applied } = state;
  // Every applied entry is committed. The stored commit index can be lower if the member crashed before it wrote the
  // HardState.
  if (applied.index > hardState.commit) storage.setHardState({ ...hardState, commit: applied.index });
  if (state.roster.members.length > 0) {
    // Derive the ConfState from the member list, as etcd 3.7 does. The stored ConfState is unreliable: etcd before 3.5
    // does not store it, and a database restored from a snapshot still has the original cluster's ConfState.
    const idsOf = (isLearner: boolean): bigint[] =>
      state.roster.members.filter((member) => member.isLearner === isLearner).map(({ id }) => id);
    state.setConfState({ ...EMPTY_CONF_STATE, voters: idsOf(false), learners: idsOf(true) });
  }
  storage.setApplied(applied, state.confState);
  const { randomInt, preVote = true } = options;
  const node = new RaftNode(
    raftConfig(origin.ids.memberId, storage, applied.index, limits, { randomInt, log, preVote }),
  );
  const initialMembers = origin.bootstrap?.initialMembers ?? [];
  if (initialMembers.length > 0)
    node.bootstrap(initialMembers.map((member) => ({ id: member.id, context: encodeMemberRecord(member) })));
  return node;
}

function receiverOf(late: DeferredRefs): { -readonly [K in keyof PeerReceiver]: PeerReceiver[K] } {
  return {
    message: (m) => late.core?.driver.receive(m),
    snapshot: (m, image) => late.core?.snapshots.receive(m, image) ?? Promise.reject(etcdErrors.stopped()),
    unreachable: (id) => late.core?.driver.reportUnreachable(id),
    removed: () => late.ended.resolve(new MemberRemovedError()),
    isRemoved: (id) => late.state?.roster.isRemoved(id) ?? false,
    service: NO_SERVICE,
  };
}
