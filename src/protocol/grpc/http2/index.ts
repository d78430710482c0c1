/**
 * grpc/http2/: HTTP/2 (RFC 9113) with HPACK (RFC 7541), as far as gRPC needs it: no server push, no priorities. It
 * works on any transport that carries bytes. This module replaces node:http2 on both sides. For clients, loading
 * node:http2 would slow down every short command. For servers, node:http2 rejects some requests of
 * Go's clients and takes half of the server's time for small calls. The server's side has its own public API
 * (server.ts), so that clients do not load it.
 */
export { ClientSession } from './client-session.ts';
export { Http2ErrorCode } from './errors.ts';
export type { ResponseListener } from './response-reader.ts';
export type { ReceivedHeaders } from './hpack-decoder.ts';
export type { SentHeaders } from './hpack-encoder.ts';
export type { Stream } from './stream.ts';
