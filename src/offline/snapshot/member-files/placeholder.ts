/**
 * A restore replaces several files, which cannot be done atomically. During the restore, the database file contains
 * only this text, so etcd fails to start, even if the restore is killed. With no database file at all, etcd would start
 * as an empty member.
 */
import { writeFully } from '../../../base/files/read-write.ts';
import { type FileSystem, ifReadable } from '../../../base/index.ts';
import { readText } from '../../../base/files/text-files.ts';

const TEXT = 'This is not a database: a snapshot restore is replacing this member, or was killed. Run it again.\n';

/**
 * Writes the text file that takes the database's place during a restore.
 * @param like the file whose owner, group and mode are copied
 */
export function writePlaceholder(files: FileSystem, path: string, like: string): void {
  using file = files.open(path, 'create');
  file.copyAccess?.(like);
  writeFully(file, Buffer.from(TEXT), 0);
  file.fsync();
}

/** Whether a member's database is still the text file that a restore puts there until it has finished. */
export const isRestoreUnfinished = (files: FileSystem, database: string): boolean =>
  ifReadable(() => files.stat(database)?.size === TEXT.length && readText(files, database) === TEXT) ?? false;
