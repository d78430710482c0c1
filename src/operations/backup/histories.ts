import { bugBehind } from '../../base/bugs.ts';
import { TemporaryFileError } from '../../base/files/temporary-space.ts';
import { FileError, type FileSystem, workError } from '../../base/index.ts';
import {
  canFollow,
  type Database,
  hasValidDigest,
  type Lineage,
  lineage,
  withDatabase,
} from '../../offline/snapshot/index.ts';
import { type BackupFile, byRevision } from './files.ts';
import type { UnpackedCopies } from './unpacked-copies.ts';
import { Comparisons } from './comparisons.ts';

type Stored = Pick<BackupFile, 'path' | 'isCompressed'>;

/** A new snapshot, and the backups that can be newer than it. */
export interface Newcomer extends Stored {
  /** Whether a concurrent run has saved a backup. */
  readonly isConcurrent: (file: BackupFile) => boolean;
  /** Whether the snapshot may lack entries that any earlier backup has. */
  readonly mayBeBehind: boolean;
}

export interface Found {
  readonly history: number;
  /** Whether the snapshot fits that history only if it is behind. A restored cluster looks the same. */
  readonly isGuessed: boolean;
  /** The backups that the snapshot is proved to continue, the newest first. Each is a later state of the next. */
  readonly chain?: readonly BackupFile[];
}

/** The comparison of a new snapshot with one history. */
interface Trial extends Newcomer {
  isGuessed: boolean;
  /** Stays empty unless the snapshot is a later state of the latest backup. */
  readonly chain: BackupFile[];
}

/**
 * The backups of one cluster ID, grouped by history. A new history begins whenever the cluster is restored or wiped. To
 * find its history, a new snapshot is compared with the latest backup of each history. The history's number is stored
 * in the file name, because compactions eventually remove the revisions that the comparison needs.
 */
export class Histories {
  readonly #files: FileSystem;
  readonly #copies: UnpackedCopies;
  readonly #backups: readonly BackupFile[];
  readonly #signal: AbortSignal | undefined;
  readonly #intact = new Map<BackupFile, boolean>();
  /**
   * The backups that could not be read, because of a file error or a bug of ours. They are not known to be damaged, or
   * to belong to another history.
   */
  readonly readErrors = new Map<BackupFile, Error>();
  /** Why the keys do not open a backup. Nothing can be compared across such a gap. `find` fills this map. */
  readonly gaps = new Map<BackupFile, string>();
  readonly #comparisons = new Map<number, Comparisons>();

  constructor(
    files: FileSystem,
    copies: UnpackedCopies,
    backups: readonly BackupFile[],
    signal: AbortSignal | undefined,
  ) {
    this.#files = files;
    this.#copies = copies;
    this.#backups = backups.toSorted(byRevision);
    this.#signal = signal;
  }

  /** Returns the backups of a history since its last gap, the newest first. */
  backupsOf(history: number): BackupFile[] {
    const all = this.#backups.filter((file) => file.history === history);
    const gap = all.findIndex((file) => this.gaps.has(file));
    return gap < 0 ? all : all.slice(0, gap);
  }

  /** Lets later runs skip the comparisons of this run. Plain backups are cheap to compare, so they need no such file. */
  remember(saved: BackupFile, sha256: string, chain: readonly BackupFile[]): void {
    if (![saved, ...chain].some(({ isCompressed }) => isCompressed)) return;
    this.#comparisonsOf(saved).noteIntact(saved, sha256);
    this.#comparisonsOf(saved).save([saved, ...chain]);
  }

