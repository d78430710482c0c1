import { defineCommand } from '../../program/command.ts';
import { filePath } from '../../flags/index.ts';
import { lockFlags } from '../../command-parts/lock-flags.ts';
import { defragDataDir } from './defrag-data-dir.ts';
import { requireFlags } from './usage-errors.ts';

const flags = {
  dataDir: filePath('path to the data directory of a member that is not running', { empty: 'meaningful' }),
  ...lockFlags,
} as const;

export const command = defineCommand({
  usage: '',
  flags,
  offline: true,
  onlyReports: true,
  runsLong: true,
  options: ({ dataDir, timeout }, parsed) => {
    requireFlags(parsed, ['dataDir']);
    return { dataDir, timeout };
  },
  run: defragDataDir,
});
