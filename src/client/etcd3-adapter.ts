/**
 * This module's only import from inside the etcd3 package. Its entry point exports the same classes, but also loads
 * grpc-js and parses .proto files. test/unit/client/etcd3-contract.test.ts checks what we rely on.
 */
export {
  AuthClient,
  ClusterClient,
  type ICallable,
  KVClient,
  LeaseClient,
  MaintenanceClient,
  type Services,
  WatchClient,
} from 'etcd3/lib/rpc.js';