  #comparisonsOf(file: BackupFile): Comparisons {
    return this.#comparisons.getOrInsertComputed(file.history, () => new Comparisons(this.#files, file));
  }

  /**
   * Returns the number of the history (the backups since one restore or wipe) that a snapshot continues. Returns an
   * unused number if it continues none. It passes over the backups once, because a compressed backup is slow to open.
   * A history whose latest backup is a gap is not continued: a restore in that gap could never be seen afterwards.
   * @throws TemporaryFileError, the signal's reason
   */
  async find(snapshot: Newcomer): Promise<Found> {
    for (const file of this.#backups) {
      const problem = file.isEncrypted ? await this.#copies.missingKeyOf(file.path) : undefined;
      if (problem !== undefined) this.gaps.set(file, problem);
    }
    const numbers = [...new Set(this.#backups.map(({ history }) => history))].toSorted((a, b) => b - a);
    let possible: Found | undefined;
    for (const history of numbers) {
      const trial: Trial = { ...snapshot, isGuessed: false, chain: [] };
      const result = await this.#compareWith(this.backupsOf(history), trial);
      const found = { history, isGuessed: trial.isGuessed, chain: trial.chain };
      if (result === 'same') return found;
      if (result === 'possible') possible ??= found;
    }
    return possible ?? { history: (numbers[0] ?? 0) + 1, isGuessed: false };
  }

  /** Whether a backup can be read and matches its digest. Its content was verified when it was saved. */
  async isIntact(file: BackupFile): Promise<boolean> {
    if (this.readErrors.has(file)) return false;
    const check = (): Promise<boolean> =>
      file.isCompressed
        ? this.#comparisonsOf(file).isIntact(file, () => this.#copies.isIntact(file.path))
        : hasValidDigest(this.#files, file.path, this.#signal);
    const isIntact =
      this.#intact.get(file) ??
      (await check().catch((error: unknown) => {
        if (!(error instanceof FileError)) throw error;
        this.readErrors.set(file, error);
        return false;
      }));
    this.#intact.set(file, isIntact);
    return isIntact;
  }

  async #compareWith(backups: readonly BackupFile[], trial: Trial): Promise<Lineage> {
    for (const [index, latest] of backups.entries()) {
      this.#copies.keepOnly([trial.path]);
      trial.isGuessed = false;
      let isLater = false;
      const result = await this.#compare(latest, trial, async (backup, snapshot) => {
        const forward = await lineage(backup, snapshot, this.#signal);
        isLater = forward !== 'other';
        return forward === 'other' && assumeAhead(trial, latest) ? lineage(snapshot, backup, this.#signal) : forward;
      });
      if (!(await this.isIntact(latest))) continue;
      if (isLater) trial.chain.push(latest);
      const isPossible = result !== undefined && result !== 'other';
      return isPossible && (await this.#isChain(trial, latest, backups.slice(index + 1))) ? result : 'other';
    }
    trial.isGuessed = false;
    // A new number would be permanent. If it was due, the next run that can read these backups finds the chain broken.
    return backups.some((file) => this.readErrors.has(file)) ? 'possible' : 'other';
  }

  /**
   * Whether each backup really is a later state of the previous backup. The file names do not prove that, because files
   * get copied, and names in the old format 1 do not show whether the cluster was restored in between.
   */
  async #isChain(trial: Trial, latest: BackupFile, earlier: BackupFile[]): Promise<boolean> {
    let next = latest;
    /** The snapshot, or the nearest backup that has a higher revision than `next`. */
    let later: Stored = trial;
    for (const file of earlier) {
      this.#copies.keepOnly([next.path, later.path]);
      const isTie = file.revision === next.revision;
      const follows = this.#comparisonsOf(file).follows(file, next) || (await this.#compare(file, next, canFollow));
      if (follows && trial.chain.at(-1) === next) trial.chain.push(file);
      const fits =
        follows ||
        // The names do not order backups of one revision, but a later state has to continue each of them.
        (isTie && (await this.#compare(file, later, canFollow))) ||
        (isTie && (await this.#compare(file, next, (a, b) => canFollow(b, a) && assumeAhead(trial, file))));
      if (!fits && (await this.isIntact(file))) return false;
      if (fits && !isTie) later = next;
      if (fits) next = file;
    }
    return true;
  }

  /** Returns undefined if a file cannot be read, because a damaged old backup must not prevent a new backup. */
  async #compare<T>(
    backup: BackupFile,
    other: Stored,
    compare: (a: Database, b: Database) => T | Promise<T>,
  ): Promise<T | undefined> {
    try {
      return await this.#withDatabase(backup, (a) => this.#withDatabase(other, (b) => compare(a, b)));
    } catch (thrown) {
      const error = workError(thrown);
      this.#signal?.throwIfAborted();
      if (error instanceof TemporaryFileError) throw error;
      const readError = error instanceof FileError ? error : bugBehind(error);
      if (readError) this.readErrors.set(backup, readError);
      return undefined;
    }
  }

  async #withDatabase<T>({ path, isCompressed }: Stored, work: (database: Database) => T | Promise<T>): Promise<T> {
    if (!isCompressed) return withDatabase(this.#files, path, work);
    const backup = this.#backups.find((file) => file.path === path);
    if (backup !== undefined) await this.#comparisonsOf(backup).hashOf(backup);
    const copy = await this.#copies.open(path);
    return withDatabase(copy.files, copy.path, work);
  }
}

/** Whether a backup can be newer than the snapshot. Records in `trial` if that is only a guess. */
function assumeAhead(trial: Trial, file: BackupFile): boolean {
  if (trial.isConcurrent(file)) return true;
  trial.isGuessed ||= trial.mayBeBehind;
  return trial.mayBeBehind;
}
