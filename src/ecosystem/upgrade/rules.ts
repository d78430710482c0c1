/**
 * The rules of upgrades as data. Each rule cites its source: a pull request, a file of etcd at a tag, or a page of
 * etcd.io.
 */

export const pull = (number: number): string => `https://github.com/etcd-io/etcd/pull/${number}`;
const file = (tag: string, path: string): string => `https://github.com/etcd-io/etcd/blob/${tag}/${path}`;
const guide = (series: string): string =>
  `https://etcd.io/docs/v${series}/upgrades/upgrade_${series.replace('.', '_')}/`;

export interface RemovedFlag {
  readonly flag: string;
  /** If set, the flag still exists, and only this value of it is refused. */
  readonly value?: string;
  /**
   * The replacement flag, and its value if that changes. If neither this nor `gate` is set, there is no replacement.
   */
  readonly use?: readonly [flag: string, value?: string];
  /**
   * The key that replaces the removed flag in a configuration file, if that key is not named like the replacement flag.
   */
  readonly key?: string;
  /** Whether the new key takes a list. */
  readonly isList?: true;
  /** A flag that the removed flag implied, and that must now be given explicitly. */
  readonly also?: string;
  /** The entry of `--feature-gates` that replaces the removed flag. */
  readonly gate?: string;
  /**
   * Whether TLS depends on the flag. If so, the removed flag is reported as a failure even if etcd would just ignore
   * it.
   */
  readonly isEssential?: true;
}

/** The kinds of obstacles that apply only to some upgrade steps. */
export type RuleName =
  | 'v2-off-by-default'
  | 'gateway-off-by-default'
  | 'certificates-required'
  | 'auth-enabled'
  | 'v2-api'
  | 'v2-keys'
  | 'v2-requests'
  | 'v2-member-requests'
  | 'former-members'
  | 'stale-learners';

/** The checks that a new etcd release makes on its settings at startup. */
export type SettingCheck = 'shadowed-variable' | 'empty-host' | 'log-output-text' | 'empty-compaction-mode';

export interface Step {
  readonly from: string;
  readonly to: string;
  readonly guide: string;
  readonly leastPatch?: { readonly release: string; readonly level: 'fail' | 'warn' };
  /** For each rule that applies to this upgrade step, a link to where etcd documents or implements it. */
  readonly rules: { readonly [Name in RuleName]?: string };
  readonly removed: readonly RemovedFlag[];
  readonly removedSource: string;
  /** The settings that the old release ignores as a variable or a configuration key, and that the new release reads. A name may end with `*`. */
  readonly added: readonly string[];
  /** Further such settings, which the old series has learned one by one, up to the patch release `until`. */
  readonly backported?: { readonly until: string; readonly flags: readonly string[] };
  /** For each check of settings that the new release adds, a link to where etcd documents or implements it. */
  readonly checks?: { readonly [Name in SettingCheck]?: string };
}

const gone = (...flags: string[]): RemovedFlag[] => flags.map((flag) => ({ flag }));
const stable = (...flags: string[]): RemovedFlag[] =>
  flags.map((flag) => ({ flag: `experimental-${flag}`, use: [flag] }));

const named = (...lines: string[]): string[] => lines.join(' ').split(' ');

