/** The cluster interface for scenarios. They use nothing else, so they run unchanged on every backend. */
import type { Series } from '../../../support/servers/binaries.ts';

export interface ClusterSpec {
  readonly members?: 1 | 3;
  readonly quotaBytes?: number;
  /** The number of log entries between Raft snapshots. A small number makes snapshots happen early in a test. */
  readonly snapshotCount?: number;
  /** The interval of progress notifications for idle watches that request them. */
  readonly watchProgressMs?: number;
}

export interface CommonCluster {
  /** host:port of each member; the members are called m1, m2, m3. */
  readonly endpoints: readonly string[];
  /** Kills a member, like `kill -9`. */
  readonly kill: (index: number) => Promise<void>;
  /** Starts a member again after `kill`, with the data it had, and waits until it answers. */
  readonly restart: (index: number) => Promise<void>;
  readonly stop: () => Promise<void>;
}

/** A kind of server that scenarios run on. */
export interface Backend {
  /** The name used in test titles. */
  readonly name: string;
  /** The etcd release that the backend is or emulates. */
  readonly series: Series;
  /** The version that the backend reports, such as `3.5.30`. */
  readonly version: string;
  start(spec: ClusterSpec): Promise<CommonCluster>;
}
