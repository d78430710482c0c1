import { bugBehind } from '../../base/bugs.ts';
import { FileError, type FileSystem } from '../../base/index.ts';
import {
  canFollow,
  type Database,
  hasValidDigest,
  type Lineage,
  lineage,
  withDatabase,
} from '../../offline/snapshot/index.ts';
import { type BackupFile, byRevision } from './files.ts';

/** Whether a backup can be newer than the snapshot. */
export type MayBeAhead = (file: BackupFile) => boolean;

/**
 * The backups of one cluster ID, grouped by history. A new history begins whenever the cluster is restored or wiped. To
 * find its history, a new snapshot is compared with the latest backup of each history. The history's number is stored
 * in the file name, because compactions eventually remove the revisions that the comparison needs.
 */
export class Histories {
  readonly #files: FileSystem;
  readonly #backups: readonly BackupFile[];
  readonly #signal: AbortSignal | undefined;
  readonly #intact = new Map<BackupFile, boolean>();
  /**
   * The backups that could not be read, because of a file error or a bug of ours. They are not known to be damaged, or
   * to belong to another history.
   */
  readonly readErrors = new Map<BackupFile, Error>();

  constructor(files: FileSystem, backups: readonly BackupFile[], signal: AbortSignal | undefined) {
    this.#files = files;
    this.#backups = backups.toSorted(byRevision);
    this.#signal = signal;
  }

  /** Returns the backups of a history, the newest first. */
  backupsOf(history: number): BackupFile[] {
    return this.#backups.filter((file) => file.history === history);
  }

  /**
   * Returns the number of the history (the backups since one restore or wipe) that a snapshot continues. Returns an
   * unused number if it continues none.
   */
  async find(path: string, mayBeAhead: MayBeAhead): Promise<number> {
    const numbers = [...new Set(this.#backups.map(({ history }) => history))].toSorted((a, b) => b - a);
    let possible: number | undefined;
    for (const history of numbers) {
      const result = await this.#compareWith(this.backupsOf(history), path, mayBeAhead);
      if (result === 'same') return history;
      if (result === 'possible') possible ??= history;
    }
    return possible ?? (numbers[0] ?? 0) + 1;
  }

  /** Whether a backup can be read and matches its digest. Its content was verified when it was saved. */
  async isIntact(file: BackupFile): Promise<boolean> {
    if (this.readErrors.has(file)) return false;
    const isIntact =
      this.#intact.get(file) ??
      (await hasValidDigest(this.#files, file.path, this.#signal).catch((error: unknown) => {
        if (!(error instanceof FileError)) throw error;
        this.readErrors.set(file, error);
        return false;
      }));
    this.#intact.set(file, isIntact);
    return isIntact;
  }

  async #compareWith(backups: readonly BackupFile[], path: string, mayBeAhead: MayBeAhead): Promise<Lineage> {
    for (const [index, latest] of backups.entries()) {
      const result = await this.#compare(latest, path, async (backup, snapshot) => {
        const forward = await lineage(backup, snapshot, this.#signal);
        return forward === 'other' && mayBeAhead(latest) ? lineage(snapshot, backup, this.#signal) : forward;
      });
      if (!(await this.isIntact(latest))) continue;
      const earlier = backups.slice(index + 1);
      return result !== undefined && (await this.#isChain(path, latest, earlier, mayBeAhead)) ? result : 'other';
    }
    // A new number would be permanent. If it was due, the next run that can read these backups finds the chain broken.
    return backups.some((file) => this.readErrors.has(file)) ? 'possible' : 'other';
  }

  /**
   * Whether each backup really is a later state of the previous backup. The file names do not prove that, because files
   * get copied, and names in the old format 1 do not show whether the cluster was restored in between.
   */
  async #isChain(path: string, latest: BackupFile, earlier: BackupFile[], mayBeAhead: MayBeAhead): Promise<boolean> {
    let next = latest;
    /** The snapshot, or the nearest backup that has a higher revision than `next`. */
    let later = path;
    for (const file of earlier) {
      const isTie = file.revision === next.revision;
      const isLoose = isTie && mayBeAhead(file);
      const fits =
        (await this.#compare(file, next.path, (a, b) => canFollow(a, b) || (isLoose && canFollow(b, a)))) ||
        // The names do not order backups of one revision, but a later state has to continue each of them.
        (isTie && (await this.#compare(file, later, canFollow)));
      if (!fits && (await this.isIntact(file))) return false;
      if (fits && !isTie) later = next.path;
      if (fits) next = file;
    }
    return true;
  }

  /** Returns undefined if a file cannot be read, because a damaged old backup must not prevent a new backup. */
  async #compare<T>(
    backup: BackupFile,
    other: string,
    compare: (a: Database, b: Database) => T | Promise<T>,
  ): Promise<T | undefined> {
    try {
      return await withDatabase(this.#files, backup.path, (a) =>
        withDatabase(this.#files, other, (b) => compare(a, b)),
      );
    } catch (error) {
      this.#signal?.throwIfAborted();
      const readError = error instanceof FileError ? error : bugBehind(error);
      if (readError) this.readErrors.set(backup, readError);
      return undefined;
    }
  }
}
