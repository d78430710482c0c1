import type { LogSink } from '../base/log-event.ts';

/**
 * Where members store their log and data. Data in `memory` survives `kill` and `restart` of a member, and is deleted
 * with the cluster.
 */
export type Storage = 'memory' | 'disk';

/** Each certificate and key is PEM data or a file path. If `ca`, `cert` and `key` are omitted, they are generated. */
export interface TlsOptions {
  /** The CA that signed the server and client certificates. */
  readonly ca?: string | Uint8Array | undefined;
  /** The members' certificate. */
  readonly cert?: string | Uint8Array | undefined;
  /** The private key of `cert`. */
  readonly key?: string | Uint8Array | undefined;
  /**
   * The client certificate that `connect()` and `client()` use. If it is set, the members require every client to
   * present a certificate signed by the CA. With `false`, the members require no client certificate. Default: a
   * generated certificate, or `false` if you supply your own certificates.
   */
  readonly client?: false | { readonly cert: string | Uint8Array; readonly key: string | Uint8Array } | undefined;
}

/** Options for both members and clusters. Durations are in milliseconds, sizes in bytes; defaults are etcd's. */
export interface CommonOptions {
  /** Where the members store their log and data. Default: `memory`. */
  readonly storage?: Storage | undefined;
  /**
   * The data directory with storage `disk`. It is kept after the cluster stops, and etcd can start from it. For a
   * cluster, it contains one directory per member. Default: a directory under TMPDIR that is deleted with the cluster.
   */
  readonly dataDir?: string | undefined;
  /**
   * Serve clients over TLS. `true` generates a CA, a server certificate and a client certificate for this cluster, and
   * requires clients to present a certificate. Pass an object to supply your own certificates or to turn that
   * requirement off. Default: false (plaintext).
   */
  readonly tls?: boolean | TlsOptions | undefined;
  /**
   * The initial keys: an object, the path of a file that `etcdctl import` reads, a snapshot (a path or bytes), or the
   * data directory of a stopped member. Values that are not strings or bytes are stored as JSON. Only the latest value
   * of each key is loaded, without its lease. The keys of locks and elections are left out. The cluster has no
   * authentication unless you set `auth`, so other accounts of the host can read the keys at its port.
   */
  readonly data?: string | Uint8Array | Readonly<Record<string, unknown>> | undefined;
  /** Makes a key of each leaf of `data`, such as `/db/host`, as `etcdctl import --flatten` does. Default: false. */
  readonly flatten?: boolean | undefined;
  /** Takes only the keys of `data` with this prefix, as `etcdctl import --from-prefix` does. */
  readonly fromPrefix?: string | undefined;
  /** Replaces `fromPrefix` in the keys of `data`, as `etcdctl import --to-prefix` does. Default: the names stay. */
  readonly toPrefix?: string | undefined;
  /** Enables authentication as `root`. `true` generates a password (`Cluster.credentials`). Default: false. */
  readonly auth?: boolean | { readonly rootPassword: string } | undefined;
  /**
   * Whether and where to listen on TCP. `true` uses 127.0.0.1 and free ports. To serve other processes, pass an object
   * with the host and the first member's port. The other members then use the following ports, and this process keeps
   * running until the cluster is stopped. With `false`, only `connect()` and `client()` can reach the cluster. Default:
   * true.
   */
  readonly listen?: boolean | { readonly host?: string | undefined; readonly port?: number | undefined } | undefined;
  /** With `virtual`, time only advances when `clock.advance` is called. Default: `system`. */
  readonly clock?: 'system' | 'virtual' | undefined;
  /** Makes network faults and election timeouts reproducible. Default: a random seed. */
  readonly seed?: number | undefined;
  /**
   * Makes the cluster look like this minor release of etcd to clients: it reports that version, and answers
   * Unimplemented to RPCs that the release lacks. Default: `3.7`.
   */
  readonly emulatedVersion?: '3.4' | '3.5' | '3.6' | '3.7' | undefined;
  /** Receives the members' log events. By default, the events are only kept for `recentLog` and for startup errors. */
  readonly log?: LogSink | undefined;
  /** Time limit for the start, in real time. Default: 10,000. */
  readonly startTimeoutMs?: number | undefined;

  /** The interval between the leader's heartbeats. Default: 100. */
  readonly heartbeatMs?: number | undefined;
  /** How long a follower waits without a heartbeat before it starts an election. Default: 1,000. */
  readonly electionTimeoutMs?: number | undefined;
  /** The number of log entries after which a member takes a snapshot. Default: 10,000. */
  readonly snapshotCount?: number | undefined;
  /** The number of log entries that are kept after a snapshot, so that slow followers can catch up. Default: 5,000. */
  readonly snapshotCatchUpEntries?: number | undefined;
  /** Database size above which writes are rejected. Default: 2 GiB. */
  readonly quotaBytes?: number | undefined;
  /** The members reject larger requests. Default: 1.5 MiB. */
  readonly maxRequestBytes?: number | undefined;
  /** The maximum number of operations in a transaction. Default: 128. */
  readonly maxTxnOps?: number | undefined;
  /** `simple` or `jwt,pub-key=…,priv-key=…,sign-method=…`. Default: `simple`. */
  readonly authToken?: string | undefined;
  /** bcrypt cost of password hashes. Default: 4, the minimum, because an embedded cluster protects no real data. */
  readonly bcryptCost?: number | undefined;
  /** Interval of progress notifications for idle watches that request them. Default: 600,000. */
  readonly watchProgressIntervalMs?: number | undefined;
  /**
   * The maximum number of responses queued for a slow watcher. Beyond that, the watcher is paused and later catches up
   * from the history. Default: 128.
   */
  readonly watchQueueResponses?: number | undefined;
}

/** The options of `startCluster` and `useCluster`. */
export interface ClusterOptions extends CommonOptions {
  /** The number of voting members, 1 to 9. Default: the length of `names`, or 1. */
  readonly size?: number | undefined;
  /** One name per member. Default: `m1`, `m2` and so on. */
  readonly names?: readonly string[] | undefined;
}

/** The options of `startMember`. */
export interface MemberOptions extends CommonOptions {
  /** The member's name. Default: `default`, as in etcd. */
  readonly name?: string | undefined;
}

/** An option is invalid, or the cluster did not start. The message says why, and `cause` may have the members' log. */
export class StartError extends Error {
  override readonly name = 'StartError';
}
