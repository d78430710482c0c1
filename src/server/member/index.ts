/**
 * member/: one member of a cluster. It runs raft with a clock, a log and peers, and applies committed entries to the
 * key space, leases, users and membership. It serves requests through {@link MemberApi}; a server adds only the
 * transport. The clock, the random numbers, the network and the storage are passed in, so that a test can repeat a run
 * exactly.
 *
 * `Member.start(options)` resolves when the log is read and raft runs; there may not be a leader yet (see `hasLeader`
 * and `whenReady`). `stop()` transfers leadership, writes everything to disk and clears all timers; `kill()` stops
 * without writing, as a crash would. If the member is removed from the cluster or cannot write, `whenEnded` resolves,
 * and the caller must stop it.
 *
 * Folders: consensus/ runs the raft node and stores the log, apply/ applies log entries to the state, membership/
 * manages the list of members, rpc/ implements the requests, tasks/ contains the background tasks, corruption/ compares
 * hashes between members. `Core` connects them.
 */
export { checkRange, encodedRange } from '../mvcc/index.ts';
export type { WatchSession, WatchSink } from '../mvcc/index.ts';
export { alarmName } from './storage/alarms.ts';
export type { Caller, MemberApi, SnapshotImage } from './api.ts';
export type {
  MemberVersions,
  PeerIdentity,
  PeerLink,
  PeerNetwork,
  PeerReceiver,
  PeerService,
  RemoteCluster,
} from './network.ts';
export { DEFAULT_MAX_REQUEST_BYTES } from './limits.ts';
export type { MemberOptions } from './options.ts';
export { MemberRemovedError, MemberStartError } from './errors.ts';
export { REMOVAL_GRACE_MS } from './departure.ts';
export { Member } from './member.ts';
export { majorMinor, parseVersion, SERVER_VERSION, type Version } from './versions.ts';
export { compareVersions } from '../../storage/schema/index.ts';
