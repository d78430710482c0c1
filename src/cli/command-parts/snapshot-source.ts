import { nodeFiles } from '../../base/files/node-files.ts';
import { detailsOf, type FileSystem, hint, type Message, workError } from '../../base/index.ts';
import { type OpenOptions, withKeysOf } from '../../offline/rescue/open-keys.ts';
import { damageOf } from '../../offline/snapshot/errors.ts';
import type { SnapshotSource } from '../../offline/snapshot/index.ts';
import type { Context } from '../program/context.ts';
import { badArgs, CliError, withDetails } from '../errors/errors.ts';
import type { Io } from '../io/io.ts';
import { pipeAt } from '../process/pipes.ts';
import { chooseBackup } from './backup-folder.ts';
import { orInterrupted } from './interruptible.ts';
import { temporarySpace } from '../io/spooled-output.ts';
import { lockTimeoutMs } from './lock-flags.ts';

/** The database that a command reads. */
export interface SourceOptions {
  /** A snapshot or database file, a data directory, a folder of backups, or `-` for stdin. */
  readonly path: string;
  /** `--timeout` in milliseconds. */
  readonly timeout: number;
}

/** Returns stdin for `-`, and a stream for the path of a pipe. @throws {CliError} exit code 128 if stdin is a terminal */
export function snapshotSource({ stdin }: Io, path: SnapshotSource): SnapshotSource {
  if (typeof path !== 'string') return path;
  if (path !== '-') return pipeAt(path) ?? path;
  if (stdin.isTty)
    throw badArgs('"-" reads a snapshot from stdin, but stdin is a terminal: pipe the snapshot into the command');
  return stdin;
}

/** The hints for a failure to read the file or data directory at `path`. */
export async function hintsFor(error: unknown, path: SnapshotSource): Promise<readonly Message[]> {
  const fault = damageOf(error);
  if (fault === undefined || !isStored(path)) return detailsOf(error);
  const { damageHint } = await import('../../offline/snapshot/index.ts');
  return [hint`${damageHint(nodeFiles, path, fault)}`];
}

/** Whether the source is a file or directory, which unlike a pipe can be read a second time. */
export const isStored = (path: SnapshotSource): path is string =>
  typeof path === 'string' &&
  !/^(-$|\/dev\/(stdin|fd\/)|\/proc\/)/.test(path) &&
  ['file', 'directory'].includes(nodeFiles.stat(path)?.kind ?? '');

/** Runs `work`. If it fails on damaged data, adds hints for repairing `path` to the error. */
export async function withDamageHint<T>(path: SnapshotSource, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (thrown) {
    const error = workError(thrown);
    if (error instanceof CliError || damageOf(error) === undefined) throw error;
    throw withDetails(error, await hintsFor(error, path));
  }
}

/**
 * Opens a database and passes the path of its file to `work`, with the file system in which to open that path. Always
 * releases the lock and removes temporary files.
 */
export async function withSource<T>(
  context: Context,
  {
    path: given,
    timeout,
    range,
    revision,
    exemption,
  }: SourceOptions & Pick<OpenOptions, 'range' | 'revision' | 'exemption'>,
  work: (path: string, signal: AbortSignal, files: FileSystem) => Promise<T>,
): Promise<T> {
  const { io } = context;
  const path = await chooseBackup(context, given);
  const signal = io.interrupts('until-output');
  const options = {
    range,
    revision,
    exemption,
    identity: context.identity,
    lockTimeoutMs: lockTimeoutMs(timeout),
    temporarySpace: temporarySpace(io),
    signal,
  };
  return orInterrupted(signal, () =>
    withDamageHint(path, () =>
      withKeysOf(snapshotSource(io, path), options, (opened) => work(opened.path, signal, opened.files)),
    ),
  );
}
