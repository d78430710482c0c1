import { defineCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { badArgs } from '../../errors.ts';
import { ExitCode, interruptExitCode } from '../../exit-codes.ts';
import { type FlagValues, string, uint } from '../../flags/index.ts';
import { only } from '../arguments.ts';
import type { BackupOptions } from './backup/options.ts';
import { asSaveFailure, download, sourceEndpoint } from './download.ts';
import { PartFile } from './part-file.ts';

const flags = {
  dir: string('', 'save to a new file in this directory, and verify it'),
  keepLast: uint(0, 'with --dir: remove older snapshots of the cluster, but keep this many'),
  keepDaily: uint(0, 'with --dir: remove older snapshots, but keep the last one of this many days'),
  keepWeekly: uint(0, 'with --dir: remove older snapshots, but keep the last one of this many weeks'),
  minFree: string('', 'with --dir: save only if the disk has room left for this many more snapshots (2x)'),
} as const;

interface Options {
  /** A file name, or `-` for stdout; empty with --dir. */
  readonly path: string;
  readonly backup: BackupOptions | undefined;
}

async function run(context: Context, { path, backup }: Options): Promise<number> {
  if (backup !== undefined) return (await import('./backup/run.ts')).backUp(context, backup);
  const endpoint = await sourceEndpoint(context).catch((error: unknown) => Promise.reject(asSaveFailure(error)));
  const toStdout = path === '-';
  const target = toStdout ? (await import('./stdout-target.ts')).stdoutTarget(context.io) : PartFile.create(path);
  const interrupted = context.io.interrupts();
  try {
    const version = await download(context, endpoint, target, interrupted);
    await target.commit();
    if (toStdout) return ExitCode.Success;
    const serverText = version === '' ? '' : `Server version ${version}\n`;
    const facts = { path, ...(version !== '' && { server_version: version }) };
    context.print.outcome(`Snapshot saved at ${path}\n${serverText}`, facts);
    return ExitCode.Success;
  } catch (error) {
    if (interrupted.aborted) return interruptExitCode(interrupted);
    throw asSaveFailure(error);
  } finally {
    await target.discard();
  }
}

function backupOptions(values: FlagValues<typeof flags>, given: ReadonlySet<string>): BackupOptions | undefined {
  const { dir, minFree, keepLast, keepDaily, keepWeekly } = values;
  if (!given.has('dir')) {
    if (Object.keys(flags).some((name) => given.has(name)))
      throw badArgs('--keep-last, --keep-daily, --keep-weekly and --min-free need --dir');
    return undefined;
  }
  if (dir === '') throw badArgs('empty string is passed to --dir option');
  const times = /^(\d{1,6}(?:\.\d+)?)x?$/.exec(minFree)?.[1];
  if (minFree !== '' && times === undefined) throw badArgs(`invalid --min-free "${minFree}": give a number such as 2x`);
  return {
    directory: dir,
    minFree: times === undefined ? undefined : Number(times),
    keep: { last: keepLast, daily: keepDaily, weekly: keepWeekly },
  };
}

export const command = defineCommand({
  usage: '[options] <filename>',
  mutatesCluster: false,
  long: `Save a snapshot of one member to a file, or with - to stdout, where its hash is verified on the way.
With --dir it gets a name of its own, is verified, and only then may replace older ones.`,
  flags,
  waits: (_options, { hasExplicitTimeout }) => !hasExplicitTimeout,
  prints: ({ backup }) => [backup === undefined ? 'outcome' : 'snapshotSaved'],
  options: (values, invocation): Options => {
    const backup = backupOptions(values, invocation.given);
    if (backup === undefined)
      return { path: only(invocation, 'snapshot save expects one argument <filename>'), backup };
    if (invocation.args.length > 0) throw badArgs('snapshot save takes either a filename or --dir');
    return { path: '', backup };
  },
  run,
});
