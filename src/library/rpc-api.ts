import type * as pb from '../protocol/wire/index.ts';
import type { CallOptions } from './options.ts';

/** A message whose omitted or undefined fields have their zero value. */
type Fields<T> = T extends Uint8Array | bigint | number | string | boolean | undefined
  ? T
  : T extends readonly (infer Item)[]
    ? readonly Fields<Item>[]
    : { readonly [Field in keyof T]?: Fields<T[Field]> | undefined };

/** An RPC with one request and one response. */
type Unary<Request, Response> = (request?: Fields<Request>, options?: CallOptions) => Promise<Response>;

/** Fields have the names of etcd's .proto files. Bytes are Uint8Array, 64-bit integers bigint, enums numbers. */
export interface Rpc {
  readonly kv: {
    readonly range: Unary<pb.RangeRequest, pb.RangeResponse>;
    readonly put: Unary<pb.PutRequest, pb.PutResponse>;
    readonly deleteRange: Unary<pb.DeleteRangeRequest, pb.DeleteRangeResponse>;
    readonly txn: Unary<pb.TxnRequest, pb.TxnResponse>;
    readonly compact: Unary<pb.CompactionRequest, pb.CompactionResponse>;
  };
  readonly lease: {
    readonly leaseGrant: Unary<pb.LeaseGrantRequest, pb.LeaseGrantResponse>;
    readonly leaseRevoke: Unary<pb.LeaseRevokeRequest, pb.LeaseRevokeResponse>;
    readonly leaseTimeToLive: Unary<pb.LeaseTimeToLiveRequest, pb.LeaseTimeToLiveResponse>;
    readonly leaseLeases: Unary<pb.LeaseLeasesRequest, pb.LeaseLeasesResponse>;
    /** Renews a lease once. */
    readonly leaseKeepAlive: Unary<pb.LeaseKeepAliveRequest, pb.LeaseKeepAliveResponse>;
  };
  readonly auth: {
    readonly authEnable: Unary<pb.AuthEnableRequest, pb.AuthEnableResponse>;
    readonly authDisable: Unary<pb.AuthDisableRequest, pb.AuthDisableResponse>;
    readonly authStatus: Unary<pb.AuthStatusRequest, pb.AuthStatusResponse>;
    readonly authenticate: Unary<pb.AuthenticateRequest, pb.AuthenticateResponse>;
    readonly userAdd: Unary<pb.AuthUserAddRequest, pb.AuthUserAddResponse>;
    readonly userGet: Unary<pb.AuthUserGetRequest, pb.AuthUserGetResponse>;
    readonly userList: Unary<pb.AuthUserListRequest, pb.AuthUserListResponse>;
    readonly userDelete: Unary<pb.AuthUserDeleteRequest, pb.AuthUserDeleteResponse>;
    readonly userChangePassword: Unary<pb.AuthUserChangePasswordRequest, pb.AuthUserChangePasswordResponse>;
    readonly userGrantRole: Unary<pb.AuthUserGrantRoleRequest, pb.AuthUserGrantRoleResponse>;
    readonly userRevokeRole: Unary<pb.AuthUserRevokeRoleRequest, pb.AuthUserRevokeRoleResponse>;
    readonly roleAdd: Unary<pb.AuthRoleAddRequest, pb.AuthRoleAddResponse>;
    readonly roleGet: Unary<pb.AuthRoleGetRequest, pb.AuthRoleGetResponse>;
    readonly roleList: Unary<pb.AuthRoleListRequest, pb.AuthRoleListResponse>;
    readonly roleDelete: Unary<pb.AuthRoleDeleteRequest, pb.AuthRoleDeleteResponse>;
    readonly roleGrantPermission: Unary<pb.AuthRoleGrantPermissionRequest, pb.AuthRoleGrantPermissionResponse>;
    readonly roleRevokePermission: Unary<pb.AuthRoleRevokePermissionRequest, pb.AuthRoleRevokePermissionResponse>;
  };
  readonly cluster: {
    readonly memberAdd: Unary<pb.MemberAddRequest, pb.MemberAddResponse>;
    readonly memberRemove: Unary<pb.MemberRemoveRequest, pb.MemberRemoveResponse>;
    readonly memberUpdate: Unary<pb.MemberUpdateRequest, pb.MemberUpdateResponse>;
    readonly memberList: Unary<pb.MemberListRequest, pb.MemberListResponse>;
    readonly memberPromote: Unary<pb.MemberPromoteRequest, pb.MemberPromoteResponse>;
  };
  readonly maintenance: {
    readonly alarm: Unary<pb.AlarmRequest, pb.AlarmResponse>;
    readonly status: Unary<pb.StatusRequest, pb.StatusResponse>;
    readonly defragment: Unary<pb.DefragmentRequest, pb.DefragmentResponse>;
    readonly hash: Unary<pb.HashRequest, pb.HashResponse>;
    readonly hashKV: Unary<pb.HashKVRequest, pb.HashKVResponse>;
    readonly moveLeader: Unary<pb.MoveLeaderRequest, pb.MoveLeaderResponse>;
    readonly downgrade: Unary<pb.DowngradeRequest, pb.DowngradeResponse>;
  };
}
