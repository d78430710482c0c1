import * as rpc from '../gen/rpc/cluster.ts';
import { unary } from '../method.ts';

/** The Cluster service: membership. */
export const cluster = {
  memberAdd: unary('/etcdserverpb.Cluster/MemberAdd', rpc.MemberAddRequest, rpc.MemberAddResponse),
  memberRemove: unary('/etcdserverpb.Cluster/MemberRemove', rpc.MemberRemoveRequest, rpc.MemberRemoveResponse),
  memberUpdate: unary('/etcdserverpb.Cluster/MemberUpdate', rpc.MemberUpdateRequest, rpc.MemberUpdateResponse),
  memberList: unary('/etcdserverpb.Cluster/MemberList', rpc.MemberListRequest, rpc.MemberListResponse),
  memberPromote: unary('/etcdserverpb.Cluster/MemberPromote', rpc.MemberPromoteRequest, rpc.MemberPromoteResponse),
} as const;
