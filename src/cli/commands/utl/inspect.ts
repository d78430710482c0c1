import { defineCommand } from '../../program/command.ts';
import { badArgs } from '../../errors/errors.ts';
import { ExitCode } from '../../errors/exit-codes.ts';
import { stringSlice } from '../../flags/index.ts';
import { inspectionReport } from './reports.ts';
import { lockFlags, lockTimeoutMs } from '../snapshot/lock-flags.ts';
import { withProgress } from './rescue.ts';

export const command = defineCommand({
  usage: '<data-dir>... [options]',
  long: `Check the database, the log and the .snap files of a stopped member: whether etcd will start, why not, and what to do.
With several directories, also print which is furthest. Changes nothing. The exit code is 0 only if etcd will start on all.`,
  examples: ['etcdutl inspect /var/lib/etcd', 'etcdutl inspect m1.etcd m2.etcd m3.etcd -w json'],
  flags: {
    walDir: stringSlice([], 'directory of the write-ahead log, if it is elsewhere; one for each data directory'),
    ...lockFlags,
  },
  offline: true,
  prints: () => ['report'],
  options({ walDir, timeout }, { args }) {
    if (args.length === 0) throw badArgs('inspect requires a data directory');
    if (walDir.length > 0 && walDir.length !== args.length)
      throw badArgs('--wal-dir must be given once for each data directory');
    return { targets: args.map((dataDir, i) => ({ dataDir, walDir: walDir[i] || undefined })), timeout };
  },
  async run({ io, print }, { targets, timeout }) {
    const { inspectDataDirs } = await import('../../../offline/rescue/index.ts');
    const result = await withProgress(io, (dependencies) =>
      inspectDataDirs(dependencies, targets, lockTimeoutMs(timeout)),
    );
    print.report(inspectionReport(result));
    return result.members.every(({ starts }) => starts === 'yes') ? ExitCode.Success : ExitCode.Error;
  },
});
