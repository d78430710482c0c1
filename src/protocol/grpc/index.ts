/**
 * grpc/: a gRPC client over HTTP/2 (see http2/); the server is in server/. A Channel connects to one server. A call
 * ends with a Status, or with a GrpcError whose `cause` is a TransportFailure if the connection failed. This module
 * knows nothing about etcd and never retries: `GrpcError.unprocessed` tells the caller which requests are safe to send
 * again.
 */
export { formatAddress } from './address.ts';
export { identityOf, type PeerIdentity, presentedOn } from './peer-certificates.ts';
export { connectTls, contextOptions, createContext, type TlsContext, trustedBy } from './tls.ts';
export { certificatesPem, checkAuthorities, pemBlocks, standardChain, standardKey } from './x509/pem.ts';
export { withoutCommentedBlocks } from './x509/pem-comments.ts';
export { certificateDate, parseCertificate } from './x509/certificate.ts';
export { checkSignatureAlgorithm } from './x509/rules.ts';
export { verifyClient } from './x509/verify.ts';
export { Channel } from './channel.ts';
export { type Connection, connectionOfError, plaintextPeers } from './connection.ts';
export { GrpcError, OwnFailureCode, ReceiveLimitError, TransportFailure, type TransportPhase } from './errors.ts';
export { isReservedName } from './metadata.ts';
export { StatusCode, statusName } from './status.ts';
export type { Transport } from './transport.ts';
export type {
  Address,
  Call,
  CallOptions,
  ChannelOptions,
  Metadata,
  Method,
  Proxy,
  RetiredCall,
  Status,
  TlsMaterial,
  TlsOptions,
  TlsRenewal,
  Tunnel,
} from './types.ts';
