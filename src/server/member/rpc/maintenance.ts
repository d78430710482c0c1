import { type CancelSignal, onRelease, secondsSince } from '../../../base/index.ts';
import { etcdErrors } from '../../../protocol/wire/etcd-error.ts';
import {
  type AlarmMember,
  AlarmRequest_AlarmAction,
  type AlarmResponse,
  AlarmType,
  type HashKVResponse,
  type StatusResponse,
} from '../../../protocol/wire/index.ts';
import { alarmName } from '../storage/alarms.ts';
import type { MemberApi } from '../api.ts';
import type { MemberStorage } from '../storage/storage.ts';
import type { RpcContext } from './context.ts';
import { downgrade } from './downgrade.ts';
import { pauseUntil } from './leader-call.ts';

export function maintenanceApi(context: RpcContext, storage: MemberStorage): MemberApi['maintenance'] {
  const { core } = context;
  return {
    async alarm(request, caller) {
      context.refuseLearner();
      if (request.action === AlarmRequest_AlarmAction.GET) await context.checkNamed(caller);
      else await context.checkAdmin(caller);
      return context.propose<AlarmResponse>({ alarm: request }, caller);
    },

    async status(caller) {
      await context.checkNamed(caller);
      return statusOf(context);
    },

    async defragment(caller) {
      context.refuseLearner(caller);
      await context.checkAdmin(caller);
      core.log({ level: 'info', message: 'starting defragment', fields: {} });
      await context.state.backend.defragment();
      core.log({ level: 'info', message: 'finished defragment', fields: {} });
      return { header: undefined };
    },

    async hash(caller) {
      context.refuseLearner();
      await context.checkAdmin(caller);
      const sinceMs = core.clock.nowMs();
      const header = context.state.header();
      const hash = await context.state.hash();
      core.metrics.observe('etcd_mvcc_hash_duration_seconds', secondsSince(core.clock, sinceMs));
      return { header, hash };
    },

    async hashKv(request, caller) {
      context.refuseLearner();
      await context.checkAdmin(caller);
      return hashKv(context, request.revision);
    },

    async moveLeader({ targetID }, caller) {
      context.refuseLearner();
      await context.checkAdmin(caller);
      if (!core.leadership.isSelf) throw etcdErrors.notLeader();
      await moveLeader(context, targetID, caller.signal);
      return { header: undefined };
    },

    async downgrade(request, caller) {
      context.refuseLearner();
      await context.checkAdmin(caller);
      return downgrade(context, request, caller);
    },

    async snapshot(caller) {
      context.refuseStopped();
      await context.checkAdmin(caller);
      const { unsavedPassword } = core.limits;
      const withoutRoot =
        unsavedPassword !== undefined && (await context.state.auth.isOnlyAdminPassword(unsavedPassword));
      const version = context.state.storageVersion;
      const sinceMs = core.clock.nowMs();
      const image = await storage.makeImage(context.state.captures({ withoutRoot }));
      const finish = (): void => {
        image.discard();
        core.metrics.observe('etcd_disk_backend_snapshot_duration_seconds', secondsSince(core.clock, sinceMs));
      };
      return { sizeBytes: BigInt(image.sizeBytes), version, chunks: thenDo(image.pieces, finish) };
    },
  };
}

export async function hashKv({ state }: RpcContext, at: bigint): Promise<HashKVResponse> {
  const { hash, revision, compactRevision, hashRevision } = await state.hashKv(at);
  return { header: state.header(revision), hash, compact_revision: compactRevision, hash_revision: hashRevision };
}

function statusOf(context: RpcContext): StatusResponse {
  const { core, state } = context;
  const { sizeBytes, inUseBytes } = state.backend.sizes();
  const { enabled, target } = state.roster.downgrade;
  const errors = core.leadership.lead === 0n ? [etcdErrors.noLeader().message] : [];
  for (const alarm of state.alarms.list(AlarmType.NONE)) errors.push(describeAlarm(alarm));
  return {
    header: state.header(),
    version: core.limits.version,
    dbSize: BigInt(sizeBytes),
    leader: core.leadership.lead,
    raftIndex: core.committed,
    raftTerm: state.term,
    raftAppliedIndex: core.applied,
    errors,
    dbSizeInUse: BigInt(inUseBytes),
    isLearner: context.isLearner(),
    storageVersion: state.storageVersion,
    dbSizeQuota: BigInt(core.quota.limitBytes || core.limits.quotaBytes),
    downgradeInfo: { enabled, targetVersion: target },
  };
}

/** Formats an alarm as protobuf's text format does. */
function describeAlarm({ memberID, alarm }: AlarmMember): string {
  return `memberID:${memberID} alarm:${alarmName(alarm) ?? alarm}`;
}

/**
 * Transfers leadership. Resolves when member `to` is the leader.
 * @param isAccepted whether the caller is content with this leader instead
 * @throws EtcdError badLeaderTransferee, timeoutLeaderTransfer
 */
export async function moveLeader(
  { core, state }: Pick<RpcContext, 'core' | 'state'>,
  to: bigint,
  signal?: CancelSignal,
  isAccepted = (lead: bigint): boolean => lead === to,
): Promise<void> {
  const target = state.roster.member(to);
  if (!target || target.isLearner) throw etcdErrors.badLeaderTransferee();
  const startMs = core.clock.nowMs();
  const { term } = state;
  // A new leader drops membership changes until its first entry is applied, so only that entry ends a pause early.
  const isEstablished = (): boolean => isAccepted(core.leadership.lead) && state.term > term;
  core.driver.transferLeader(to);
  while (!isAccepted(core.leadership.lead)) {
    if (core.isStopped) throw etcdErrors.stopped();
    const isLate = core.clock.nowMs() - startMs > core.limits.requestTimeoutMs;
    if (isLate || signal?.aborted) throw etcdErrors.timeoutLeaderTransfer();
    await pauseUntil(core, isEstablished, core.limits.heartbeatMs, signal);
  }
}

async function* thenDo<T>(items: AsyncIterable<T>, afterwards: () => void): AsyncGenerator<T, void, void> {
  using _end = onRelease(afterwards);
  yield* items;
}
