import { backupFlags, runBackup } from '../../command-parts/data-dir-backup.ts';
import { lockFlags, lockTimeoutMs } from '../../command-parts/lock-flags.ts';
import { defineCommand } from '../../program/command.ts';
import { requireFlags } from './usage-errors.ts';

export const command = defineCommand({
  usage: '',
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
