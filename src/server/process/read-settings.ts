import { withDefaultHost } from './default-host.ts';
import { findFlag } from './flags/table.ts';
import type { FlagValues } from './flags/values.ts';
import { parseRotation } from './log/rotation.ts';
import type { ServerSettings, TlsSettings } from './settings.ts';

/**
 * The minimum timeout of Raft connections. As in etcd, a shorter value is raised to this minimum, because it would only
 * break working connections.
 */
const MIN_RAFT_TIMEOUT_MS = 5_000;

const initialOf = (flag: string): string => findFlag(flag)?.initial ?? '';

/**
 * Converts flag values to settings, with etcd's rules for values that depend on others.
 * @param findHost returns the address at which other machines most likely reach this one
 */
export function readSettings(values: FlagValues, findHost: () => string | undefined): ServerSettings {
  const name = values.text('name');
  const advertisePeerUrls = withDefaultHost(
    values.urls('initial-advertise-peer-urls'),
    initialOf('initial-advertise-peer-urls'),
    values.urls('listen-peer-urls'),
    findHost,
  );
  return {
    name,
    dataDir: values.text('data-dir') || `${name}.etcd`,
    ...memberSettings(values),
    ...clusterSettings(values, name, advertisePeerUrls, findHost),
    ...securitySettings(values),
    ...operationSettings(values),
  };
}

function memberSettings(values: FlagValues) {
  return {
    walDir: values.text('wal-dir'),
    snapshotCount: values.count('snapshot-count'),
    snapshotCatchUpEntries: values.count('snapshot-catchup-entries'),
    maxSnapshots: values.number('max-snapshots'),
    maxWals: values.number('max-wals'),
    heartbeatMs: values.number('heartbeat-interval'),
    electionMs: values.number('election-timeout'),
    initialElectionTickAdvance: values.switch('initial-election-tick-advance'),
    listenPeerUrls: values.urls('listen-peer-urls'),
    listenClientUrls: values.urls('listen-client-urls'),
    listenClientHttpUrls: values.urls('listen-client-http-urls'),
    listenMetricsUrls: values.urls('listen-metrics-urls'),
    quotaBytes: values.integer('quota-backend-bytes'),
    maxTxnOps: values.number('max-txn-ops'),
    maxRequestBytes: values.number('max-request-bytes'),
    maxConcurrentStreams: values.number('max-concurrent-streams'),
    keepAliveMinTimeMs: values.milliseconds('grpc-keepalive-min-time'),
    keepAliveIntervalMs: values.milliseconds('grpc-keepalive-interval'),
    keepAliveTimeoutMs: values.milliseconds('grpc-keepalive-timeout'),
    enableGateway: values.switch('enable-grpc-gateway'),
    raftReadTimeoutMs: Math.max(MIN_RAFT_TIMEOUT_MS, values.milliseconds('raft-read-timeout')),
    gates: values.gates(),
  };
}

function clusterSettings(
  values: FlagValues,
  name: string,
  advertisePeerUrls: readonly string[],
  findHost: () => string | undefined,
) {
  // With explicit listen URLs, the default advertised URL would be wrong, so --advertise-client-urls must be given,
  // too.
  const isMissingAdvertise = values.isGiven('listen-client-urls') && !values.isGiven('advertise-client-urls');
  const advertiseClientUrls = withDefaultHost(
    isMissingAdvertise ? [] : values.urls('advertise-client-urls'),
    initialOf('advertise-client-urls'),
    values.urls('listen-client-urls'),
    findHost,
  );
  return {
    advertisePeerUrls,
    advertiseClientUrls,
    initialCluster: initialCluster(values, name, advertisePeerUrls),
    isNewCluster: values.text('initial-cluster-state') === 'new',
    initialClusterToken: values.text('initial-cluster-token'),
    discoverySrv: values.text('discovery-srv'),
    discoverySrvName: values.text('discovery-srv-name'),
    strictReconfigCheck: values.switch('strict-reconfig-check'),
    preVote: values.switch('pre-vote'),
    autoCompaction: {
      // Invalid modes are rejected later, when the settings are checked.
      mode: values.text('auto-compaction-mode') === 'revision' ? 'revision' : 'periodic',
      retention: values.text('auto-compaction-retention'),
    },
  } as const;
}

/**
 * Returns the value of --initial-cluster. If the flag is not given, the value is derived from the member's name, or is
 * empty if discovery is used.
 */
