import type { Socket } from 'node:net';
import type { Deadline } from '../../base/index.ts';
import type { ClientSocket } from './transport.ts';

/** One RPC method: its path (`/package.Service/Method`), whether each side streams, and the codecs of both messages. */
export interface Method<Req, Res> {
  readonly path: string;
  readonly requestStream: boolean;
  readonly responseStream: boolean;
  encode(message: Req): Uint8Array;
  decode(bytes: Uint8Array): Res;
  readonly divert?: Divert;
}

/**
 * Is called when a response announces its length. If it returns a function, that function gets the bytes as they
 * arrive, and `decode` gets an empty message. A chunk is valid only during the call.
 * @param refusal set if the response is above the receive limit. The call fails with it unless a function is returned.
 */
export type Divert = (messageBytes: number, refusal?: Error) => ((chunk: Uint8Array) => void) | undefined;

/** Where a channel connects to. */
export type Address =
  | { readonly kind: 'tcp'; readonly host: string; readonly port: number }
  | { readonly kind: 'unix'; readonly path: string };

/**
 * TLS settings, with certificates and keys in PEM. An empty object means TLS with the system's trusted CA certificates.
 */
export interface TlsOptions {
  readonly ca?: string | Uint8Array;
  readonly cert?: string | Uint8Array;
  readonly key?: string | Uint8Array;
  /** Name to verify the server's certificate against and to send as SNI. Default: the host of the address. */
  readonly serverName?: string;
  /** The SNI to send if the server's name is an IP address. It has no effect on the verification. */
  readonly defaultSni?: string | undefined;
  /** Accept any server certificate. */
  readonly skipVerify?: boolean;
  /** Where to find the system's trusted CA certificates, if not in the default locations. */
  readonly systemAuthorities?: AuthorityPaths;
  /** Reloads the certificates and keys for later connections. */
  readonly renewal?: TlsRenewal;
}

/** The values of SSL_CERT_FILE (a bundle) and SSL_CERT_DIR (directories separated by colons). */
export interface AuthorityPaths {
  readonly file?: string | undefined;
  readonly directories?: string | undefined;
  /** Also trust what `node:tls` trusts by default. */
  readonly withRuntime?: boolean | undefined;
}

export type TlsMaterial = Pick<TlsOptions, 'ca' | 'cert' | 'key'>;

export interface TlsRenewal {
  /** True if the files may have changed since they were last read. */
  readonly isDue: boolean;
  /** Never rejects: if a file cannot be read, the previous certificates and keys stay in use. */
  read(): Promise<TlsMaterial>;
}

/** Opens connections without using this machine's network directly, for example through a port forward. */
export interface Tunnel {
  /** Returns a connected socket that is paused. */
  open(address: Address, signal: AbortSignal): Promise<Socket>;
}

/** An HTTP proxy that supports CONNECT. */
export interface Proxy {
  readonly host: string;
  readonly port: number;
  /** User name and password, as `name:password`. */
  readonly credentials?: string;
}

export interface ChannelOptions {
  /** If absent, the channel uses plaintext HTTP/2 from the first byte ("prior knowledge" in RFC 9113). */
  readonly tls?: TlsOptions;
  /** An HTTP proxy is not used for unix sockets. */
  readonly proxy?: Proxy | Tunnel | undefined;
  /** The `:authority` header. Default: derived from the address. */
  readonly authority?: string;
  /** Time without received data after which a PING is sent while calls are open. If absent, no PINGs are sent. */
  readonly keepAliveTimeMs?: number;
  /** How long to wait for data after a PING before the connection is closed. Default: 20 seconds. */
  readonly keepAliveTimeoutMs?: number;
  /** Largest message that may be sent, in bytes, without the five-byte gRPC frame header. Default: no limit. */
  readonly maxSendBytes?: number;
  /** Largest message accepted, in bytes. Default: 2147483647. */
  readonly maxReceiveBytes?: number;
  readonly userAgent?: string;
  /** Time limit for DNS lookup, TCP connect, TLS handshake and HTTP/2 SETTINGS together. Default: 20 seconds. */
  readonly connectTimeoutMs?: number;
  /**
   * Supplies a ready-made connection, so that the channel opens no socket. That connection carries plaintext HTTP/2
   * even if `tls` is set. If the function returns undefined, the channel opens a socket as usual.
   */
  readonly connect?: (address: Address) => ClientSocket | undefined;
  /** Called when a connection has been established or has ended. */
  readonly onConnectivity?: (() => void) | undefined;
}

/** Metadata by name. Names are in lower case; values of names that end in `-bin` are bytes. */
export type Metadata = Readonly<Record<string, string | Uint8Array>>;

export interface CallOptions {
  readonly metadata?: Metadata;
  readonly deadline?: Deadline | undefined;
  readonly signal?: AbortSignal | undefined;
  /** True if the caller can retry the call on another connection. Only the caller of `Channel.retire` reads this. */
  readonly isRepeatable?: boolean;
  /** Sends a second request beside this call. Only the caller of `Channel.retire` uses this. */
  readonly hedge?: (first: RetiredCall) => void;
  /** Called when the first response message begins to arrive, before any of its bytes are passed on. */
  readonly onAnswer?: (() => void) | undefined;
}

/** A call that is still open on a connection which takes no new calls. */
export interface RetiredCall {
  readonly options: CallOptions;
  /** A call is `answered` as soon as its first response message begins to arrive. */
  progress(): 'unsent' | 'sent' | 'answered';
  /** Ends the call with Unavailable, as if the connection was lost. */
  end(): void;
}

/** The final status of a call, from the server or, if the call failed locally, from the channel. */
export interface Status {
  readonly code: number;
  readonly details: string;
  readonly trailers: Metadata;
}

/**
 * An open unary or streaming call. Iterating it yields the responses and throws GrpcError if the status is not OK. If
 * nobody reads, flow control stops the server once about 1 MiB is buffered.
 */
export interface Call<Req, Res> extends AsyncIterable<Res> {
  /**
   * Resolves when flow control allows the next message; rejects with GrpcError once the call has failed. Messages
   * written after the server has ended the call with OK are dropped without an error.
   */
  write(message: Req): Promise<void>;
  /** Half-closes the call: no more requests follow. */
  end(): void;
  /**
   * Ends the call immediately with Canceled; does nothing if it has already ended. Leaving the iteration early also
   * cancels the call.
   */
  cancel(): void;
  /**
   * The initial metadata of the response; empty if the call ended with OK without sending any. Rejects with GrpcError
   * if the call fails before the headers arrive.
   */
  readonly headers: Promise<Metadata>;
  /** The final status; never rejects. */
  readonly status: Promise<Status>;
}
