import type { Etcd3, IOptions } from 'etcd3';
import type { LogEvent } from '../base/log-event.ts';
import type { Codec, ConnectOptions, Etcd, Login } from '../library/index.ts';

/** The clock of a cluster. */
export interface ClusterClock {
  /** Whether the cluster was started with `clock: 'virtual'`. */
  readonly isVirtual: boolean;
  /** Milliseconds since an arbitrary start. */
  nowMs(): number;
  /**
   * Advances a virtual clock and runs everything that becomes due: heartbeats, elections, lease expiry. Resolves when
   * the members are idle again. Rejects if the cluster uses the system clock.
   */
  advance(durationMs: number): Promise<void>;
}

/** A member or its name. */
export type MemberName = string | ClusterMember;

/** Simulates network faults between members. Clients are not affected. */
export interface ClusterNetwork {
  /**
   * Splits the members into groups that cannot reach each other, for example `partition([leader], others)`. A member
   * that is in no group cannot reach any other member. A client that uses a member without a quorum gets timeouts.
   */
  partition(...groups: readonly (readonly MemberName[])[]): void;
  /** Removes all partitions, message losses and delays. Delayed messages arrive now. */
  heal(): void;
  /**
   * Drops this fraction of the messages: 1 drops all of them, and 0 turns the fault off. Without a route, the fault
   * applies to all members.
   */
  drop(rate: number, route?: Route): void;
  /**
   * Delays each message by a random time in the range. Messages between two members stay in order. 0 turns the delay
   * off.
   */
  delay(range: number | { readonly minMs: number; readonly maxMs: number }, route?: Route): void;
}

/** Simulates faults between clients and members. Only `disconnect` interrupts open streams, such as watches. */
export interface ClusterClients {
  /**
   * Makes the next requests fail with etcd's `request timed out` (Unavailable). Those requests have no effect. Clients
   * retry reads automatically, and each retry uses up one of the failures.
   * @param count the number of requests that fail; default 1; 0 turns the fault off
   */
  failNext(count?: number): void;
  /** Delays each request. 0 turns the delay off. */
  delay(durationMs: number): void;
  /** Breaks all client connections. The clients can reconnect. */
  disconnect(): void;
  /** Turns off the faults set by `failNext` and `delay`. Delayed requests continue now. */
  heal(): void;
}

/** The direction of a fault. An omitted side means any member. */
export interface Route {
  /** The member that sends the messages. */
  readonly from?: MemberName | undefined;
  /** The member that receives the messages. */
  readonly to?: MemberName | undefined;
}

/** The PEM certificates and key that a client needs to connect to a cluster with TLS. */
export interface ClientTls {
  /** The CA that signed the members' certificate. */
  readonly ca: string;
  /**
   * The client certificate. If the cluster has no client certificate, this is the server certificate, so that the field
   * is always set.
   */
  readonly cert: string;
  /** The private key of `cert`. */
  readonly key: string;
  /** A host name from the server certificate. Set only if that certificate is not valid for the loopback address. */
  readonly serverName?: string;
}

/** A member of a test cluster, which a test can stop, kill, pause and restart. */
export interface ClusterMember extends AsyncDisposable {
  /** The name in the member list. */
  readonly name: string;
  /** The 64-bit member id, which etcd prints in hexadecimal. */
  readonly id: bigint;
  /** The URL for clients; undefined with `listen: false`. */
  readonly clientUrl: string | undefined;
  /** False after `stop` or `kill`, until `restart`. */
  readonly isRunning: boolean;
  /** True after `pause`, until `resume`. */
  readonly isPaused: boolean;
  /** Whether the member considers itself the leader. */
  readonly isLeader: boolean;
  /** Whether the member is a learner, which has no vote. */
  readonly isLearner: boolean;
  /** Stops the member gracefully: a leader transfers its leadership, and all data is written. */
  stop(): Promise<void>;
  /** Stops the member like `kill -9`: connections break, leadership is not transferred, and unwritten data is lost. */
  kill(): Promise<void>;
  /** Starts the member again with its data and URL. Stops it first if it is running. */
  restart(): Promise<void>;
  /** Suspends the member like SIGSTOP: connections stay open, but requests are not answered. */
  pause(): void;
  /** Lets a paused member continue. */
  resume(): void;
}

/** Operations on all keys of a cluster, for use in tests. */
export interface StoredKeys {
  /** Deletes all keys. */
  clear(): Promise<void>;
  /** Returns all keys, or the keys that begin with `prefix`, with their values. Invalid UTF-8 becomes U+FFFD. */
  dump(prefix?: string): Promise<Record<string, string>>;
  /** Returns a snapshot: the content of a file that `etcdutl snapshot restore` and the option `data` read. */
  snapshot(): Promise<Uint8Array>;
}

