/**
 * v2/: the client of etcd's v2 API, which is JSON over HTTP/1.1. Only the v2 command line loads it. Its errors have the
 * texts of the client in etcd 3.3.
 */
export { rolesApi, setAuth, usersApi } from './auth.ts';
export { V2Client } from './client.ts';
export { NoV2Api, TimedOut, Unavailable, V2Error } from './errors.ts';
export { type KeyEvent, type KeyNode, requestKey, watchKey } from './keys.ts';
export { isHealthy, membersApi, type V2Member } from './members.ts';
export { canonicalPath, type Fields } from './request.ts';
