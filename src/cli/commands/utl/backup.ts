import { backupFlags, runBackup } from '../../command-parts/data-dir-backup.ts';
import { lockFlags, lockTimeoutMs } from '../../command-parts/lock-flags.ts';
import { defineCommand } from '../../program/command.ts';
import { requireFlags } from './usage-errors.ts';

export const command = defineCommand({
  usage: '',
  examples: ['etcdutl backup --data-dir=/var/lib/etcd --backup-dir=copy'],
  long: 'Copy a data directory, as etcdutl 3.5 does. Unlike a snapshot, the copy has the keys of the v2 API. Start etcd on it with --force-new-cluster.',
  flags: { ...backupFlags(true), ...lockFlags },
  offline: true,
  onlyReports: true,
  runsLong: true,
  options: (flags, parsed) => {
    requireFlags(parsed, ['backupDir', 'dataDir']);
    return flags;
  },
  run: (context, flags) => runBackup(context, flags, lockTimeoutMs(flags.timeout)),
});
