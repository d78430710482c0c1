import { adviceText } from '../../../base/advice/render.ts';
import { etcdutl } from '../../../base/index.ts';
import type { LogPosition } from '../../backend/index.ts';
import { EMPTY_SNAPSHOT, readLog, type SnapshotMark, WalError } from '../../../storage/wal/index.ts';
import { EntryType } from '../../../protocol/wire/disk.ts';
import { MemberStartError } from '../errors.ts';
import type { LogPlace } from './log-place.ts';

/** The database to which the entries of a log are applied. */
export interface LogReader {
  /** The last entry that was applied to the database. */
  readonly position: LogPosition;
  /** Whether the database file for the snapshot at `index` has been received. That file will replace the database. */
  readonly hasImage: (index: bigint) => boolean;
}

/**
 * Returns the snapshot at which reading the log must start. Normally this is the newest snapshot. If the database was
 * lost or is an old copy, it is an earlier snapshot, so that the database can be rebuilt from the log.
 * @throws MemberStartError if the database lacks changes that are not in the log either
 */
export function startOfLog(place: LogPlace, marks: readonly SnapshotMark[], reader: LogReader): SnapshotMark {
  const { position, hasImage } = reader;
  const newest = marks.at(-1) ?? EMPTY_SNAPSHOT;
  if (newest.index <= position.index || hasImage(newest.index)) return newest;
  const start = marks.findLast(({ index }) => index <= position.index) ?? EMPTY_SNAPSHOT;
  const problem = problemOf(place, marks, start, position);
  const { dataDir, database, walDir } = place.paths;
  if (problem !== undefined) {
    throw new MemberStartError(
      `the database '${database}' has only applied entry ${position.index}, so it is older than the snapshot at ` +
        `${newest.index}, and the log in '${walDir}' cannot bring it up to date: ${problem}. ` +
        `Put the right database back, or start with an empty ` +
        `data directory: in a cluster, remove this member and add it again; otherwise, restore a snapshot. ` +
        `To see what can be recovered: ${adviceText(etcdutl`inspect ${dataDir} --wal-dir=${walDir}`, {})}`,
    );
  }
  const fields = { path: database, 'consistent-index': position.index, 'snapshot-index': newest.index };
  place.log({ level: 'warn', message: 'rebuilding the database from the log', fields });
  return start;
}

/**
 * Checks that the log after `start` has all changes that the database needs. Returns the reason if it does not, or
 * undefined.
 */
function problemOf(
  { files, paths }: LogPlace,
  marks: readonly SnapshotMark[],
  start: SnapshotMark,
  position: LogPosition,
): string | undefined {
  const terms = new Map<bigint, bigint>();
  const later = marks.filter(({ index }) => index > start.index);
  const known = position.index > start.index && position.term > 0n ? [...later, position] : later;
  const isWanted = new Set(known.map(({ index }) => index));
  let firstRequest: bigint | undefined;
  try {
    readLog(files, paths.walDir, start, ({ type, index, term }) => {
      if (isWanted.has(index)) terms.set(index, term);
      if (type === EntryType.NORMAL) firstRequest ??= index;
    });
  } catch (error) {
    if (error instanceof WalError) return error.message;
    throw error;
  }
  // The log must contain the entries that the later snapshots and the database refer to. It does not if this member
  // skipped entries by receiving a snapshot, or if the database was copied from elsewhere.
  const foreign = known.find(({ index, term }) => terms.get(index) !== term);
  if (foreign) return `the log does not contain entry ${foreign.index} of term ${foreign.term}`;
  // Detect a member that was restored from a backup: its log has only membership entries before its first snapshot. The
  // restored keys are not in the log, so the database cannot be rebuilt from the log.
  const first = later[0];
  const isRestored = start.index === 0n && first !== undefined && first.index < (firstRequest ?? first.index + 1n);
  return isRestored ? 'the keys were restored from a snapshot and are not in the log' : undefined;
}
