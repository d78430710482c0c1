import { flagGroup } from './flag.ts';
import { emulatedSeries } from '../../../base/etcd/releases.ts';

const NO_TRACING = 'tracing is not implemented';
const idleTracing = { support: { ignored: 'it applies only to tracing, which is not implemented' } } as const;

export const operationFlags = [
  ...flagGroup('Profiling and Monitoring', [
    [
      'enable-pprof',
      'switch',
      'false',
      'Serve profiles over HTTP.',
      { support: { ignored: 'pprof is specific to Go, so no profiles are served; use node --inspect or --cpu-prof' } },
    ],
    ['metrics', 'text', 'basic', 'Level of detail: basic, or extensive, which adds the duration of gRPC calls.'],
    [
      'listen-metrics-urls',
      'urls',
      '',
      'Additional URLs that serve /metrics, /health, /livez and /readyz.',
      { exceptions: [''] },
    ],
  ]),
  ...flagGroup('Logging', [
    ['logger', 'text', 'zap', 'Kind of logger.'],
    ['log-outputs', 'list', 'default', 'stdout, stderr, default (stderr) or paths of files.'],
    ['log-level', 'text', 'info', 'debug, info, warn, error, panic or fatal.'],
    ['log-format', 'text', 'json', 'json or console.'],
    ['enable-log-rotation', 'switch', 'false', 'Rotate the log file. --log-outputs must name exactly one file.'],
    [
      'log-rotation-config-json',
      'text',
      '{"maxsize": 100, "maxage": 0, "maxbackups": 0, "localtime": false, "compress": false}',
      'Log rotation settings: file size in megabytes, days and number of old files to keep, local time, compression.',
    ],
    ['warning-unary-request-duration', 'duration', '300ms', 'Requests that take longer are logged.'],
  ]),
  ...flagGroup('Distributed tracing', [
    ['enable-distributed-tracing', 'switch', 'false', 'Trace requests.', { support: { refused: NO_TRACING } }],
    ['distributed-tracing-address', 'text', 'localhost:4317', 'Address of the collector.', idleTracing],
    ['distributed-tracing-service-name', 'text', 'etcd', 'Name of the service.', idleTracing],
    ['distributed-tracing-instance-id', 'text', '', 'Id of the instance.', idleTracing],
    ['distributed-tracing-sampling-rate', 'integer', '0', 'Samples per million.', idleTracing],
  ]),
  ...flagGroup('Features', [
    ['corrupt-check-time', 'duration', '0s', 'Interval at which members compare their hashes (0: never).'],
    ['compact-hash-check-time', 'duration', '1m0s', 'Interval at which the leader compares hashes of compactions.'],
    ['compaction-batch-limit', 'integer', '1000', 'Maximum number of revisions deleted in one batch of a compaction.'],
    ['compaction-sleep-interval', 'duration', '0s', 'Pause between two batches of a compaction (0: 10ms).'],
    ['peer-skip-client-san-verification', 'switch', 'false', "Do not check the SAN of other members' certificates."],
    ['watch-progress-notify-interval', 'duration', '0s', 'Interval of progress notifications to watchers (0: 10m).'],
    ['warning-apply-duration', 'duration', '100ms', 'Entries that take longer to apply are logged.'],
    [
      'bootstrap-defrag-threshold-megabytes',
      'count',
      '0',
      'Defragment at startup if that frees at least this many megabytes (0: never).',
    ],
    ['max-learners', 'integer', '1', 'Maximum number of learners in the cluster.'],
    [
      'emulated-version',
      'text',
      '',
      'etcd release (3.4 or later) to report to other members and to store in the data directory (not an etcd flag).',
      { choices: ['', ...emulatedSeries()] },
    ],
    [
      'downgrade-check-time',
      'duration',
      '5s',
      'Interval at which a downgrade in progress is checked.',
      { support: { ignored: 'this server checks the versions of the members at a fixed interval' } },
    ],
    [
      'snapshot-catchup-entries',
      'count',
      '5000',
      'Number of entries kept for slow followers when the log is truncated.',
    ],
  ]),
  ...flagGroup('Unsafe feature', [
    ['force-new-cluster', 'switch', 'false', 'Create a new one-member cluster from the data directory of this member.'],
    ['unsafe-no-fsync', 'switch', 'false', 'Do not wait for the disk. A crash of the machine loses data.'],
  ]),
];
