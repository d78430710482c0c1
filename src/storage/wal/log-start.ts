import type { FileSystem } from '../../base/index.ts';
import type { WalError } from './errors.ts';
import { EMPTY_SNAPSHOT, type SnapshotMark } from './messages.ts';
import { readSnapshotMarks } from './read.ts';
import { CURRENT_RULES, type ReadRules } from './rules.ts';
import { readNewestSnapFile, type Snapshot } from './snap-file.ts';

interface Options {
  /** Without it, no .snap file is read, and the log starts at its newest snapshot record. */
  readonly snapDir?: string;
  /** Default: the rules of the newest release. */
  readonly rules?: ReadRules;
  readonly onBroken?: (path: string, error: WalError) => void;
}

interface LogStart {
  /** etcd reads the entries after this snapshot. */
  readonly start: SnapshotMark;
  /** The .snap file of `start`. etcd 3.8 writes no such files, and sends a snapshot without data to older members. */
  readonly snapshot: Snapshot | undefined;
  /** The newest snapshot record. It is later than `start` if a release that needs .snap files has lost its file. */
  readonly newest: SnapshotMark;
}

/** Finds the snapshot after which etcd starts reading its log. @throws WalError, FileError */
export function findLogStart(files: FileSystem, walDir: string, options: Options = {}): LogStart {
  const { snapDir, rules = CURRENT_RULES, onBroken } = options;
  const marks = readSnapshotMarks(files, walDir, rules);
  const newest = marks.at(-1) ?? EMPTY_SNAPSHOT;
  if (snapDir === undefined) return { start: newest, snapshot: undefined, newest };
  const file = files.stat(snapDir) && readNewestSnapFile(files, snapDir, marks, onBroken);
  const isUsed = rules.needsSnapFile || (file !== undefined && file.index >= newest.index);
  return isUsed
    ? { start: file ?? EMPTY_SNAPSHOT, snapshot: file, newest }
    : { start: newest, snapshot: undefined, newest };
}
