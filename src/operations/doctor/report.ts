/**
 * The types of `doctor`'s report. This file imports nothing, because the library publishes it and the printers load it.
 */

/** The checks, in the order in which they are reported. */
export const checkNames = [
  'members',
  'leader',
  'certificates',
  'node',
  'alarms',
  'quota',
  'space',
  'growth',
  'versions',
  'learners',
  'lag',
  'disk',
  'load',
  'network',
  'leases',
  'watchers',
  'files',
  'transport',
  'hash',
  'objects',
] as const;

export type CheckName = (typeof checkNames)[number];

/**
 * The checks that cannot be skipped, because without them a cluster that refuses all writes could pass. `leader`
 * includes the quorum.
 */
export const requiredChecks = ['leader', 'alarms'] as const;

export type OptionalCheckName = Exclude<CheckName, (typeof requiredChecks)[number]>;

/** `unknown` means that the check could not be made. */
export type Level = 'fail' | 'warn' | 'unknown';

/** The kind of a finding, for programs. Texts may change; codes do not, but more may be added. */
export type FindingCode =
  | 'no-answer'
  | 'not-checked'
  | 'permission-denied'
  | 'member-down'
  | 'member-unreachable'
  | 'member-not-started'
  | 'member-without-leader'
  | 'member-not-serving'
  | 'peer-url-differs'
  | 'peer-url-unreachable'
  | 'peer-name-unresolved'
  | 'client-url-local'
  | 'initial-cluster-differs'
  | 'separate-clusters'
  | 'clock-differs'
  | 'wrong-member'
  | 'wrong-cluster'
  | 'endpoint-unreachable'
  | 'endpoint-not-a-member'
  | 'even-voters'
  | 'no-leader'
  | 'member-cut-off'
  | 'read-failed'
  | 'token-refused'
  | 'leaders-differ'
  | 'terms-differ'
  | 'frequent-elections'
  | 'certificate-expiring'
  | 'certificate-expired'
  | 'certificate-not-yet-valid'
  | 'certificate-wrong-host'
  | 'certificate-refused'
  | 'certificate-unreadable'
  | 'certificate-wrong-use'
  | 'certificate-untrusted'
  | 'certificate-key-mismatch'
  | 'certificate-invalid'
  | 'certificate-not-in-use'
  | 'member-stopped'
  | 'cluster-state-new'
  | 'foreign-data'
  | 'data-lost'
  | 'member-removed'
  | 'member-not-added'
  | 'address-not-on-node'
  | 'port-in-use'
  | 'setting-refused'
  | 'peers-behind-proxy'
  | 'data-locked'
  | 'data-in-memory'
  | 'gateway-off'
  | 'peers-unreachable'
  | 'data-not-writable'
  | 'data-unreadable'
  | 'force-new-cluster'
  | 'api-server-not-restarted'
  | 'definition-differs'
  | 'duplicate-manifest'
  | 'disk-nearly-full'
  | 'no-room-for-defrag'
  | 'alarm-nospace'
  | 'alarm-corrupt'
  | 'alarm-other'
  | 'quota-nearly-full'
  | 'space-reclaimable'
  | 'no-auto-compaction'
  | 'runaway-writer'
  | 'keys-fill-quota'
  | 'versions-differ'
  | 'downgrade-in-progress'
  | 'release-data-fault'
  | 'learner-ready'
  | 'learner-unreachable'
  | 'learner-not-started'
  | 'learner-without-leader'
  | 'member-lagging'
  | 'slow-wal-fsync'
  | 'slow-backend-commit'
  | 'disk-stalls'
  | 'expensive-reads'
  | 'cpu-starved'
  | 'slow-requests'
  | 'slow-network'
  | 'leaked-leases'
  | 'many-leases'
  | 'many-watchers'
  | 'slow-watchers'
  | 'many-open-files'
  | 'metrics-unreadable'
  | 'plaintext'
  | 'data-differ'
  | 'hash-unavailable'
  | 'hashes-not-comparable'
  | 'object-damaged'
  | 'object-not-decoded'
  | 'encryption-key-missing'
  | 'encryption-key-wrong'
  | 'namespace-stuck'
  | 'objects-without-namespace';

export type SkipCode =
  | 'skip-requested'
  | 'out-of-reach'
  | 'no-metrics'
  | 'no-member-list'
  | 'too-little-evidence'
  | 'no-objects'
  | 'not-decrypted'
  | 'deletion-in-progress';

/** Figures for programs: sizes in bytes, durations in milliseconds, IDs in hexadecimal. */
export type Values = Readonly<Record<string, string | number>>;

/** Something that needs attention, found by one check. */
export interface Finding {
  readonly level: Level;
  readonly code: FindingCode;
  /** The name of the affected member. Absent if the finding concerns the whole cluster or this client. */
  readonly member?: string;
  readonly text: string;
  /** The command or the action that fixes the problem. */
  readonly fix?: string;
  readonly values?: Values;
}

/** A check, or a part of a check, that was skipped because the cluster's setup prevents it or the user left it out. */
export interface Skip {
  readonly code: SkipCode;
  readonly member?: string;
  /** Why the check was skipped. */
  readonly text: string;
  /** How to make the check possible. */
  readonly fix?: string;
}

/** Figures that are within their limits. */
export interface Measurement {
  readonly member?: string;
  readonly values: Values;
}

export interface CheckResult {
  readonly check: CheckName;
  /** Empty if nothing needs attention. */
  readonly findings: readonly Finding[];
  readonly skipped: readonly Skip[];
  /** The measurements. The measurement that is closest to its limit comes first. */
  readonly measured: readonly Measurement[];
}

/** A member at the time of the report. Fields that could not be read are absent. */
export interface MemberSummary {
  readonly name: string;
  /** The member ID, in hexadecimal. */
  readonly id: string;
  /** `voter` stands for a voting member that follows no leader, or that could not be asked. */
  readonly role: 'leader' | 'follower' | 'voter' | 'learner';
  readonly version?: string;
  /** The size of its database file in bytes. */
  readonly dbSize?: number;
}

/** Which cluster was examined, and when. */
export interface Overview {
  /** The time of the report, in ISO 8601 and UTC. */
  readonly time: string;
  /** The cluster ID, in hexadecimal. Absent if no endpoint has returned the member list. */
  readonly clusterId?: string;
  readonly members: readonly MemberSummary[];
}

export interface DoctorReport {
  readonly overview?: Overview;
  /** True if no check failed and no result is unknown. */
  readonly isOk: boolean;
  readonly results: readonly CheckResult[];
  readonly tookMs: number;
}

/**
 * Whether a finding is only advice about the etcd release, which a healthy cluster can get too. Advice never fails a
 * check, even with `--strict`.
 */
export const isAdvice = ({ code }: Finding): boolean => code === 'release-data-fault' || code === 'gateway-off';

/** Whether a check has found nothing, and was not skipped as a whole. */
export const hasPassed = ({ findings, skipped, measured }: CheckResult): boolean =>
  findings.every(isAdvice) && (skipped.length === 0 || measured.length > 0);
