import { bugBehind } from '../../base/bugs.ts';
import type { TemporarySpace } from '../../base/files/temporary-space.ts';
import { attempt, equalBytes, FileError, type FileSystem, workError } from '../../base/index.ts';
import type { KeyFile, Spool } from '../../offline/snapshot/index.ts';
import { TrailingDigest } from '../../offline/snapshot/source/digest.ts';

/** A plain save does not need the code for packed files. */
const loadSnapshots = () => import('../../offline/snapshot/index.ts');

/** The temporary copies of compressed backups. Unpacking takes long, so each pass over a file also checks its digest. */
export class UnpackedCopies {
  readonly #files: FileSystem;
  readonly #temporarySpace: TemporarySpace;
  readonly #signal: AbortSignal | undefined;
  readonly #identity: KeyFile | undefined;
  readonly #copies = new Map<string, Spool>();
  readonly #intact = new Map<string, boolean>();

  constructor(
    files: FileSystem,
    temporarySpace: TemporarySpace,
    signal: AbortSignal | undefined,
    identity: KeyFile | undefined,
  ) {
    this.#files = files;
    this.#identity = identity;
    this.#temporarySpace = temporarySpace;
    this.#signal = signal;
  }

  /**
   * Returns the database in a compressed file. It can be read until `keepOnly` discards it.
   * @throws TemporaryFileError, FileError, SnapshotError, the signal's reason
   */
  async open(path: string): Promise<Pick<Spool, 'path' | 'files'>> {
    const { spool } = await loadSnapshots();
    if (!this.#copies.has(path) && this.#intact.get(path) !== false) {
      const options = { temporarySpace: this.#temporarySpace };
      this.#copies.set(path, await spool(this.#files, this.#withRoom(this.#unpack(path)), options));
    }
    const copy = this.#copies.get(path);
    if (copy === undefined || !this.#intact.get(path)) throw new Error('it does not match its digest');
    return copy;
  }

  /** Whether a compressed file holds a snapshot that matches its digest. It needs no room. @throws FileError */
  async isIntact(path: string): Promise<boolean> {
    try {
      if (!this.#intact.has(path)) for await (const _ of this.#unpack(path));
    } catch (error) {
      if (!this.#intact.has(path)) throw error;
    }
    return this.#intact.get(path) === true;
  }

  /** Says why an encrypted file cannot be opened. Returns undefined if it can, or if it is damaged. It reads only the header. */
  async missingKeyOf(path: string): Promise<string | undefined> {
    const { formatOf, headOf, lacksKey, META_BYTES } = await loadSnapshots();
    const head = attempt(() => headOf(this.#files, path, META_BYTES));
    if (head === undefined || !formatOf(head)?.takesIdentity) return undefined;
    if (this.#identity === undefined) return 'it is encrypted, and no --identity was given';
    const failure: unknown = await this.#identity.requireKeyOf(head).catch((error: unknown) => error);
    return lacksKey(failure) ? failure.message : undefined;
  }

  /** Discards the copies of all other files. */
  keepOnly(paths: readonly string[]): void {
    for (const [path, copy] of this.#copies) {
      if (paths.includes(path)) continue;
      copy.remove();
      this.#copies.delete(path);
    }
  }

  /** Forgets all files, because their names may be used again. */
  clear(): void {
    this.keepOnly([]);
    this.#intact.clear();
  }

  async *#unpack(path: string): AsyncGenerator<Uint8Array, undefined> {
    const { snapshotChunks } = await loadSnapshots();
    const digest = new TrailingDigest();
    try {
      for await (const chunk of snapshotChunks(path, {
        files: this.#files,
        signal: this.#signal,
        identity: this.#identity,
      })) {
        digest.update(chunk);
        yield chunk;
      }
    } catch (thrown) {
      const error = workError(thrown);
      if (!(error instanceof FileError || this.#signal?.aborted || bugBehind(error))) this.#intact.set(path, false);
      throw error;
    }
    const { expected, actual } = digest.finish();
    this.#intact.set(path, equalBytes(expected, actual));
  }

  /** Refuses at the first chunk, instead of filling the disk and the memory first. */
  async *#withRoom(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, undefined> {
    const { hasRoomForCopy, statedSize } = await loadSnapshots();
    let isFirst = true;
    for await (const chunk of chunks) {
      if (isFirst && !hasRoomForCopy(this.#temporarySpace, statedSize(chunk)))
        throw this.#temporarySpace.noRoomError(undefined);
      isFirst = false;
      yield chunk;
    }
  }
}
