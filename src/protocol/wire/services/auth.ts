import * as rpc from '../gen/rpc/auth.ts';
import { unary } from '../method.ts';

/** The Auth service: users, roles, permissions, tokens. */
export const auth = {
  authEnable: unary('/etcdserverpb.Auth/AuthEnable', rpc.AuthEnableRequest, rpc.AuthEnableResponse),
  authDisable: unary('/etcdserverpb.Auth/AuthDisable', rpc.AuthDisableRequest, rpc.AuthDisableResponse),
  authStatus: unary('/etcdserverpb.Auth/AuthStatus', rpc.AuthStatusRequest, rpc.AuthStatusResponse),
  authenticate: unary('/etcdserverpb.Auth/Authenticate', rpc.AuthenticateRequest, rpc.AuthenticateResponse),
  userAdd: unary('/etcdserverpb.Auth/UserAdd', rpc.AuthUserAddRequest, rpc.AuthUserAddResponse),
  userGet: unary('/etcdserverpb.Auth/UserGet', rpc.AuthUserGetRequest, rpc.AuthUserGetResponse),
  userList: unary('/etcdserverpb.Auth/UserList', rpc.AuthUserListRequest, rpc.AuthUserListResponse),
  userDelete: unary('/etcdserverpb.Auth/UserDelete', rpc.AuthUserDeleteRequest, rpc.AuthUserDeleteResponse),
  userChangePassword: unary(
    '/etcdserverpb.Auth/UserChangePassword',
    rpc.AuthUserChangePasswordRequest,
    rpc.AuthUserChangePasswordResponse,
  ),
  userGrantRole: unary('/etcdserverpb.Auth/UserGrantRole', rpc.AuthUserGrantRoleRequest, rpc.AuthUserGrantRoleResponse),
  userRevokeRole: unary(
    '/etcdserverpb.Auth/UserRevokeRole',
    rpc.AuthUserRevokeRoleRequest,
    rpc.AuthUserRevokeRoleResponse,
  ),
  roleAdd: unary('/etcdserverpb.Auth/RoleAdd', rpc.AuthRoleAddRequest, rpc.AuthRoleAddResponse),
  roleGet: unary('/etcdserverpb.Auth/RoleGet', rpc.AuthRoleGetRequest, rpc.AuthRoleGetResponse),
  roleList: unary('/etcdserverpb.Auth/RoleList', rpc.AuthRoleListRequest, rpc.AuthRoleListResponse),
  roleDelete: unary('/etcdserverpb.Auth/RoleDelete', rpc.AuthRoleDeleteRequest, rpc.AuthRoleDeleteResponse),
  roleGrantPermission: unary(
    '/etcdserverpb.Auth/RoleGrantPermission',
    rpc.AuthRoleGrantPermissionRequest,
    rpc.AuthRoleGrantPermissionResponse,
  ),
  roleRevokePermission: unary(
    '/etcdserverpb.Auth/RoleRevokePermission',
    rpc.AuthRoleRevokePermissionRequest,
    rpc.AuthRoleRevokePermissionResponse,
  ),
} as const;
