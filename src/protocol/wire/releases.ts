/**
 * The features and response fields of each etcd release. Protobuf hides the differences: a field that a server lacks
 * reads as zero, and a request field that it does not know is ignored without an error.
 */
import { compareReleases, seriesOf } from '../../base/index.ts';

/**
 * The first etcd release with each feature. Several releases are listed if the feature was backported. In the comments,
 * "older servers" are the releases before the listed one. Each entry needs an upgrade rule, or a reason for none, in
 * test/unit/ecosystem/upgrade/features.test.ts.
 */
export const SINCE = {
  /** Older servers do not answer a progress request of a watch. */
  progressRequest: ['3.3.14'],
  /** Older servers may answer a watch progress request before they have sent all earlier events. */
  orderedProgress: ['3.4.31', '3.5.13'],
  /** Older servers drop the deletions of the revision at which they compact, but accept a watch from that revision. */
  deletionsAtCompaction: ['3.4.34', '3.5.16'],
  /** Older servers add a voting member when they are asked for a learner, and lack MemberPromote. */
  learners: ['3.4.0'],
  /**
   * If a member is at least this new, all its peers support learners, because members are at most one minor version
   * apart.
   */
  onlyPeersWithLearners: ['3.5.0'],
  /** Older servers ignore the `no_password` option, and add a user with an empty password. */
  /**
   * Setting a trusted CA is enough to make a member require client certificates. Older servers require them only with
   * `--client-cert-auth`.
   */
  authorityRequiresCertificates: ['3.4.0'],
  /** etcd's own builds of older servers use Go 1.12, which accepts SHA-1, and a host in a certificate's common name. */
  strictCertificates: ['3.4.19'],
  /** Older servers lack `--enable-grpc-gateway`, and always serve the JSON gateway. */
  gatewayFlag: ['3.4.0'],
  /** The JSON gateway is on by default even if the settings come from a configuration file. */
  gatewayWithConfigFile: ['3.5.0'],
  /** Older servers crash when they apply a role without a name. */
  roleNameCheck: ['3.4.0'],
  /**
   * Status has `raftAppliedIndex`. On older servers, `raftIndex` holds the applied index instead of the committed
   * index.
   */
  statusAppliedIndex: ['3.4.0'],
  /** Status has `dbSizeInUse`. */
  statusSizeInUse: ['3.4.0'],
  /** Status has `errors`, which lists the alarms. */
  statusErrors: ['3.4.0'],
  /** Older servers ignore `linearizable`, and return their own list of members even without a quorum. */
  linearizableMemberList: ['3.5.0'],
  /**
   * Every kubeadm version that installs this etcd release has the command `kubeadm certs`. An older etcd may have been
   * installed by kubeadm before 1.20, where the command is `kubeadm alpha certs`.
   */
  kubeadmCerts: ['3.5.0'],
  /**
   * Older servers lack `--peer-client-cert-file`. They use their peer server certificate as the client certificate too.
   */
  peerClientCertificate: ['3.5.0'],
  /** Past its quota, an older server raises NOSPACE even for a transaction that writes nothing. */
  readingTxnsPastQuota: ['3.4.20', '3.5.7'],
  authStatus: ['3.5.0'],
  downgrade: ['3.5.0'],
  /**
   * Status has `dbSizeQuota`, `storageVersion` and `downgradeInfo`. Before etcd 3.6.6, the default quota is sent as 0.
   */
  statusStorage: ['3.6.0'],
  /**
   * The member list in the database is authoritative. In older releases, the database can still list former members
   * after a restore with etcd 3.4 or older.
   */
  membersInDatabase: ['3.6.0'],
  /** HashKV has `hash_revision`. */
  hashRevision: ['3.6.0'],
  /** Snapshot has `version`. */
  snapshotVersion: ['3.6.0'],
  rangeStream: ['3.7.0'],
  /** Older servers include the leases in the response to a keys-only range request. */
  keysOnlyWithoutLeases: ['3.7.0'],
  /** An older member has no peer that omits these leases, because members are at most one minor version apart. */
  peersWithKeysOnlyWithoutLeases: ['3.6.0'],
  /** Older servers refuse to add any member, even a learner, while a voting member is down. */
  addWhileDegraded: ['3.5.30', '3.6.11'],
  /**
   * A snapshot is read from the database that the member has open. Most earlier releases open the file again by its
   * path, so they hang if it is gone, and send a mix of two files if it was replaced.
   */
  snapshotOfOpenFile: ['3.7.0'],
} as const satisfies Record<string, readonly [string, ...string[]]>;

export type Feature = keyof typeof SINCE;

/**
 * Whether a server has a feature. Every old release reports a valid version, so an unparsable version is treated as
 * new.
 * @param version as in its status: `3.5.30`, `3.6.0-rc.1`
 */
export function supports(version: string, feature: Feature): boolean {
  if (!/^v?\d+\.\d+/.test(version)) return true;
  const releases: readonly string[] = SINCE[feature];
  const own = releases.find((release) => seriesOf(release) === seriesOf(version));
  return (own === undefined ? releases : [own]).every((release) => compareReleases(version, release) >= 0);
}

/** The first release with a feature, for a message: `3.4`, `3.3.14`. */
export const firstRelease = (feature: Feature): string => SINCE[feature][0].replace(/\.0$/, '');
