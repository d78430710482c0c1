import * as rpc from '../gen/rpc/maintenance.ts';
import { serverStream, unary } from '../method.ts';

/** The Maintenance service: alarms, status, hashes, snapshots, leadership, downgrade. */
export const maintenance = {
  alarm: unary('/etcdserverpb.Maintenance/Alarm', rpc.AlarmRequest, rpc.AlarmResponse),
  status: unary('/etcdserverpb.Maintenance/Status', rpc.StatusRequest, rpc.StatusResponse),
  defragment: unary('/etcdserverpb.Maintenance/Defragment', rpc.DefragmentRequest, rpc.DefragmentResponse),
  hash: unary('/etcdserverpb.Maintenance/Hash', rpc.HashRequest, rpc.HashResponse),
  hashKV: unary('/etcdserverpb.Maintenance/HashKV', rpc.HashKVRequest, rpc.HashKVResponse),
  snapshot: serverStream('/etcdserverpb.Maintenance/Snapshot', rpc.SnapshotRequest, rpc.SnapshotResponse),
  moveLeader: unary('/etcdserverpb.Maintenance/MoveLeader', rpc.MoveLeaderRequest, rpc.MoveLeaderResponse),
  downgrade: unary('/etcdserverpb.Maintenance/Downgrade', rpc.DowngradeRequest, rpc.DowngradeResponse),
} as const;
