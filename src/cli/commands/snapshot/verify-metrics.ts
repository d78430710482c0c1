/** The reports of `snapshot verify` as metrics. */
import { resolve } from 'node:path';
import type { Verification } from '../../../offline/snapshot/index.ts';
import type { BackupCheck, CheckedBackup } from '../../../operations/backup/check/index.ts';
import type { MetricsRequest, MetricsSpec } from '../../program/command.ts';
import type { Gauge, ReportMetrics } from '../../printers/report.ts';

export type BackupFigures = Pick<CheckedBackup, 'savedAtMs' | 'size' | 'revision'>;

/** The paths are absolute, so that two jobs that each check `.` get different series. */
export const verifyMetricsSpec = ({ args }: MetricsRequest): MetricsSpec => ({
  prefix: 'etcdctl_backup_check',
  target: args.map((path) => (path === '-' ? path : resolve(path))).join(' '),
});

export const backupCheckMetrics = ({ problems, warnings, newest }: BackupCheck): ReportMetrics => ({
  findings: [
    ...problems.map(({ code }) => ({ level: 'fail', code })),
    ...warnings.map(({ code }) => ({ level: 'warn', code })),
  ],
  gauges: newestGauges(newest),
});

/** A single snapshot gets the codes that it would get in a folder. */
export const verificationMetrics = ({ isSound, isEmpty }: Verification, figures?: BackupFigures): ReportMetrics => ({
  findings: [
    ...(isSound ? [] : [{ level: 'fail', code: 'damaged' }]),
    ...(isEmpty ? [{ level: 'warn', code: 'no-keys' }] : []),
  ],
  gauges: newestGauges(figures),
});

function newestGauges(newest: BackupFigures | undefined): Gauge[] {
  const { savedAtMs, size, revision } = newest ?? {};
  const savedAtSeconds = savedAtMs === undefined ? undefined : Math.floor(savedAtMs / 1000);
  return [
    gauge('timestamp_seconds', 'When the newest usable backup was saved, in Unix time.', savedAtSeconds),
    gauge('size_bytes', 'The size of the file of the newest usable backup.', size),
    gauge('revision', 'The revision of the newest usable backup.', revision),
  ];
}

const gauge = (name: string, help: string, value: number | bigint | undefined): Gauge => ({
  name: `etcdctl_backup_newest_${name}`,
  help,
  samples: value === undefined ? [] : [{ value }],
});
