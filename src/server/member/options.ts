import type { Clock, FileSystem, LogSink } from '../../base/index.ts';
import type { Metrics } from '../metrics/index.ts';
import type { PeerNetwork } from './network.ts';

/** The data directory, with etcd's layout, in which a member keeps its log and state. */
export interface DirectoryOptions {
  readonly dataDir: string;
  /** Directory of the write-ahead log, if it is not in the data directory. */
  readonly walDir?: string | undefined;
  /** The file system; by default that of the machine. */
  readonly files?: FileSystem | undefined;
  /** True if `files` wraps the machine's real file system. The database file is then locked. */
  readonly isOnDisk?: boolean;
  /** Size at which a WAL segment is closed and a new one begins. Default: etcd's 64 MB; tests use less. */
  readonly segmentBytes?: number | undefined;
}

/** The options of a member. Names and defaults are those of etcd's flags. */
export interface MemberOptions {
  readonly name: string;
  /** Advertised peer URLs. The member id is derived from them. */
  readonly peerUrls: readonly string[];
  /** Advertised client URLs. */
  readonly clientUrls: readonly string[];
  /** The peer URLs of all initial members by name, including this member. */
  readonly initialCluster: ReadonlyMap<string, readonly string[]>;
  /** Default: `etcd-cluster`. */
  readonly initialClusterToken?: string;
  /**
   * `existing` joins a cluster to which this member was already added. Default: `new`. Ignored if the member has data.
   */
  readonly initialClusterState?: 'new' | 'existing';
  /**
   * Creates a one-member cluster from the existing data. Use it only if the other members are lost for good. Default:
   * false.
   */
  readonly forceNewCluster?: boolean;
  readonly storage: DirectoryOptions;
  readonly clock: Clock;
  readonly network: PeerNetwork;
  /** A random whole number in `[0, bound)`. */
  readonly randomInt: (bound: number) => number;
  readonly log?: LogSink;
  /** Where the member counts events; by default a new `Metrics`. */
  readonly metrics?: Metrics;

  /**
   * The etcd version (`3.4.0` or later) that this member reports to its peers and writes to its data directory. Set it
   * to run in a cluster with older members. Default: the release that this server implements.
   */
  readonly version?: string;
  /** Default: 100. */
  readonly heartbeatMs?: number;
  /** Election timeout in heartbeats. Default: 10. */
  readonly electionTicks?: number;
  /** Default: 10,000. */
  readonly snapshotCount?: number;
  /**
   * How many log entries older than the last snapshot are kept, so that a slow follower can catch up without a
   * snapshot. Default: 5,000.
   */
  readonly snapshotCatchUpEntries?: number;
  /** Backend quota in bytes: 0 means 2 GiB, a negative value means no quota. Default: 0. */
  readonly quotaBytes?: number;
  /** Default: 1.5 MiB. */
  readonly maxRequestBytes?: number;
  /** Default: 128. */
  readonly maxTxnOps?: number;
  /** Default: 1. */
  readonly maxLearners?: number;
  /** Default: true. */
  readonly strictReconfigCheck?: boolean;
  /** Shorten the wait for the first election after the start, once enough members are connected. Default: false. */
  readonly initialElectionTickAdvance?: boolean;
  /** Run a pre-vote before an election, to find out whether this member could win it. Default: true. */
  readonly preVote?: boolean;
  /** `simple` or `jwt,…`. Default: `simple`. */
  readonly authToken?: string;
  /** Lifetime of simple tokens. Default: 300. */
  readonly authTokenTtlSeconds?: number;
  /** Default: 10. */
  readonly bcryptCost?: number;
  /** Authenticate clients by the common name in their certificate. Default: false. */
  readonly clientCertAuth?: boolean;
  /** Default: 600,000. */
  readonly watchProgressIntervalMs?: number;
  /**
   * Queued responses per slow watcher. When the queue is full, the watcher later reads its events from the history.
   * Default: 128.
   */
  readonly watchQueueResponses?: number;
  /** Maximum number of records that a compaction processes in one batch. Default: 1,000. */
  readonly compactionBatchLimit?: number;
  /** Pause between two compaction batches. Default: 10. */
  readonly compactionPauseMs?: number;
  /**
   * A password of root that nobody will know after this run. While root has it and is the only administrator, the
   * snapshots for clients have neither root nor authentication, because nobody could manage the restored cluster.
   */
  readonly unsavedPassword?: string | undefined;
  /**
   * How often the remaining TTL of long leases is checkpointed, so that a new leader does not restart their whole TTL.
   * Default: never.
   */
  readonly leaseCheckpointIntervalMs?: number;
  /** Requests that take longer to apply are logged. Default: 100. */
  readonly slowApplyMs?: number;
  /** How often the leader compares KV hashes with the other members; 0 means never. Default: 0. */
  readonly corruptCheckMs?: number;
  /** How often the leader compares the hashes of compactions with the other members; 0 means never. Default: 0. */
  readonly compactHashCheckMs?: number;
  /**
   * If true, a restarted member compares its KV hash with the other members' hashes before it starts raft. Default:
   * false.
   */
  readonly initialCorruptCheck?: boolean;
  /** Set only on a clock that can stand still: how often the member was restarted. It keeps request ids unique. */
  readonly restarts?: number;
  /** Number of `.snap` files to keep; 0 keeps all. Default: 5. */
  readonly maxSnapFiles?: number;
  /** Number of WAL segments to keep; 0 keeps all. Default: 5. */
  readonly maxWalFiles?: number;
}
