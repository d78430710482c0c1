import type { FileSystem, LogSink } from '../../../base/index.ts';
import type { DataDirPaths } from '../../../storage/schema/index.ts';
import type { WriterOptions } from '../../../storage/wal/index.ts';
import type { MemberLogLock } from '../storage/log-lock.ts';

/** The location of a log and the options for writing it. */
export interface LogPlace {
  readonly files: FileSystem;
  readonly paths: DataDirPaths;
  readonly log: LogSink;
  /** Undefined if the files are not on a disk. */
  readonly lock: MemberLogLock | undefined;
  readonly writer: WriterOptions;
}
