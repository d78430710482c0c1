import { messageOf } from '../../base/index.ts';
import { StatusCode, statusName } from './status.ts';
import type { Metadata } from './types.ts';

/** The phase in which a connection failed. `stream` means that only a single call failed, not the whole connection. */
export type TransportPhase = 'resolve' | 'connect' | 'tls' | 'http2' | 'stream';

/**
 * Why the connection failed. `code` is a system error code (`ENOTFOUND`, `ECONNREFUSED`), an OpenSSL or Node error code
 * (`CERT_HAS_EXPIRED`, `ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED`), an HTTP/2 error name in phase `stream`
 * (`REFUSED_STREAM`), or an {@link OwnFailureCode}. `cause` is the original error, if any.
 */
export class TransportFailure extends Error {
  override readonly name = 'TransportFailure';
  readonly phase: TransportPhase;
  readonly code: string;
  /** The remote address, as `host:port` or `unix:path`. */
  readonly peer: string;

  constructor(phase: TransportPhase, code: string, peer: string, message: string, cause?: unknown) {
    super(message, cause === undefined ? undefined : { cause });
    this.phase = phase;
    this.code = code;
    this.peer = peer;
  }
}

/** Codes for failures that have no system or OpenSSL code. */
export const OwnFailureCode = {
  /**
   * On a plaintext connection, the peer replied with something other than HTTP/2 (such as HTTP/1 or a TLS alert), or
   * closed the connection before sending SETTINGS.
   */
  NotHttp2: 'NOT_HTTP2',
  /** The TLS server does not offer HTTP/2. */
  AlpnRefused: 'ALPN_REFUSED',
  /** The server's certificate has the host name only in the common name, which Go's clients do not accept. */
  OnlyCommonName: 'CERT_ONLY_COMMON_NAME',
  /** The server's certificate, or an intermediate one, is signed with SHA-1 or MD5, which can be forged. */
  WeakSignature: 'CERT_WEAK_SIGNATURE',
  /** A certificate in the server's chain is invalid for another reason. The message gives the reason. */
  InvalidCertificate: 'CERT_INVALID',
  /** The peer closed the connection after the TLS handshake, before SETTINGS and without a TLS alert. */
  ClosedBeforeSettings: 'CLOSED_BEFORE_SETTINGS',
  /** An established connection ended without an error. */
  Closed: 'CLOSED',
  /** The peer sent GOAWAY. */
  GoAway: 'GOAWAY',
  /** The peer sent GOAWAY because keepalive PINGs came more often than it allows. */
  TooManyPings: 'TOO_MANY_PINGS',
  KeepAliveTimeout: 'KEEPALIVE_TIMEOUT',
  /** The proxy cannot be reached or rejected the CONNECT request. */
  ProxyFailed: 'PROXY_FAILED',
  /** The connection was not established before the call's deadline. */
  NoAnswer: 'NO_ANSWER',
  /** The stream ended without a valid `grpc-status`. */
  NoStatus: 'NO_STATUS',
  /** The response came from a web server or a proxy, not from a gRPC server. */
  ForeignResponse: 'FOREIGN_RESPONSE',
} as const;

interface GrpcErrorDetails {
  readonly metadata?: Metadata;
  readonly cause?: unknown;
  readonly unprocessed?: boolean;
}

/** A call that failed. `message` has the same text as the error of Go's client. */
export class GrpcError extends Error {
  override readonly name = 'GrpcError';
  /** One of {@link StatusCode}, or whatever number the server sent. */
  readonly code: number;
  /** The status message without the `rpc error:` prefix. */
  readonly details: string;
  /** The trailers; empty when none arrived. */
  readonly metadata: Metadata;
  /**
   * True only if the server application certainly did not receive the request, so that even a write may be sent again.
   */
  readonly unprocessed: boolean;

  constructor(code: number, details: string, { metadata = {}, cause, unprocessed = false }: GrpcErrorDetails = {}) {
    super(`rpc error: code = ${statusName(code)} desc = ${details}`, cause === undefined ? undefined : { cause });
    this.code = code;
    this.details = details;
    this.metadata = metadata;
    this.unprocessed = unprocessed;
  }

  /** Returns a GrpcError unchanged and converts any other error to Internal. */
  static from(error: unknown): GrpcError {
    if (error instanceof GrpcError) return error;
    return new GrpcError(StatusCode.Internal, messageOf(error), { cause: error });
  }
}

/**
 * This side refused a message that exceeds its own receive limit. A peer that refuses our message sends a status with the
 * same text, so only the class tells whose limit it was.
 */
export class ReceiveLimitError extends GrpcError {
  constructor(bytes: number, maxBytes: number) {
    super(StatusCode.ResourceExhausted, `grpc: received message larger than max (${bytes} vs. ${maxBytes})`);
  }
}