export const STEPS: readonly Step[] = [
  {
    from: '3.3',
    to: '3.4',
    guide: guide('3.4'),
    rules: {
      'v2-off-by-default': guide('3.4'),
      'gateway-off-by-default': file('v3.4.45', 'embed/config.go'),
      'certificates-required': file('v3.4.45', 'pkg/transport/listener.go'),
    },
    checks: {
      'shadowed-variable': file('v3.4.45', 'pkg/flags/flag.go'),
      'empty-host': file('v3.4.45', 'embed/config.go'),
      'log-output-text': file('v3.4.45', 'embed/config.go'),
    },
    added: named(
      'auth-token-ttl backend-batch-interval backend-batch-limit bcrypt-cost client-cert-allowed-hostname',
      'config-file discovery-srv-name enable-grpc-gateway host-whitelist listen-client-http-urls log-level',
      'log-outputs logger max-concurrent-streams next-cluster-version-compatible peer-cert-allowed-hostname',
      'pre-vote tls-max-version tls-min-version unsafe-no-fsync experimental-backend-bbolt-freelist-type',
      'experimental-compaction-batch-limit experimental-enable-lease-checkpoint*',
      'experimental-peer-skip-client-san-verification experimental-warning-apply-duration',
      'experimental-watch-progress-notify-interval',
    ),
    backported: { until: '3.3.15', flags: ['cipher-suites', 'initial-election-tick-advance'] },
    removedSource: file('v3.4.45', 'etcdmain/config.go'),
    removed: [
      { flag: 'ca-file', use: ['trusted-ca-file'], also: 'client-cert-auth', isEssential: true },
      { flag: 'peer-ca-file', use: ['peer-trusted-ca-file'], also: 'peer-client-cert-auth', isEssential: true },
    ],
  },
  {
    from: '3.4',
    to: '3.5',
    guide: guide('3.5'),
    rules: { 'auth-enabled': pull(11943) },
    added: named(
      'backend-bbolt-freelist-type client-cert-file client-key-file enable-log-rotation log-rotation-config-json',
      'peer-client-cert-file peer-client-key-file raft-* self-signed-cert-validity socket-reuse-* v2-deprecation',
      'experimental-compact-hash-* experimental-compaction-sleep-interval experimental-distributed-tracing-*',
      'experimental-downgrade-check-time experimental-enable-distributed-tracing experimental-memory-mlock',
      'experimental-bootstrap-* experimental-snapshot-* experimental-stop-grpc-service-on-defrag experimental-txn-*',
    ),
    backported: {
      until: '3.4.25',
      flags: named(
        'auth-token-ttl listen-client-http-urls max-concurrent-streams tls-max-version tls-min-version',
        'unsafe-no-fsync experimental-enable-lease-checkpoint-persist experimental-warning-apply-duration',
        'experimental-watch-progress-notify-interval',
      ),
    },
    removedSource: file('v3.5.33', 'server/etcdmain/config.go'),
    removed: [
      { flag: 'debug', use: ['log-level', 'debug'] },
      { flag: 'log-output', use: ['log-outputs'], isList: true },
      { flag: 'logger', value: 'capnslog', use: ['logger', 'zap'] },
      ...stable('backend-bbolt-freelist-type'),
      ...gone('log-package-levels', 'next-cluster-version-compatible'),
    ],
  },
  {
    from: '3.5',
    to: '3.6',
    guide: guide('3.6'),
    // Upgrading from a patch release older than this only causes a warning, because etcd 3.6 still starts, and kubeadm
    // relies on that. The rules below cover the problems that the newer 3.5 patch releases repair or detect.
    leastPatch: { release: '3.5.32', level: 'warn' },
    rules: {
      'v2-api': file('v3.5.33', 'server/etcdserver/api/etcdhttp/health.go'),
      'v2-keys': file('v3.6.14', 'server/storage/util.go'),
      'v2-requests': file('v3.6.14', 'server/etcdserver/apply_v2.go'),
      'former-members': pull(20995),
      'stale-learners': pull(20797),
    },
    checks: { 'empty-compaction-mode': file('v3.6.14', 'server/embed/config.go') },
    added: named(
      'bootstrap-* compact-hash-* compaction-* corrupt-check-time discovery-cacert discovery-cert',
      'discovery-config-* discovery-dial-timeout discovery-endpoints discovery-insecure-* discovery-keepalive-*',
      'discovery-key discovery-password discovery-request-timeout discovery-token discovery-user',
      'distributed-tracing-* downgrade-check-time enable-distributed-tracing feature-gates log-format max-learners',
      'memory-mlock peer-skip-client-san-verification snapshot-catchup-entries warning-*',
      'watch-progress-notify-interval experimental-warning-unary-request-duration',
    ),
    backported: {
      until: '3.5.16',
      flags: named(
        'listen-client-http-urls max-concurrent-streams tls-max-version tls-min-version experimental-compact-hash-*',
        'experimental-compaction-sleep-interval experimental-distributed-tracing-sampling-rate',
        'experimental-enable-lease-checkpoint-persist experimental-snapshot-*',
        'experimental-stop-grpc-service-on-defrag',
      ),
    },
    removedSource: file('v3.6.14', 'server/etcdmain/config.go'),
    removed: [
      ...gone('enable-v2', 'experimental-enable-v2v3', 'proxy', 'proxy-failure-wait', 'proxy-refresh-interval'),
      ...gone('proxy-dial-timeout', 'proxy-read-timeout', 'proxy-write-timeout'),
      { flag: 'v2-deprecation', value: 'not-yet' },
      { flag: 'discovery-fallback', value: 'proxy' },
    ],
  },
  {
    from: '3.6',
    to: '3.7',
    guide: guide('3.7'),
    // Upgrading from a patch release older than this is a failure. etcd's upgrade guide says that older patch releases
    // may be incompatible with 3.7, and no other rule covers that.
    leastPatch: { release: '3.6.11', level: 'fail' },
    rules: { 'v2-member-requests': pull(22804) },
    added: [],
    removedSource: file('v3.7.5', 'server/embed/config.go'),
    removed: [
      ...gone('discovery', 'discovery-proxy'),
      ...stable('bootstrap-defrag-threshold-megabytes', 'compact-hash-check-time', 'compaction-batch-limit'),
      ...stable('compaction-sleep-interval', 'corrupt-check-time', 'downgrade-check-time', 'memory-mlock'),
      ...stable('enable-distributed-tracing', 'distributed-tracing-address', 'distributed-tracing-instance-id'),
      ...stable('distributed-tracing-sampling-rate', 'distributed-tracing-service-name'),
      ...stable('snapshot-catchup-entries', 'watch-progress-notify-interval'),
      ...stable('warning-apply-duration', 'warning-unary-request-duration'),
      {
        flag: 'experimental-peer-skip-client-san-verification',
        use: ['peer-skip-client-san-verification'],
        key: 'peer-transport-security.skip-client-san-verification',
        isEssential: true,
      },
      // This is how a configuration file spells `--experimental-snapshot-catchup-entries`.
      { flag: 'experimental-snapshot-catch-up-entries', use: ['snapshot-catchup-entries'] },
      { flag: 'experimental-compact-hash-check-enabled', gate: 'CompactHashCheck' },
      { flag: 'experimental-initial-corrupt-check', gate: 'InitialCorruptCheck' },
      { flag: 'experimental-enable-lease-checkpoint', gate: 'LeaseCheckpoint' },
      { flag: 'experimental-enable-lease-checkpoint-persist', gate: 'LeaseCheckpointPersist' },
      { flag: 'experimental-stop-grpc-service-on-defrag', gate: 'StopGRPCServiceOnDefrag' },
      { flag: 'experimental-txn-mode-write-with-shared-buffer', gate: 'TxnModeWriteWithSharedBuffer' },
    ],
  },
];

/** From this etcd release on, 3.7 skips the v2 requests with which 3.5 and older have announced a member. */
export const SKIPS_V2_MEMBER_REQUESTS = { release: '3.7.4', crashing: '3.7.0 to 3.7.3' } as const;

/** From this etcd release on, a flag lets 3.6 start although v2 keys exist. */
export const SKIPS_V2_CHECK = { release: '3.6.13', flag: 'v2-deprecation', value: 'write-only-skip-check' } as const;

/** etcd 3.6 does not start if its database has more learners than this, unless `--max-learners` allows them. */
export const DEFAULT_MAX_LEARNERS = 1;

/** The flags that some release from 3.3 on has, and that a later release has removed. */
export const REMOVED_FLAGS: readonly string[] = STEPS.flatMap(({ removed }) => removed.map(({ flag }) => flag));
