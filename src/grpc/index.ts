/**
 * grpc/: a gRPC client over HTTP/2 (see http2/); the server is in server/. A Channel connects to one server. A call
 * ends with a Status, or with a GrpcError whose `cause` is a TransportFailure if the connection failed. This module
 * knows nothing about etcd and never retries: `GrpcError.unprocessed` tells the caller which requests are safe to send
 * again.
 */
export { formatAddress } from './address.ts';
export { connectTls } from './tls.ts';
export { Channel } from './channel.ts';
export { GrpcError, OwnFailureCode, TransportFailure, type TransportPhase } from './errors.ts';
export { isReservedName } from './metadata.ts';
export { StatusCode, statusName } from './status.ts';
export type { Transport } from './transport.ts';
export type {
  Address,
  AuthorityPaths,
  Call,
  CallOptions,
  ChannelOptions,
  Metadata,
  Method,
  Proxy,
  Status,
  TlsMaterial,
  TlsOptions,
  TlsRenewal,
  Tunnel,
} from './types.ts';
