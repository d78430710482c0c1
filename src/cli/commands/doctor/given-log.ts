/** Reads the log that `--log` names. */
import { checkLimit, inputLimits, nodeFiles } from '../../../base/index.ts';
import type { MemberRecords } from '../../../node/facts/index.ts';
import { readLog } from '../../../etcd-log/index.ts';
import { badArgs } from '../../errors/errors.ts';
import type { Io } from '../../io/io.ts';
import { chunksOf } from '../../process/pipes.ts';

/** @param paths files, the oldest first; `-` is stdin */
export async function givenRecords(io: Io, paths: readonly string[]): Promise<MemberRecords> {
  if (paths.includes('-') && io.stdin.isTty) io.stderr.write('Paste the log, and then press Ctrl-D.\n');
  for (const path of paths.filter((each) => each !== '-')) {
    const info = nodeFiles.stat(path);
    if (info?.kind === 'directory')
      throw badArgs(`${path} is a folder: give the log files in it to --log, or an archive of the folder`);
    checkLimit(info?.size ?? 0, inputLimits.log, path);
  }
  return {
    name: undefined,
    isGiven: true,
    isRunning: undefined,
    log: await readLog(
      paths.map((path) => (path === '-' ? io.stdin : chunksOf(path))),
      { names: paths.length > 1 ? paths : [] },
    ),
    sources: paths.map((path) => (path === '-' ? 'stdin' : path)),
    unread: [],
    logCommand: undefined,
    supervisor: undefined,
  };
}
