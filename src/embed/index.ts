/**
 * An etcd cluster inside the current process, for tests and experiments: `startCluster` and `startMember`. Each
 * member is complete: Raft, log, keys, leases, users, and gRPC on its own port. Tests can partition the network between
 * members, drop and delay messages, and control the clock. Both functions resolve when the cluster has a leader and
 * serves requests, and reject with a StartError otherwise. `stop()` or `await using` ends a cluster and frees all its
 * resources. All members run in one process, so this is no replacement for a real cluster.
 * This entry point also has the exports of `etcdctl/client`.
 * @module etcdctl
 */
export type {
  ClientOptions,
  ClientTls,
  ClusterConnectOptions,
  Cluster,
  ClusterClients,
  ClusterClock,
  ClusterMember,
  ClusterNetwork,
  EmbeddedMember,
  MemberName,
  RootCredentials,
  Route,
  StoredKeys,
} from './api.ts';
export type { Etcd3 } from 'etcd3';
export { startCluster } from './start-cluster.ts';
export { type NodeTestHooks, type TestHooks, useCluster } from './use-cluster.ts';
export { startMember } from './start-member.ts';
export {
  type ClusterOptions,
  type CommonOptions,
  type MemberOptions,
  StartError,
  type Storage,
  type TlsOptions,
} from './options.ts';
export * from '../library/index.ts';
