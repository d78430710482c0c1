/** The codecs of the messages between members: raft messages, and requests about leases. */
export { Message as RaftMessage } from './gen/disk/raft.ts';
export { LeaseInternalRequest, LeaseInternalResponse } from './gen/peer/lease_http.ts';
export {
  LeaseKeepAliveRequest,
  LeaseKeepAliveResponse,
  LeaseTimeToLiveRequest,
  LeaseTimeToLiveResponse,
} from './gen/rpc/lease.ts';
