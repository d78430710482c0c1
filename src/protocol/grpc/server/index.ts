/**
 * grpc/server/: a gRPC server over HTTP/2 (see http2/). A GrpcServer is given connections: sockets after the TLS
 * handshake or on which HTTP/2 was recognised, or one end of an in-memory pipe. It answers their calls with the
 * handlers registered for the paths. It does not listen on a socket itself and knows nothing about etcd. It has its own
 * public API, separate from that of grpc/, so that clients do not load it.
 */
export { openPipe } from './pipe.ts';
export { GrpcServer } from './server.ts';
export type {
  CallContext,
  DuplexHandler,
  GrpcServerOptions,
  Observer,
  Outcome,
  Peer,
  PlainRequest,
  Requests,
  Responses,
  ServedMethod,
  ServerStreamHandler,
  UnaryHandler,
} from './types.ts';
