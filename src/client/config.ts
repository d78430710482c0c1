import type { DeadlineSource } from '../base/index.ts';
import type { Address, TlsOptions, Tunnel } from '../protocol/grpc/index.ts';
import type { Explanation } from './errors.ts';

/**
 * The configuration of a client, whether it comes from flags, variables or library options. Durations are in
 * milliseconds, sizes in bytes.
 */
export interface ClientConfig {
  /** As the user wrote them: with or without scheme, `:2379`, `[::1]:2379`, `unix://path`. */
  readonly endpoints: readonly string[];
  /** The endpoint that is tried first, if it is among `endpoints`. By default, the first endpoint is chosen at random. */
  readonly preferredEndpoint?: string;
  readonly dialTimeoutMs: number;
  /** The flag that has set `dialTimeoutMs`, if it is not `--dial-timeout`. */
  readonly dialTimeoutSource?: DeadlineSource;
  /** Whether opening the client fails unless it has a connection within `dialTimeoutMs`, as up to etcd 3.3.13. */
  readonly connectsAtOnce?: boolean;
  /** Whether a call fails as soon as every endpoint has refused the connection. By default, it waits for a server. */
  readonly givesUpIfRefused?: boolean;
  readonly keepAliveTimeMs: number;
  readonly keepAliveTimeoutMs: number;
  /** 0: the client's default of 2 MiB. */
  readonly maxRequestBytes: number;
  /** 0: the client's default of 2147483647. */
  readonly maxReceiveBytes: number;
  /** The TLS files. If they are absent, only the schemes of the endpoints decide whether to use TLS. */
  readonly tls?: TlsFiles;
  readonly user?: Credentials;
  /** A ready-made auth token to send with each call. If it is set, the client does not sign in as `user`. */
  readonly jwt?: string;
  /** The environment variables HTTPS_PROXY and NO_PROXY (or in lower case), SSL_CERT_FILE and SSL_CERT_DIR, if set. */
  readonly variables?: Readonly<Record<string, string>>;
  /** If there is no CA file, trust Node's CAs in addition to the system's CAs, as Node.js programs expect. */
  readonly trustsRuntime?: boolean;
  /** Where members serve their metrics, if not at their client URLs. */
  readonly metricsUrls?: readonly string[];
  /** Settings read from the configuration of the etcd member on this machine. */
  readonly localMember?: {
    readonly metricsUrls: readonly string[];
    readonly peerCaFile: string | undefined;
    /** Its `auto-compaction-retention`, whether that is a flag, a variable or a key of the configuration file. */
    readonly compactionRetention?: string | undefined;
  };
  /** If set, all connections go through this tunnel instead of the network or a proxy. */
  readonly tunnel?: ClientTunnel | undefined;
  /** Addresses that mean something else on this machine than to the members, such as the names of containers. */
  readonly redirects?: Redirects | undefined;
}

/**
 * Maps `HOST:PORT`, in lower case and without brackets, to the address that is dialled instead. Undefined refuses the
 * connection, because whatever answers there is not the member.
 */
export type Redirects = ReadonlyMap<string, { readonly host: string; readonly port: string } | undefined>;

export interface ClientTunnel extends Tunnel {
  /**
   * Makes the tunnel ready to connect to one of the addresses, and returns the index of that address. Never rejects.
   */
  prepare(addresses: readonly Address[]): Promise<number>;
  /** Says why a connection was not opened, or was closed. */
  explain(address: Address): Explanation;
  /**
   * Returns the URLs at which the member at `address` serves its metrics, taken from the member's flags. The URLs can
   * be reached through this tunnel.
   */
  metricsUrls?(address: Address): readonly string[];
}

/** The settings that every connection to a member needs, whatever its protocol. */
export type Reach = {
  readonly [Name in 'tls' | 'variables' | 'trustsRuntime' | 'tunnel' | 'redirects']?: ClientConfig[Name] | undefined;
} & Partial<Pick<TlsOptions, 'defaultSni'>>;

/** Names of the TLS files, which are read when the client is opened. */
export interface TlsFiles {
  readonly certFile: string;
  readonly keyFile: string;
  readonly caFile: string;
  readonly serverName: string;
  readonly skipVerify: boolean;
  /** The contents that are in memory instead of files, by their names, such as a key from a Kubernetes Secret. */
  readonly contents?: ReadonlyMap<string, Buffer> | undefined;
  /** Certificates that have already been read and checked. If set, the file names are used only in messages. */
  readonly loaded?: TlsOptions;
}

export interface Credentials {
  readonly name: string;
  readonly password: string;
}
