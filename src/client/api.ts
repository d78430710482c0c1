import type { Deadline } from '../base/index.ts';
import type { Method } from '../protocol/grpc/index.ts';
import type { ClientError } from './errors.ts';
import type * as pb from '../protocol/wire/index.ts';
import type { Init } from '../protocol/wire/index.ts';
import type { PackedRange } from '../protocol/wire/packed-range.ts';

/** The deadline and the abort signal of one call. Without a deadline, a call waits until the server responds. */
export interface CallBounds {
  readonly deadline?: Deadline;
  readonly signal?: AbortSignal;
}

export interface KeepAliveBounds extends CallBounds {
  /** The caller's estimate of when the lease expires if it is not renewed. */
  readonly expiry?: Deadline;
  /** Called if the renewals end because the TTL has passed without a response. */
  readonly onOverdue?: (cause: string) => void;
  /** Called after each confirmed renewal, with the earliest time at which the lease may now expire. */
  readonly onExtended?: (expiry: Deadline) => void;
}

type Unary<Req, Res> = (request: Init<Req>, bounds?: CallBounds) => Promise<Res>;
type Bare<Res> = (bounds?: CallBounds) => Promise<Res>;

/**
 * Every failed RPC rejects with ClientError. Messages use the field names of etcd's .proto files, and bigint for 64-bit
 * integers.
 */
export interface KvApi {
  range: Unary<pb.RangeRequest, pb.RangeResponse>;
  /** Like `range`, for very many keys. Decoding the response takes a tenth of the time and memory. */
  packedRange: Unary<pb.RangeRequest, PackedRange>;
  /**
   * etcd >= 3.7: returns the range in chunks, all read at one revision. Only the last chunk has `header`, `more` and
   * `count`.
   */
  rangeStream(request: Init<pb.RangeRequest>, bounds?: CallBounds): AsyncIterable<pb.RangeStreamResponse>;
  put: Unary<pb.PutRequest, pb.PutResponse>;
  deleteRange: Unary<pb.DeleteRangeRequest, pb.DeleteRangeResponse>;
  /** If a branch writes and also reads at a given revision, that read is tried first: see checked-txn.ts. */
  txn: Unary<pb.TxnRequest, pb.TxnResponse>;
  compact: Unary<pb.CompactionRequest, pb.CompactionResponse>;
}

export interface LeaseApi {
  leaseGrant: Unary<pb.LeaseGrantRequest, pb.LeaseGrantResponse>;
  leaseRevoke: Unary<pb.LeaseRevokeRequest, pb.LeaseRevokeResponse>;
  leaseTimeToLive: Unary<pb.LeaseTimeToLiveRequest, pb.LeaseTimeToLiveResponse>;
  leaseLeases: Bare<pb.LeaseLeasesResponse>;
  /** Renews the lease once. Rejects with "requested lease not found" when the lease does not exist. */
  keepAliveOnce(id: bigint, bounds?: CallBounds): Promise<pb.LeaseKeepAliveResponse>;
  /**
   * Renews the lease every TTL/3 and yields each response; reconnects when the stream breaks. Ends when the lease is
   * gone, when its TTL has passed without a response, or when `signal` fires.
   */
  keepAlive(id: bigint, bounds?: KeepAliveBounds): AsyncIterable<pb.LeaseKeepAliveResponse>;
}

export interface ClusterApi {
  memberAdd: Unary<pb.MemberAddRequest, pb.MemberAddResponse>;
  memberRemove: Unary<pb.MemberRemoveRequest, pb.MemberRemoveResponse>;
  memberUpdate: Unary<pb.MemberUpdateRequest, pb.MemberUpdateResponse>;
  memberPromote: Unary<pb.MemberPromoteRequest, pb.MemberPromoteResponse>;
  memberList: Unary<pb.MemberListRequest, pb.MemberListResponse>;
}

export interface MaintenanceApi {
  alarm: Unary<pb.AlarmRequest, pb.AlarmResponse>;
  status: Bare<pb.StatusResponse>;
  defragment: Bare<pb.DefragmentResponse>;
  hashKV: Unary<pb.HashKVRequest, pb.HashKVResponse>;
  moveLeader: Unary<pb.MoveLeaderRequest, pb.MoveLeaderResponse>;
  downgrade: Unary<pb.DowngradeRequest, pb.DowngradeResponse>;
  /**
   * Yields the database in chunks; the last chunk is its SHA-256. HTTP/2 flow control slows the server down to the
   * consumer's pace, so memory use stays constant.
   */
  snapshot(bounds?: CallBounds): AsyncIterable<pb.SnapshotResponse>;
}

export interface AuthApi {
  authEnable: Bare<pb.AuthEnableResponse>;
  authDisable: Bare<pb.AuthDisableResponse>;
  authStatus: Bare<pb.AuthStatusResponse>;
  userAdd: Unary<pb.AuthUserAddRequest, pb.AuthUserAddResponse>;
  userGet: Unary<pb.AuthUserGetRequest, pb.AuthUserGetResponse>;
  userList: Bare<pb.AuthUserListResponse>;
  userDelete: Unary<pb.AuthUserDeleteRequest, pb.AuthUserDeleteResponse>;
  userChangePassword: Unary<pb.AuthUserChangePasswordRequest, pb.AuthUserChangePasswordResponse>;
  userGrantRole: Unary<pb.AuthUserGrantRoleRequest, pb.AuthUserGrantRoleResponse>;
  userRevokeRole: Unary<pb.AuthUserRevokeRoleRequest, pb.AuthUserRevokeRoleResponse>;
  roleAdd: Unary<pb.AuthRoleAddRequest, pb.AuthRoleAddResponse>;
  roleGet: Unary<pb.AuthRoleGetRequest, pb.AuthRoleGetResponse>;
  roleList: Bare<pb.AuthRoleListResponse>;
  roleDelete: Unary<pb.AuthRoleDeleteRequest, pb.AuthRoleDeleteResponse>;
  roleGrantPermission: Unary<pb.AuthRoleGrantPermissionRequest, pb.AuthRoleGrantPermissionResponse>;
  roleRevokePermission: Unary<pb.AuthRoleRevokePermissionRequest, pb.AuthRoleRevokePermissionResponse>;
}

