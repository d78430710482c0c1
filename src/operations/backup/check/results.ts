/** The types of the results of a backup check. */
import { formatMs } from '../../../base/index.ts';
import type { Examined, ExaminedBackup } from './examine.ts';
import type { NameTime } from './name-times.ts';

/** A file, or one snapshot in an archive. */
export type ExaminedFile = Examined & FileFacts;
export type UndatedBackup = ExaminedBackup & FileFacts;
export type CheckedBackup = UndatedBackup & BackupTimes;

interface FileFacts {
  readonly path: string;
  /** The path on the command line in which the file was found. */
  readonly root: string;
  readonly size?: number | undefined;
  /** The mtime of the file when it was opened. */
  readonly modifiedMs?: number | undefined;
}

interface BackupTimes {
  /** Undefined for a path that cannot be read, and for a data directory whose age is unknown. */
  readonly savedAtMs: number | undefined;
  readonly timeFrom: 'name' | 'mtime';
  /** If this backup is a copy: the path of the original file, whose time it takes. */
  readonly copyOf?: string;
  /** The time that the backup would have if it were not a copy. */
  readonly ownTimeMs: number | undefined;
  readonly nameTime: NameTime | undefined;
  readonly sharedDate?: SharedDate | undefined;
}

/** A date in a backup's name that was ignored, because backups of other times have it too. */
export interface SharedDate {
  readonly text: string;
  /** Whether it may be the date of all these backups after all. */
  readonly isDoubtful: boolean;
}

export interface BackupProblem {
  readonly code: 'none' | 'damaged' | 'unreadable' | 'unchecked' | 'stale' | 'empty' | 'lost';
  readonly message: string;
}

/** A doubt that fails only a strict check, because a healthy job can cause it too. */
export interface BackupWarning {
  readonly code:
    | 'unchecked'
    | 'age'
    | 'copy'
    | 'unchanged'
    | 'history'
    | 'cluster'
    | 'empty'
    | 'no-keys'
    | 'size'
    | 'checksum'
    | 'writing';
  readonly message: string;
}

export interface Findings {
  readonly problems: readonly BackupProblem[];
  readonly warnings: readonly BackupWarning[];
}

export const isEncrypted = (file: Examined): boolean => file.state === 'unchecked' && file.isEncrypted === true;

export const nameOf = ({ path, entry }: Pick<ExaminedFile, 'path' | 'entry'>): string =>
  entry === undefined ? path : `${path} (${entry})`;

export const ageText = (ms: number): string => formatMs(Math.ceil(ms / 1000) * 1000);

export const noKeysText = (backup: string): string =>
  `${backup} has no keys. Unless the cluster is empty, check the endpoint of the backup job, and whether the clients use the v2 API, whose keys are in no snapshot`;
