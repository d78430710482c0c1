import type { CancelSignal } from '../../base/index.ts';
import type { Metrics } from '../metrics/index.ts';
import type { WatchSession, WatchSink } from '../mvcc/index.ts';
import type * as wire from '../../protocol/wire/index.ts';

/**
 * The client that sent a request. It is authenticated by its token. If it has no token, the common name of its verified
 * certificate is used.
 */
export interface Caller {
  /** From the metadata `token` (or `authorization`). */
  readonly token?: string | undefined;
  /**
   * The common name in the client's verified certificate. It is never set for requests that come through the JSON
   * gateway.
   */
  readonly commonName?: string | undefined;
  /** Aborts when the client disconnects or the deadline of the request passes. */
  readonly signal?: CancelSignal | undefined;
  /**
   * Gives the request root permissions. It is set only for the server's own requests, such as health checks and
   * maintenance, and never for a client's request.
   */
  readonly asRoot?: true | undefined;
}

type Rpc<Req, Res> = (request: Req, caller: Caller) => Promise<Res>;
/** A request without fields. */
type Bare<Res> = (caller: Caller) => Promise<Res>;

/**
 * One member of a cluster, as used by the code that serves clients. Every call validates its request and resolves with
 * the complete response, header included, or rejects with an `EtcdError`. The gRPC and HTTP servers therefore only have
 * to transport requests and responses.
 */
export interface MemberApi {
  readonly kv: {
    readonly range: Rpc<wire.RangeRequest, wire.RangeResponse>;
    readonly put: Rpc<wire.PutRequest, wire.PutResponse>;
    readonly deleteRange: Rpc<wire.DeleteRangeRequest, wire.DeleteRangeResponse>;
    readonly txn: Rpc<wire.TxnRequest, wire.TxnResponse>;
    readonly compact: Rpc<wire.CompactionRequest, wire.CompactionResponse>;
  };
  readonly lease: {
    readonly grant: Rpc<wire.LeaseGrantRequest, wire.LeaseGrantResponse>;
    readonly revoke: Rpc<wire.LeaseRevokeRequest, wire.LeaseRevokeResponse>;
    /** Renews a lease once; the TTL in the response is 0 if the lease does not exist. */
    readonly keepAlive: Rpc<bigint, wire.LeaseKeepAliveResponse>;
    readonly timeToLive: Rpc<wire.LeaseTimeToLiveRequest, wire.LeaseTimeToLiveResponse>;
    readonly leases: Bare<wire.LeaseLeasesResponse>;
  };
  readonly cluster: {
    readonly list: Rpc<wire.MemberListRequest, wire.MemberListResponse>;
    readonly add: Rpc<wire.MemberAddRequest, wire.MemberAddResponse>;
    readonly remove: Rpc<wire.MemberRemoveRequest, wire.MemberRemoveResponse>;
    readonly update: Rpc<wire.MemberUpdateRequest, wire.MemberUpdateResponse>;
    readonly promote: Rpc<wire.MemberPromoteRequest, wire.MemberPromoteResponse>;
  };
  readonly maintenance: {
    readonly alarm: Rpc<wire.AlarmRequest, wire.AlarmResponse>;
    readonly status: Bare<wire.StatusResponse>;
    readonly defragment: Bare<wire.DefragmentResponse>;
    readonly hash: Bare<wire.HashResponse>;
    readonly hashKv: Rpc<wire.HashKVRequest, wire.HashKVResponse>;
    readonly moveLeader: Rpc<wire.MoveLeaderRequest, wire.MoveLeaderResponse>;
    readonly downgrade: Rpc<wire.DowngradeRequest, wire.DowngradeResponse>;
    readonly snapshot: Bare<SnapshotImage>;
  };
  readonly auth: {
    readonly enable: Bare<wire.AuthEnableResponse>;
    readonly disable: Bare<wire.AuthDisableResponse>;
    readonly status: Bare<wire.AuthStatusResponse>;
    readonly authenticate: Rpc<wire.AuthenticateRequest, wire.AuthenticateResponse>;
    readonly userAdd: Rpc<wire.AuthUserAddRequest, wire.AuthUserAddResponse>;
    readonly userGet: Rpc<wire.AuthUserGetRequest, wire.AuthUserGetResponse>;
    readonly userList: Bare<wire.AuthUserListResponse>;
    readonly userDelete: Rpc<wire.AuthUserDeleteRequest, wire.AuthUserDeleteResponse>;
    readonly userChangePassword: Rpc<wire.AuthUserChangePasswordRequest, wire.AuthUserChangePasswordResponse>;
    readonly userGrantRole: Rpc<wire.AuthUserGrantRoleRequest, wire.AuthUserGrantRoleResponse>;
    readonly userRevokeRole: Rpc<wire.AuthUserRevokeRoleRequest, wire.AuthUserRevokeRoleResponse>;
    readonly roleAdd: Rpc<wire.AuthRoleAddRequest, wire.AuthRoleAddResponse>;
    readonly roleGet: Rpc<wire.AuthRoleGetRequest, wire.AuthRoleGetResponse>;
    readonly roleList: Bare<wire.AuthRoleListResponse>;
    readonly roleDelete: Rpc<wire.AuthRoleDeleteRequest, wire.AuthRoleDeleteResponse>;
    readonly roleGrantPermission: Rpc<wire.AuthRoleGrantPermissionRequest, wire.AuthRoleGrantPermissionResponse>;
    readonly roleRevokePermission: Rpc<wire.AuthRoleRevokePermissionRequest, wire.AuthRoleRevokePermissionResponse>;
  };
  /** Opens one watch stream, which can carry any number of watchers. */
  watch(caller: Caller, sink: WatchSink): WatchSession;
  /** The response header: cluster id, member id, term and current revision. */
  header(): wire.ResponseHeader;
  /** Whether this member knows a leader. Used by streams with the metadata `hasleader` and by health checks. */
  hasLeader(): boolean;
  /** Calls `listener` whenever `hasLeader` changes. Returns a function that removes the listener. */
  onLeaderChange(listener: () => void): () => void;
  /** The active alarms from this member's own state, available even if the other members are unreachable. */
  alarms(): readonly wire.AlarmMember[];
  /** Whether this member is a learner, which rejects most requests. */
  isLearner(): boolean;
  /** Whether authentication is enabled. */
  isAuthEnabled?(): boolean;
  /** The cluster version such as `3.7.0`; undefined until it is decided. */
  clusterVersion?(): string | undefined;
  /** The metrics that the member updates as events occur. The API server records its metrics in the same object. */
  readonly counted?: Metrics;
  /** Values that are read when metrics are collected. The compacted revision is -1 before the first compaction. */
  metrics?(): {
    readonly keys: number;
    readonly compactRevision: bigint;
    readonly authRevision: bigint;
    /** How often this member has seen a new leader. */
    readonly leaderChanges: number;
    readonly members: readonly bigint[];
    readonly alarms: readonly wire.AlarmMember[];
  };
  /** The number of watchers, of watchers that lag behind, of watch streams, and of events that wait to be sent. */
  watcherCounts?(): {
    readonly all: number;
    readonly behind: number;
    readonly streams: number;
    readonly waitingEvents: number;
  };
}

/** A snapshot of the database at one point in time, as it is streamed. */
export interface SnapshotImage {
  /** Size of the image in bytes, without the SHA-256 digest that follows it in the stream. */
  readonly sizeBytes: bigint;
  /** Storage version such as `3.7.0`. */
  readonly version: string;
  /** Chunks of any size, in order. */
  readonly chunks: AsyncIterable<Uint8Array>;
}
