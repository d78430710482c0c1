import { lockFile } from '../../../base/files/file-lock.ts';
import { nodeFiles } from '../../../base/files/node-files.ts';
import type { RescueDependencies } from '../../../offline/rescue/index.ts';
import { filePath } from '../../flags/index.ts';
import type { Run } from '../../io/run.ts';
import { statusLine } from '../../io/status-line.ts';
import { orInterrupted } from '../../command-parts/interruptible.ts';

export const walDirFlag = filePath('directory of the write-ahead log, if it is not in the data directory', {
  empty: 'ignored',
});

export const realFiles: RescueDependencies = {
  files: nodeFiles,
  lock: (path, timeoutMs, signal) => lockFile(path, 'shared', timeoutMs, signal),
};

/** Runs `work` on the real files, with progress on a terminal, until it ends or is interrupted. */
export async function withProgress<T>(run: Run, work: (dependencies: RescueDependencies) => Promise<T>): Promise<T> {
  const signal = run.io.interrupts('until-output');
  using line = statusLine(run);
  const onProgress = (phase: string, done: number, total: number): void =>
    line.show(`${phase} ${Math.floor((100 * done) / Math.max(done, total, 1))}%`);
  return await orInterrupted(signal, () => work({ ...realFiles, signal, onProgress }));
}
