import { basename, join } from 'node:path';
import { timeInName } from '../../base/files/time-in-name.ts';
import { type FileSystem, type Warning, warning } from '../../base/index.ts';

/** A snapshot that `snapshot save --dir` has saved, as its name describes it. */
export interface BackupFile {
  readonly path: string;
  /** In hexadecimal. */
  readonly clusterId: string;
  /** Numbers the cluster's histories, from 1. A new history begins whenever the cluster is restored or wiped. */
  readonly history: number;
  readonly savedAt: Date;
  readonly revision: bigint;
  /** An encrypted backup is compressed too. */
  readonly isCompressed: boolean;
  readonly isEncrypted?: boolean;
  /** Whether the save has failed, because the snapshot may lack committed writes. */
  readonly isUnconfirmed?: boolean;
}

export const UNCONFIRMED_MARK = '-unconfirmed';

/** `snapshot save` gives this name to data that it cannot prove to be current, so the file's time says nothing. */
export const isUnconfirmed = ({ path }: { readonly path: string }): boolean =>
  basename(path).includes(UNCONFIRMED_MARK);

type Description = Omit<BackupFile, 'path'>;

/** A backup that the user has packed is never removed, so adding `.gz` or `.age` to one ending must not give another. */
const endingOf = ({ isCompressed, isEncrypted }: Description): string =>
  isEncrypted ? '.sealed.db.gz.age' : isCompressed ? '.managed.db.gz' : '.db';

export function backupName(description: Description): string {
  const { clusterId, history, savedAt, revision } = description;
  const marks = `${history === 1 ? '' : `-h${history}`}-r${revision}${description.isUnconfirmed ? UNCONFIRMED_MARK : ''}`;
  return `etcd-${clusterId}-${timeInName(savedAt)}${marks}${endingOf(description)}`;
}

/** Returns the name that a backup of ours would have if it were plain and confirmed. Returns other names unchanged. */
export const asPlainName = (name: string): string =>
  name
    .replace(/\.(managed\.db\.gz|sealed\.db\.gz\.age)$/, '.db')
    .replace(/(?<=Z(-h\d+)?-r\d+)-unconfirmed(?=\.db$)/, '');

const namePattern = /^etcd-([0-9a-f]{1,16})-(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z(?:-h(\d{1,9}))?-r(\d{1,19})\.db$/;

/** Returns the backups in a directory, the most recently saved first. Ignores other files. @throws FileError */
export function backupsIn(files: FileSystem, directory: string): BackupFile[] {
  return files
    .list(directory)
    .flatMap((name) => {
      const description = parseName(name);
      return description === undefined ? [] : [{ path: join(directory, name), ...description }];
    })
    .toSorted((a, b) => b.savedAt.getTime() - a.savedAt.getTime() || b.history - a.history || byRevision(a, b));
}

const PACKED_ENDING = /(?:\.(?:tar|t?gz|zst|xz|bz2|lz4|zip|7z|gpg|age|enc))+$/;

/** The rotation removes no backup that the user has compressed or encrypted, because the user may have meant to keep it. */
export function packedBackupWarnings(files: FileSystem, directory: string, clusterId: string): Warning[] {
  const packed = files
    .list(directory)
    .filter((name) => PACKED_ENDING.test(name) && parseName(name.replace(PACKED_ENDING, ''))?.clusterId === clusterId);
  const [first] = packed;
  if (first === undefined) return [];
  return [
    warning`backups that another program has compressed or encrypted are neither counted nor removed: ${packed.length}, such as ${first}`,
  ];
}

function parseName(name: string): Description | undefined {
  const [, clusterId = '', year, month, day, hour, minute, second, history = 1, revision = 0] =
    namePattern.exec(asPlainName(name)) ?? [];
  const savedAt = new Date(`${year}-${month}-${day}T${hour}:${minute}:${second}Z`);
  if (Number.isNaN(savedAt.getTime())) return undefined;
  return {
    clusterId,
    history: Number(history),
    savedAt,
    revision: BigInt(revision),
    isCompressed: !name.endsWith('.db'),
    isEncrypted: name.endsWith('.age'),
    isUnconfirmed: isUnconfirmed({ path: name }),
  };
}

/**
 * Sorts the highest revision first. Unless the cluster was restored or wiped, that is the newest backup, even if the
 * host's clock went back.
 */
export const byRevision = (a: BackupFile, b: BackupFile): number => Number(b.revision - a.revision);
