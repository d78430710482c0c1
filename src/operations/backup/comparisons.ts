/**
 * Remembers which backups of a history were compared, because a packed backup is slow to open. The hidden file has one
 * line for each backup, the newest first, and each backup is a later state of those below it. A backup is known by its
 * content, so the file stays true whatever happens to the folder. If it is missing or damaged, nothing is known.
 */
import { createHash, hash } from 'node:crypto';
import { basename, dirname, join } from 'node:path';
import { readText, replacePrivateText } from '../../base/files/text-files.ts';
import { readFully } from '../../base/files/read-write.ts';
import { attempt, type FileSystem } from '../../base/index.ts';
import { chunksOf } from '../../offline/snapshot/index.ts';
import type { BackupFile } from './files.ts';

/** A snapshot, a gzip file and an age file all end with a checksum of their content. */
const END_BYTES = 4096;

export class Comparisons {
  readonly #files: FileSystem;
  readonly #path: string;
  /** The line of each fingerprint in the file. */
  readonly #lines = new Map<string, number>();
  /** The SHA-256 of each whole file that was found intact, by its fingerprint. */
  readonly #hashes = new Map<string, string>();
  readonly #fingerprints = new Map<string, string>();
  /** The SHA-256 of each file that this run has read, by its path. */
  readonly #readHashes = new Map<string, Promise<string>>();

  /** @param backup any backup of the history */
  constructor(files: FileSystem, { path, clusterId, history }: BackupFile) {
    this.#files = files;
    this.#path = join(dirname(path), `.etcd-${clusterId}-h${history}.compared`);
    // Opening a named pipe would wait for its writer.
    const read = (): string => (files.stat(this.#path)?.kind === 'file' ? readText(files, this.#path) : '');
    const [checksum, ...lines] = attempt(read)?.split('\n') ?? [];
    for (const [at, line] of (checksum === hash('sha256', lines.join('\n')) ? lines : []).entries()) {
      const [fingerprint = '', sha256] = line.split(' ');
      this.#lines.set(fingerprint, at);
      if (sha256) this.#hashes.set(fingerprint, sha256);
    }
  }

  /** Whether `later` is known to be a later state of `earlier`. */
  follows(earlier: BackupFile, later: BackupFile): boolean {
    const lineOf = (file: BackupFile): number => this.#lines.get(this.#fingerprintOf(file)) ?? Number.NaN;
    return lineOf(later) < lineOf(earlier);
  }

  /**
   * Calls `check` unless the file has the same bytes as when that check passed. Hashing a packed file takes a fraction of
   * the time that unpacking it takes.
   * @throws FileError, the errors of `check`
   */
  async isIntact(file: BackupFile, check: () => Promise<boolean>): Promise<boolean> {
    const sha256 = await this.hashOf(file);
    if (this.#hashes.get(this.#fingerprintOf(file)) !== sha256 && !(await check())) return false;
    this.noteIntact(file, sha256);
    return true;
  }

  /**
   * Reads a file only once. Call this before the file is unpacked, because a later hash could include damage that the
   * unpacking has not seen.
   * @throws FileError
   */
  hashOf({ path }: BackupFile): Promise<string> {
    return this.#readHashes.getOrInsertComputed(path, async () => {
      const whole = createHash('sha256');
      using opened = this.#files.open(path, 'read');
      for await (const chunk of chunksOf(opened)) whole.update(chunk);
      return whole.digest('hex');
    });
  }

  noteIntact(file: BackupFile, sha256: string): void {
    this.#hashes.set(this.#fingerprintOf(file), sha256);
  }

  /** A failure is ignored, because the next run can compare the backups again. @param chain the newest backup first */
  save(chain: readonly BackupFile[]): void {
    const fingerprints = chain.map((file) => this.#fingerprintOf(file)).filter(Boolean);
    const text = fingerprints.map((each) => `${each} ${this.#hashes.get(each) ?? ''}`).join('\n');
    attempt(() => replacePrivateText(this.#files, this.#path, `${hash('sha256', text)}\n${text}`, false));
  }

  /** Returns an empty text for a file that cannot be read. */
  #fingerprintOf({ path }: BackupFile): string {
    const read = (): string => {
      using file = this.#files.open(path, 'read');
      const end = Buffer.alloc(Math.min(END_BYTES, file.size()));
      readFully(file, end, file.size() - end.length);
      return createHash('sha256')
        .update(`${basename(path)} ${file.size()} `)
        .update(end)
        .digest('hex');
    };
    return this.#fingerprints.getOrInsertComputed(path, () => attempt(read) ?? '');
  }
}