function initialCluster(values: FlagValues, name: string, advertisePeerUrls: readonly string[]): string {
  if (values.isGiven('initial-cluster')) return values.text('initial-cluster');
  const isDiscovered = ['discovery-srv', 'discovery-srv-name', 'discovery-endpoints'].some(
    (flag) => values.text(flag) !== '',
  );
  if (isDiscovered) return '';
  // If no peer URL is given, the host's address may have replaced localhost in the default advertised URL. The default
  // of --initial-cluster still names localhost and would not match, so build the value from the advertised URLs. etcd
  // fails to start in this case if the member has the default name.
  const isReplaced =
    !values.isGiven('initial-advertise-peer-urls') &&
    !advertisePeerUrls.includes(initialOf('initial-advertise-peer-urls'));
  if (name === 'default' && !isReplaced) return values.text('initial-cluster');
  return advertisePeerUrls.map((url) => `${name}=${url}`).join(',');
}

function securitySettings(values: FlagValues) {
  return {
    clientTls: clientTls(values),
    peerTls: peerTls(values),
    selfSignedYears: values.number('self-signed-cert-validity'),
    cipherSuites: values.list('cipher-suites'),
    tlsMinVersion: values.text('tls-min-version'),
    tlsMaxVersion: values.text('tls-max-version'),
    // As in etcd, spaces around a URL are dropped.
    cors: values.list('cors').map((origin) => (origin.includes(':') ? origin.trim() : origin)),
    hostWhitelist: values.list('host-whitelist'),
    authToken: values.text('auth-token'),
    bcryptCost: values.number('bcrypt-cost'),
    authTokenTtlSeconds: values.number('auth-token-ttl'),
  };
}

function clientTls(values: FlagValues): TlsSettings {
  return {
    certFile: values.text('cert-file'),
    keyFile: values.text('key-file'),
    clientCertFile: values.text('client-cert-file'),
    clientKeyFile: values.text('client-key-file'),
    clientCertAuth: values.switch('client-cert-auth'),
    trustedCaFile: values.text('trusted-ca-file'),
    crlFile: values.text('client-crl-file'),
    allowedCommonNames: values.clientCommonNames,
    allowedHostnames: values.list('client-cert-allowed-hostname'),
    skipSanVerification: false,
    auto: values.switch('auto-tls'),
  };
}

function peerTls(values: FlagValues): TlsSettings {
  return {
    certFile: values.text('peer-cert-file'),
    keyFile: values.text('peer-key-file'),
    clientCertFile: values.text('peer-client-cert-file'),
    clientKeyFile: values.text('peer-client-key-file'),
    clientCertAuth: values.switch('peer-client-cert-auth'),
    trustedCaFile: values.text('peer-trusted-ca-file'),
    crlFile: values.text('peer-crl-file'),
    allowedCommonNames: values.list('peer-cert-allowed-cn'),
    allowedHostnames: values.list('peer-cert-allowed-hostname'),
    skipSanVerification: values.switch('peer-skip-client-san-verification'),
    auto: values.switch('peer-auto-tls'),
  };
}

function operationSettings(values: FlagValues) {
  return {
    metrics: values.text('metrics'),
    logger: values.text('logger'),
    logOutputs: values.list('log-outputs'),
    logRotation: values.switch('enable-log-rotation')
      ? parseRotation(values.text('log-rotation-config-json'))
      : undefined,
    logLevel: values.text('log-level'),
    logFormat: values.text('log-format'),
    slowRequestMs: values.milliseconds('warning-unary-request-duration') || 300,
    slowApplyMs: values.milliseconds('warning-apply-duration'),
    corruptCheckMs: values.milliseconds('corrupt-check-time'),
    compactHashCheckMs: values.milliseconds('compact-hash-check-time'),
    compactionBatchLimit: values.number('compaction-batch-limit'),
    compactionPauseMs: values.milliseconds('compaction-sleep-interval'),
    watchProgressNotifyMs: values.milliseconds('watch-progress-notify-interval'),
    bootstrapDefragMegabytes: values.number('bootstrap-defrag-threshold-megabytes'),
    maxLearners: values.number('max-learners'),
    emulatedVersion: values.text('emulated-version'),
    downgradeCheckMs: values.milliseconds('downgrade-check-time'),
    forceNewCluster: values.switch('force-new-cluster'),
    unsafeNoFsync: values.switch('unsafe-no-fsync'),
  };
}
