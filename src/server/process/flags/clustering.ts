import { type Flag, flagGroup } from './flag.ts';

const NO_DISCOVERY =
  'discovery through a discovery service is not implemented; list the members in --initial-cluster, or use --discovery-srv=DOMAIN';
const refused: Partial<Flag> = { support: { refused: NO_DISCOVERY } };
const idle: Partial<Flag> = {
  support: { ignored: 'it applies only to discovery through a discovery service, which is not implemented' },
};

export const clusteringFlags = flagGroup('Clustering', [
  [
    'initial-advertise-peer-urls',
    'urls',
    'http://localhost:2380',
    'URLs at which the other members reach this member.',
  ],
  ['initial-cluster', 'text', 'default=http://localhost:2380', 'The members of a new cluster: name=URL,name=URL.'],
  [
    'initial-cluster-state',
    'text',
    'new',
    'Whether this member starts a new cluster (new) or joins a running cluster (existing).',
    { choices: ['new', 'existing'] },
  ],
  ['initial-cluster-token', 'text', 'etcd-cluster', 'Distinguishes clusters whose members have the same URLs.'],
  ['advertise-client-urls', 'urls', 'http://localhost:2379', 'URLs at which clients reach this member.'],
  ['discovery-token', 'text', '', 'Discovery: token of the cluster.', refused],
  ['discovery-endpoints', 'list', '', 'Discovery: endpoints of the discovery service.', refused],
  ['discovery-dial-timeout', 'duration', '2s', 'Discovery: dial timeout.', idle],
  ['discovery-request-timeout', 'duration', '5s', 'Discovery: request timeout.', idle],
  ['discovery-keepalive-time', 'duration', '2s', 'Discovery: keep-alive interval.', idle],
  ['discovery-keepalive-timeout', 'duration', '6s', 'Discovery: keep-alive timeout.', idle],
  ['discovery-insecure-transport', 'switch', 'true', 'Discovery: no TLS.', idle],
  ['discovery-insecure-skip-tls-verify', 'switch', 'false', "Discovery: do not verify the server's certificate.", idle],
  ['discovery-cert', 'text', '', 'Discovery: client certificate.', idle],
  ['discovery-key', 'text', '', "Discovery: client certificate's key.", idle],
  ['discovery-cacert', 'text', '', 'Discovery: CA of the server.', idle],
  ['discovery-user', 'text', '', 'Discovery: user.', idle],
  ['discovery-password', 'text', '', 'Discovery: password.', idle],
  ['discovery-fallback', 'text', 'exit', 'What to do when discovery fails.', { choices: ['exit', 'proxy'], ...idle }],
  ['discovery-srv', 'text', '', 'DNS domain whose SRV records list the members of a new cluster.'],
  ['discovery-srv-name', 'text', '', 'Suffix of the SRV service name.'],
  ['strict-reconfig-check', 'switch', 'true', 'Reject membership changes that would cause a loss of quorum.'],
  ['pre-vote', 'switch', 'true', 'Check whether this member could win an election before starting it.'],
  ['auto-compaction-retention', 'text', '0', 'How much history automatic compaction keeps (0: it is off).'],
  [
    'auto-compaction-mode',
    'text',
    'periodic',
    'Whether the retention is a duration (periodic) or a number of revisions (revision).',
  ],
  [
    'v2-deprecation',
    'text',
    'write-only',
    'Has no effect; etcd ignores it, too.',
    {
      choices: ['write-only', 'write-only-skip-check', 'write-only-drop-data', 'gone'],
      support: { ignored: 'it is deprecated, and scheduled for removal in v3.8' },
    },
  ],
]);