/** A cluster with a single member. */
export interface EmbeddedMember extends ClusterMember, StoredKeys {
  /** The member's client URL; empty with `listen: false`. */
  readonly endpoints: readonly string[];
  /** With `tls`: the certificates for clients. */
  readonly tls: ClientTls | undefined;
  /** With `auth`: the root user. */
  readonly credentials: RootCredentials | undefined;
  /** The system clock or a virtual clock, as the option `clock` has chosen. */
  readonly clock: ClusterClock;
  /** Opens a client of `etcdctl/client`, as root if authentication is enabled. It is closed with the member. */
  readonly connect: ClusterConnect;
  /** Like `connect`, but returns a client from the npm package etcd3. */
  client(options?: ClientOptions): Etcd3;
  /** Returns the latest log events. */
  recentLog(): readonly LogEvent[];
}

/** The options of `connect` from `etcdctl/client`, without `endpoints`, `tls` and `env`, which the cluster supplies. */
export type ClusterConnectOptions<Value = string, User extends Login = NonNullable<ConnectOptions['user']>> = Omit<
  ConnectOptions<Value, User>,
  'endpoints' | 'tls' | 'env'
> & {
  /** Connect only to this member. */
  readonly member?: MemberName | undefined;
};

/** Opens a client of a test cluster. Its signatures follow the signatures of `connect`. */
export interface ClusterConnect {
  (options?: ClusterConnectOptions<string, Login> & { readonly values?: undefined }): Promise<Etcd>;
  <Value>(options: ClusterConnectOptions<Value, Login> & { readonly values: Codec<Value> }): Promise<Etcd<Value>>;
  /** @hidden */
  <Value = string>(options?: ClusterConnectOptions<Value, Login>): Promise<Etcd<Value> | Etcd>;
  /** @hidden */
  <Value>(options: ClusterConnectOptions<Value, Login> & { readonly values: Codec<Value> }): Promise<Etcd<Value>>;
}

/** The root user of a cluster with `auth`. Both etcd3 and `connect` accept this object. */
export interface RootCredentials {
  /** The user's name, as etcd3 calls it. */
  readonly username: string;
  /** The same name, as `ConnectOptions` calls it. It is not enumerable. */
  readonly name: string;
  /** The password that the option `auth` has given or generated. */
  readonly password: string;
}

/** etcd3's options, except the addresses and the TLS credentials. */
export type ClientOptions = {
  [Name in Exclude<keyof IOptions, 'hosts' | 'credentials'>]?: IOptions[Name] | undefined;
} & {
  /** Connect only to this member. */
  readonly member?: MemberName | undefined;
};

/** A running test cluster. */
export interface Cluster extends StoredKeys, AsyncDisposable {
  /** The current members, in the order in which they were created. */
  readonly members: readonly ClusterMember[];
  /** Client URLs of the members; empty with `listen: false`. */
  readonly endpoints: readonly string[];
  /** With `tls`: the certificates for clients. */
  readonly tls: ClientTls | undefined;
  /** With `auth`: the root user. */
  readonly credentials: RootCredentials | undefined;
  /** The system clock or a virtual clock, as the option `clock` has chosen. */
  readonly clock: ClusterClock;
  /** Simulates faults between the members. */
  readonly network: ClusterNetwork;
  /** Simulates faults between the clients and the members. */
  readonly clients: ClusterClients;
  /** Opens a client of `etcdctl/client`, as root if authentication is enabled. It is closed with the cluster. */
  readonly connect: ClusterConnect;
  /** Like `connect`, but returns a client from the npm package etcd3. */
  client(options?: ClientOptions): Etcd3;
  /**
   * Returns the member with this name.
   * @throws RangeError if no member has this name
   */
  member(name: string): ClusterMember;
  /** The current leader, if there is one. */
  readonly leader: ClusterMember | undefined;
  /**
   * Resolves with the leader as soon as there is one.
   * @throws StartError with the reason after `timeoutMs` (default 10,000)
   */
  waitForLeader(options?: { readonly timeoutMs?: number | undefined }): Promise<ClusterMember>;
  /** Transfers leadership to this member, which has to be running, and waits until it is the leader. */
  moveLeader(to: MemberName): Promise<void>;
  /** Adds a voting member and starts it. */
  addMember(options?: { readonly name?: string | undefined }): Promise<ClusterMember>;
  /** Adds a learner, which has no vote, and starts it. */
  addLearner(options?: { readonly name?: string | undefined }): Promise<ClusterMember>;
  /** Promotes a learner to a voting member as soon as it has caught up with the leader. */
  promote(learner: MemberName): Promise<void>;
  /**
   * Removes a member from the cluster, stops it and deletes its data. If it was the leader, an election follows. On the
   * system clock, the call waits for that election if the members can hold it.
   */
  removeMember(member: MemberName): Promise<void>;
  /** Returns the members' latest log events. */
  recentLog(): readonly LogEvent[];
  /**
   * Stops the cluster. No timers or sockets remain, and files remain only if `dataDir` was given. It is safe to call
   * this more than once.
   */
  stop(): Promise<void>;
}
