/** Reads the log that `--log` names. */
import { nodeFiles } from '../../../base/files/node-files.ts';
import { checkLimit, inputLimits, warning } from '../../../base/index.ts';
import type { MemberRecords } from '../../../host/machine/facts/index.ts';
import { readLog } from '../../../host/etcd-log/index.ts';
import { badArgs } from '../../errors/errors.ts';
import type { Context } from '../../program/context.ts';
import { chunksOf } from '../../process/pipes.ts';

const UNREAD_TIMES = warning`some times in the log cannot be read, so doctor cannot tell what is over: use journalctl -o short-iso`;

/** @param paths files, the oldest first; `-` is stdin */
export async function givenRecords(context: Context, paths: readonly string[]): Promise<MemberRecords> {
  const { io } = context;
  // oxlint-disable-next-line messages/no-stderr-write -- this is a prompt
  if (paths.includes('-') && io.stdin.isTty) io.stderr.write('Paste the log, and then press Ctrl-D.\n');
  for (const path of paths.filter((each) => each !== '-')) {
    const info = nodeFiles.stat(path);
    if (info?.kind === 'directory')
      throw badArgs(`${path} is a folder: give the log files in it to --log, or an archive of the folder`);
    checkLimit(info?.size ?? 0, inputLimits.log, path);
  }
  const log = await readLog(
    paths.map((path) => (path === '-' ? io.stdin : chunksOf(path))),
    { names: paths.length > 1 ? paths : [] },
  );
  // A script needs these warnings even if the run passes.
  const warn = io.stderr.isTty ? 'inform' : 'report';
  if (log.hasUnreadTimes) context[warn](UNREAD_TIMES);
  if (log.impossibleTime) context[warn](warning`doctor ignores impossible times, as in ${log.impossibleTime}`);
  return {
    name: undefined,
    isGiven: true,
    isRunning: undefined,
    log,
    sources: paths.map((path) => (path === '-' ? 'stdin' : path)),
    unread: [],
    logCommand: undefined,
    supervisor: undefined,
  };
}