export interface WatchSpec {
  readonly key: Uint8Array;
  readonly rangeEnd?: Uint8Array;
  /** The first revision to watch; 0 or absent: only changes after the watch is created. */
  readonly startRevision?: bigint;
  readonly prevKv?: boolean;
  readonly progressNotify?: boolean;
  readonly filters?: readonly pb.WatchCreateRequest_FilterType[];
}

/**
 * One update of a watch: the events of one or more complete revisions, a progress notification without events, or the
 * cancellation, which is the last update.
 */
export interface WatchUpdate {
  readonly header: pb.ResponseHeader | undefined;
  readonly events: readonly pb.Event[];
  readonly created: boolean;
  readonly canceled: boolean;
  readonly compactRevision: bigint;
  /** The text that etcd's Go client uses, e.g. `etcdserver: mvcc: required revision has been compacted`. */
  readonly cancelReason: string;
  readonly isProgressNotify: boolean;
  /** Set if the update is known not to have passed etcd's gRPC proxy. It needs `detectsMember`, and etcd 3.4 or later. */
  readonly isFromMember?: true;
  /** Set if the watch has ended because it would have resumed in a cluster that was restored or wiped. */
  readonly isRestored?: boolean;
  /**
   * Set with `compactRevision` if the watch has ended because it would have gone on at that very revision, whose
   * deletions the server may have dropped. A new watch from that revision gets all other changes.
   */
  readonly lacksDeletions?: boolean;
  /** Set when a failed call ended the watch: the error, with its explanations. */
  readonly error?: ClientError;
}

export interface WatchOptions extends CallBounds {
  /** Yield the response that confirms the creation of the watch. */
  readonly yieldCreated?: boolean;
  /**
   * Each time the watch resumes on a new stream, yield the server's "created" response. The caller then knows that the
   * watch was interrupted, and can read the keys again. So a watch without a start revision skips the changes in between.
   */
  readonly yieldResumed?: boolean;
  /**
   * Older releases accept a watch from the compacted revision, although they have dropped its deletions. The client
   * checks for that whenever a watch resumes, and with this option also when it starts. The watch then ends with an
   * update that has `lacksDeletions`.
   */
  readonly checksStart?: boolean;
  /** Checks the start too, for a first revision that the user has chosen. The watch calls this function, and goes on. */
  readonly onCompactedStart?: ((revision: bigint) => void) | undefined;
  /** The header of the read that preceded this watch. It is used to detect a restore between the read and the watch. */
  readonly readAt?: pb.ResponseHeader | undefined;
  /**
   * Throw ClientError if the first update has not arrived by this deadline. The error does not close the watch, so the
   * caller must still abort the signal.
   */
  readonly firstUpdateBy?: Deadline;
  /** Called when the server has created the watch on a stream, and when that stream has ended. */
  readonly onConnection?: (isConnected: boolean) => void;
  /**
   * Decode each event only when it is read, which saves memory when a watch replays many past events. The option has no
   * effect if the client's watches share one stream.
   */
  readonly packsEvents?: boolean;
  /** Set `isFromMember` in the updates. The option has no effect if the client's watches share one stream. */
  readonly detectsMember?: boolean;
  /**
   * Request progress regularly from members that report it reliably, so that a quiet watch can resume after a
   * compaction. The responses are not yielded. Watches that share one stream do this without the option.
   */
  readonly tracksProgress?: boolean;
  /** Called when the server has confirmed that all events up to this revision have been yielded. */
  readonly onProgress?: (revision: bigint) => void;
}

export interface WatchApi {
  /**
   * Watches until `signal` fires or the server cancels the watch. After a lost connection, the watch resumes at the
   * revision after the last delivered one, so no event is skipped, repeated or reordered. The response that confirms
   * the creation of the watch is yielded only if `yieldCreated` is set.
   */
  watch(spec: WatchSpec, options?: WatchOptions): AsyncIterable<WatchUpdate>;
  /** Requests a progress notification. Every open watch of this client yields it. */
  requestProgress(): void;
}

export interface Connectivity {
  readonly endpoints: readonly string[];
  readonly connected: string | undefined;
}

/** A client of one cluster, with one or more endpoints. */
export interface Client {
  readonly kv: KvApi;
  readonly lease: LeaseApi;
  readonly watch: WatchApi;
  readonly cluster: ClusterApi;
  readonly maintenance: MaintenanceApi;
  readonly auth: AuthApi;
  /** The endpoints as configured (or as found by discovery). */
  readonly endpoints: readonly string[];
  /** The endpoints in use, and the one that is connected, if any. */
  connectivity(): Connectivity;
  /** Adds the voting members to the endpoints, and removes former members. @throws ClientError */
  syncEndpoints(): Promise<void>;
  /** Calls any unary method. @throws ClientError */
  unary<Res>(method: Method<unknown, Res>, request: unknown, bounds: CallBounds): Promise<Res>;
  /** The current auth token; empty if there is none. */
  authToken(): string;
  /** Cancels every call and closes all connections, so that the process can exit. */
  close(): void;
}
