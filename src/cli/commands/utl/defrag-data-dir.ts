import { formatSize, type LogSink, messageOf } from '../../../base/index.ts';
import { defragment } from '../../../offline/snapshot/index.ts';
import { consoleLog } from '../../io/console-log.ts';
import { withLongWork } from '../../io/long-work.ts';
import type { Context } from '../../program/context.ts';
import { commandError } from '../../errors/errors.ts';
import { lockTimeoutMs } from '../../command-parts/lock-flags.ts';
import { orInterrupted } from '../../command-parts/interruptible.ts';
import { hintsFor } from '../../command-parts/snapshot-source.ts';

export interface DefragOptions {
  readonly dataDir: string;
  /** `--timeout` in milliseconds. */
  readonly timeout: number;
}

/** Defragments the database of a stopped member. If interrupted, it leaves the database unchanged. */
export async function defragDataDir(context: Context, { dataDir, timeout }: DefragOptions): Promise<void> {
  const { io } = context;
  const signal = io.interrupts();
  await orInterrupted(signal, async () => {
    try {
      await withLongWork(context, 'defragmenting', (progress) => {
        const bar = progress.bar('defragmenting', formatSize);
        const log: LogSink = (event) => {
          progress.clear();
          consoleLog(io.stderr)(event);
        };
        const onProgress = (done: number, total: number): void => bar.update(done, total);
        return defragment({ dataDir, lockTimeoutMs: lockTimeoutMs(timeout), log, signal, onProgress });
      });
    } catch (error) {
      const reason = messageOf(error);
      const details = await hintsFor(error, dataDir);
      throw commandError(`Failed to defragment etcd data[${dataDir}] (${reason})`, details, error);
    }
  });
}
