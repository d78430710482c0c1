/**
 * wire/: etcd's messages and the methods that carry them. The .proto files in
 * proto/ are ours; gen/ is made from them by `npm run generate`. 64-bit fields
 * are bigint, enums are numbers, bytes are Uint8Array, names are those of the .proto files.
 *
 * This file exports types and enum values, such as `Event_EventType.DELETE`.
 * The codecs are reached through `wire/services/<service>.ts`, one file per
 * service, so that a command loads no codec it does not use.
 */
export {
  AlarmRequest_AlarmAction,
  AlarmType,
  Compare_CompareResult,
  Compare_CompareTarget,
  DowngradeRequest_DowngradeAction,
  Event_EventType,
  HealthCheckResponse_ServingStatus,
  Permission_Type,
  RangeRequest_SortOrder,
  RangeRequest_SortTarget,
  WatchCreateRequest_FilterType,
} from './gen/enums.ts';
export type {
  AuthDisableRequest,
  AuthDisableResponse,
  AuthEnableRequest,
  AuthEnableResponse,
  AuthRoleAddRequest,
  AuthRoleAddResponse,
  AuthRoleDeleteRequest,
  AuthRoleDeleteResponse,
  AuthRoleGetRequest,
  AuthRoleGetResponse,
  AuthRoleGrantPermissionRequest,
  AuthRoleGrantPermissionResponse,
  AuthRoleListRequest,
  AuthRoleListResponse,
  AuthRoleRevokePermissionRequest,
  AuthRoleRevokePermissionResponse,
  AuthStatusRequest,
  AuthStatusResponse,
  AuthUserAddRequest,
  AuthUserAddResponse,
  AuthUserChangePasswordRequest,
  AuthUserChangePasswordResponse,
  AuthUserDeleteRequest,
  AuthUserDeleteResponse,
  AuthUserGetRequest,
  AuthUserGetResponse,
  AuthUserGrantRoleRequest,
  AuthUserGrantRoleResponse,
  AuthUserListRequest,
  AuthUserListResponse,
  AuthUserRevokeRoleRequest,
  AuthUserRevokeRoleResponse,
  AuthenticateRequest,
  AuthenticateResponse,
} from './gen/rpc/auth.ts';
export type { Permission, Role, User } from './gen/rpc/authpb.ts';
export type {
  Member,
  MemberAddRequest,
  MemberAddResponse,
  MemberListRequest,
  MemberListResponse,
  MemberPromoteRequest,
  MemberPromoteResponse,
  MemberRemoveRequest,
  MemberRemoveResponse,
  MemberUpdateRequest,
  MemberUpdateResponse,
} from './gen/rpc/cluster.ts';
export type { CampaignRequest, CampaignResponse, LeaderKey, LeaderResponse } from './gen/rpc/election.ts';
export type { ResponseHeader } from './gen/rpc/header.ts';
export type {
  CompactionRequest,
  CompactionResponse,
  Compare,
  DeleteRangeRequest,
  DeleteRangeResponse,
  PutRequest,
  PutResponse,
  RangeRequest,
  RangeResponse,
  RangeStreamResponse,
  RequestOp,
  ResponseOp,
  TxnRequest,
  TxnResponse,
} from './gen/rpc/kv.ts';
export type {
  LeaseCheckpointResponse,
  LeaseGrantRequest,
  LeaseGrantResponse,
  LeaseKeepAliveRequest,
  LeaseKeepAliveResponse,
  LeaseLeasesRequest,
  LeaseLeasesResponse,
  LeaseRevokeRequest,
  LeaseRevokeResponse,
  LeaseTimeToLiveRequest,
  LeaseTimeToLiveResponse,
} from './gen/rpc/lease.ts';
export type {
  AlarmMember,
  AlarmRequest,
  AlarmResponse,
  DefragmentRequest,
  DefragmentResponse,
  DowngradeRequest,
  DowngradeResponse,
  HashKVRequest,
  HashKVResponse,
  HashRequest,
  HashResponse,
  MoveLeaderRequest,
  MoveLeaderResponse,
  SnapshotResponse,
  StatusRequest,
  StatusResponse,
} from './gen/rpc/maintenance.ts';
export type { Event, KeyValue } from './gen/rpc/mvcc.ts';
export type { WatchCreateRequest, WatchRequest, WatchResponse } from './gen/rpc/watch.ts';
export type { Init, WireMethod } from './method.ts';
