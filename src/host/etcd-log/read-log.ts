import { nodeFiles } from '../../base/files/node-files.ts';
import { inputLimits, limited } from '../../base/index.ts';

import { EntryReader } from './entries.ts';
import type { EtcdLog } from './log.ts';
import { quoteLine } from './quote.ts';
import { RunSplitter } from './splitter.ts';
import { eachLine } from './text-lines.ts';
import { isPossibleTime } from './times.ts';

export interface ReadLogOptions {
  readonly signal?: AbortSignal | undefined;
  /** Gives the year, and the offset of this host's zone, to times that have none. The default is the current time. */
  readonly nowMs?: number;
  /** The names of the inputs. Files whose names differ in more than a number or a suffix are from different members. */
  readonly names?: readonly string[];
}

/**
 * Reads etcd's log as a stream, in bounded memory. The input may be compressed, or an archive of logs.
 * @param inputs the bytes of a file, or of several files such as the logs of a pod's containers, the oldest first. A
 * run never continues in the next file.
 * @throws InputLimitError above `inputLimits.log`; the input's error; the signal's reason
 */
export async function readLog(
  inputs: AsyncIterable<Uint8Array> | readonly AsyncIterable<Uint8Array>[],
  { signal, nowMs = Date.now(), names: inputNames = [] }: ReadLogOptions = {},
): Promise<EtcdLog> {
  // Most runs of doctor read no log, and should not load the code for archives.
  const { contentsOf } = await import('../../offline/snapshot/index.ts');
  const splitter = new RunSplitter(nowMs);
  let lineCount = 0;
  let hasUnreadTimes = false;
  let impossibleTime: string | undefined;
  let gap: EtcdLog['gap'];
  const unpacking = {
    files: nodeFiles,
    signal,
    limit: inputLimits.log,
    onDamage: () => {
      gap = 'damaged-archive';
    },
  };
  for (const [at, input] of (Symbol.asyncIterator in inputs ? [inputs] : inputs).entries()) {
    for await (const { names, chunks, isDatabase } of contentsOf(limited(input, inputLimits.log), unpacking)) {
      if (isDatabase) continue;
      const name = names.at(-1) ?? inputNames[at] ?? '';
      splitter.endFile(seriesOf(name), restartsBefore(name));
      const reader = new EntryReader(nowMs, (placed) => {
        const { entry, wrapper, number } = placed;
        hasUnreadTimes ||= wrapper.pid !== undefined && (wrapper.timeMs ?? entry.timeMs) === undefined;
        if (isPossibleTime(entry.timeMs) && isPossibleTime(wrapper.timeMs)) return splitter.add(placed);
        impossibleTime ??= `line ${number}${name && ` of ${quoteLine(name)}`}`;
        splitter.add({ number, entry: { ...entry, timeMs: undefined }, wrapper: { ...wrapper, timeMs: undefined } });
      });
      await eachLine(chunks, (line) => reader.add(line));
      reader.flush();
      lineCount += reader.lineCount;
    }
  }
  splitter.endFile();
  const { members, others } = splitter;
  const found = members.toMembers();
  if (splitter.hasTooManyStreams || members.hasTooMany) gap ??= 'too-many-members';
  return {
    lineCount,
    // The lines of a temporary etcd say nothing about the member.
    etcdLineCount: found.length === 0 ? 0 : splitter.etcdLineCount,
    members: found,
    otherErrors: others.errors,
    distribution: others.distribution,
    gap,
    ...(hasUnreadTimes ? { hasUnreadTimes: true } : {}),
    ...(impossibleTime && { impossibleTime }),
  };
}

/** The kubelet names each log of a container after the number of restarts so far. */
function restartsBefore(path: string): number | undefined {
  const number = /(?:^|\/)[^/_]+_[^/_]+_[\da-f-]+\/[^/]+\/(\d{1,9})\.log[^/]*$/.exec(path)?.[1];
  return number === undefined ? undefined : Number(number);
}

/** The files of one member differ only in a number or a suffix: `0.log`, `previous.log`, `etcd.log.1.gz`. */
const seriesOf = (path: string): string =>
  path.replace(/(?:^|\/)(?:\d+|current|previous)\.log[^/]*$|(?<=\.log)[.-][^/]*$/, '');
