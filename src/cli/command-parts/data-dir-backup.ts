/** The part that `etcdctl backup` and `etcdutl backup` share. */
import { nodeFiles } from '../../base/files/node-files.ts';
import { etcdctl, FileError, hint, type Message, warning } from '../../base/index.ts';
import { backUpDataDir, dataDirPaths } from '../../offline/rescue/index.ts';
import { commandError } from '../errors/errors.ts';
import { bool, filePath, type FlagValues } from '../flags/index.ts';
import type { Run } from '../io/run.ts';
import { orInterrupted } from './interruptible.ts';

export const backupFlags = (copiesV3: boolean) => ({
  dataDir: filePath("the member's data directory", { empty: 'meaningful' }),
  walDir: filePath("the member's write-ahead log, if it is outside the data directory", { empty: 'meaningful' }),
  backupDir: filePath('the directory for the copy', { empty: 'meaningful' }),
  backupWalDir: filePath("the directory for the copy's write-ahead log", { empty: 'meaningful' }),
  withV3: bool(copiesV3, 'also copy the keys of the v3 API; the member must be stopped'),
});

export async function runBackup(
  { io, reporter }: Run,
  { dataDir, walDir, backupDir, backupWalDir, withV3 }: FlagValues<ReturnType<typeof backupFlags>>,
  lockTimeoutMs: number,
): Promise<void> {
  const [source, target] = [dataDirPaths(dataDir, walDir), dataDirPaths(backupDir, backupWalDir)];
  const signal = io.interrupts();
  const onWarning = (message: Message): void => reporter.report(message);
  const save = etcdctl`snapshot save FILE`;
  try {
    await orInterrupted(signal, () =>
      backUpDataDir({ files: nodeFiles, source, target, withV3, lockTimeoutMs, signal, onWarning }),
    );
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    if (dataDir === '') {
      const fix = hint`give --data-dir=DIR and --backup-dir=DIR. To back up the v3 keys of a cluster: ${save}`;
      throw commandError(error.message, [fix]);
    }
    if (error.code !== 'EWOULDBLOCK') throw error;
    const details = [hint`--with-v3 needs a stopped member. To save the v3 keys of a running member: ${save}`];
    throw commandError(`timed out waiting to acquire lock on ${source.database}`, details);
  }
  if (!withV3)
    reporter.report(warning`this copy has no keys of the v3 API, and so no data of Kubernetes. To save them: ${save}`);
}
