import * as rpc from '../gen/rpc/lease.ts';
import { duplex, unary } from '../method.ts';

/** The Lease service: grant, revoke, keep alive, inspect. */
export const lease = {
  leaseGrant: unary('/etcdserverpb.Lease/LeaseGrant', rpc.LeaseGrantRequest, rpc.LeaseGrantResponse),
  leaseRevoke: unary('/etcdserverpb.Lease/LeaseRevoke', rpc.LeaseRevokeRequest, rpc.LeaseRevokeResponse),
  leaseKeepAlive: duplex('/etcdserverpb.Lease/LeaseKeepAlive', rpc.LeaseKeepAliveRequest, rpc.LeaseKeepAliveResponse),
  leaseTimeToLive: unary(
    '/etcdserverpb.Lease/LeaseTimeToLive',
    rpc.LeaseTimeToLiveRequest,
    rpc.LeaseTimeToLiveResponse,
  ),
  leaseLeases: unary('/etcdserverpb.Lease/LeaseLeases', rpc.LeaseLeasesRequest, rpc.LeaseLeasesResponse),
} as const;
