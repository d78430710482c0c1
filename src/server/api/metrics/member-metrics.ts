import { formatId } from '../../../base/etcd/member-ids.ts';
import type { Family } from '../../metrics/index.ts';
import { alarmName, type MemberApi } from '../../member/index.ts';
import type { StatusResponse } from '../../../protocol/wire/index.ts';
import { counter, gauge, labelled } from './families.ts';

/** Returns the member's metrics under etcd's names. Leaves out metrics that the member does not provide. */
export async function memberFamilies(member: MemberApi): Promise<Family[]> {
  const cluster = member.clusterVersion?.();
  const { member_id: id, revision } = member.header();
  return [
    gauge('etcd_server_has_leader', 'Whether a leader exists.', Number(member.hasLeader())),
    gauge('etcd_server_is_learner', 'Whether this member is a learner.', Number(member.isLearner())),
    gauge('etcd_debugging_mvcc_current_revision', 'The current revision of the store.', revision),
    labelled('etcd_server_id', 'The ID of this member.', { server_id: formatId(id) }),
    labelled('etcd_server_go_version', 'The runtime of this server, which is not Go.', {
      server_go_version: `node ${process.version}`,
    }),
    ...(cluster === undefined
      ? []
      : [labelled('etcd_cluster_version', 'The version of the cluster.', { cluster_version: majorMinor(cluster) })]),
    ...watcherFamilies(member),
    ...stateFamilies(member, id),
    ...(await statusFamilies(member)),
  ];
}

const majorMinor = (version: string): string => version.split('.').slice(0, 2).join('.');

function stateFamilies(member: MemberApi, id: bigint): Family[] {
  const metrics = member.metrics?.();
  if (metrics === undefined) return [];
  const { keys, compactRevision, authRevision, leaderChanges, members, alarms } = metrics;
  const Local = formatId(id);
  return [
    gauge('etcd_debugging_mvcc_keys_total', 'Number of keys.', keys),
    gauge('etcd_debugging_mvcc_compact_revision', 'The revision of the last compaction.', compactRevision),
    gauge('etcd_debugging_auth_revision', 'The revision of the users, roles and permissions.', authRevision),
    counter('etcd_server_leader_changes_seen_total', 'Changes of the leader seen by this member.', leaderChanges),
    {
      name: 'etcd_network_known_peers',
      type: 'gauge',
      help: 'Members of the cluster known to this member.',
      samples: members.map((remote) => ({ labels: { Local, Remote: formatId(remote) }, value: 1 })),
    },
    {
      name: 'etcd_debugging_server_alarms',
      type: 'gauge',
      help: 'Active alarms.',
      samples: alarms.map(({ memberID, alarm }) => ({
        labels: { server_id: formatId(memberID), alarm_type: alarmName(alarm) ?? String(alarm) },
        value: 1,
      })),
    },
  ];
}

function watcherFamilies(member: MemberApi): Family[] {
  const counts = member.watcherCounts?.();
  if (counts === undefined) return [];
  return [
    gauge('etcd_debugging_mvcc_watcher_total', 'Open watchers.', counts.all),
    gauge(
      'etcd_debugging_mvcc_slow_watcher_total',
      'Watchers that have not received all past events yet.',
      counts.behind,
    ),
    gauge('etcd_debugging_mvcc_watch_stream_total', 'Open watch streams.', counts.streams),
    gauge('etcd_debugging_mvcc_pending_events_total', 'Events waiting to be sent.', counts.waitingEvents),
  ];
}

async function statusFamilies(member: MemberApi): Promise<Family[]> {
  let status: StatusResponse;
  try {
    status = await member.maintenance.status({ asRoot: true });
  } catch {
    return []; // If Status fails, for example while the member stops, the other metrics are still reported.
  }
  const isLeader = status.leader !== 0n && status.leader === status.header?.member_id;
  return [
    gauge('etcd_server_is_leader', 'Whether this member is the leader.', Number(isLeader)),
    labelled('etcd_server_version', 'The version of this server.', { server_version: status.version }),
    gauge('etcd_server_quota_backend_bytes', 'The quota of the database in bytes.', status.dbSizeQuota),
    gauge('etcd_server_proposals_committed_total', 'Index of the last committed log entry.', status.raftIndex),
    gauge('etcd_server_proposals_applied_total', 'Index of the last applied log entry.', status.raftAppliedIndex),
    gauge('etcd_mvcc_db_total_size_in_bytes', 'Size of the database, in bytes.', status.dbSize),
    gauge('etcd_mvcc_db_total_size_in_use_in_bytes', 'Size of the database in use, in bytes.', status.dbSizeInUse),
  ];
}
