import { migrate, parseTargetVersion, SnapshotError } from '../../../offline/snapshot/index.ts';
import { defineCommand } from '../../program/command.ts';
import { consoleLog } from '../../io/console-log.ts';
import { badArgs } from '../../errors/errors.ts';
import { bool, filePath, freeText } from '../../flags/index.ts';
import { lockFlags, lockTimeoutMs } from '../../command-parts/lock-flags.ts';
import { withDamageHint } from '../../command-parts/snapshot-source.ts';
import { requireFlags } from './usage-errors.ts';

const flags = {
  dataDir: filePath('path to the data directory of a member that is not running', { empty: 'meaningful' }),
  targetVersion: freeText('', 'version of etcd to migrate to, such as 3.6', { empty: 'invalid' }),
  force: bool(false, 'set the version even where the migration is not safe'),
  ...lockFlags,
} as const;

export const command = defineCommand({
  usage: '',
  flags,
  offline: true,
  onlyReports: true,
  runsLong: true,
  options: ({ dataDir, targetVersion, force, timeout }, parsed) => {
    requireFlags(parsed, ['dataDir', 'targetVersion']);
    try {
      return { dataDir, target: parseTargetVersion(targetVersion), force, lockTimeoutMs: lockTimeoutMs(timeout) };
    } catch (error) {
      throw error instanceof SnapshotError ? badArgs(error.message) : error;
    }
  },
  run: async (context, options) => {
    await withDamageHint(options.dataDir, () => migrate({ ...options, log: consoleLog(context.io.stderr) }));
  },
});
