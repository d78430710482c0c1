/**
 * client/: the etcd client. `openClient` creates a Client from a ClientConfig. Each call chooses an endpoint, moves to
 * the next endpoint when one fails, and sends the user's auth token. Failed calls reject with ClientError: its message
 * is the one that Go's etcdctl prints, its explanations name the cause and the fix. concurrency/ (locks and elections)
 * and discovery.ts (DNS discovery) are loaded only by the commands that need them.
 */
export type {
  AuthApi,
  CallBounds,
  Client,
  WatchApi,
  WatchOptions,
  WatchSpec,
  WatchUpdate,
} from './api.ts';
export type { ClientConfig, ClientTunnel, Credentials, Reach, Redirects, TlsFiles } from './config.ts';
export {
  ClientError,
  type Explanation,
  explanationLines,
  HttpRequestError,
  type Obstacle,
} from './errors.ts';
export { type ClientDeps, openClient } from './open.ts';
export { pause, within } from './pause.ts';
export { failedWith, isLeaseGone, hasReason, TOO_MANY_BYTES } from './reasons.ts';
export { isRepeatable, isTemporary } from './retry.ts';
export { RpcStream } from './rpc-stream.ts';
export { isListOfProxy } from './grpc-proxy.ts';
