import { writeFully } from '../../base/files/read-write.ts';
import type { File } from '../../base/index.ts';
import { Checker } from './checker.ts';
import { Database } from './database.ts';
import { BboltError } from './errors.ts';
import { FreePages } from './free-pages.ts';
import { encodeMeta, type Meta } from './meta.ts';
import { PageAllocator } from './page-allocator.ts';
import { SEQUENTIAL_FILL, SplitRule } from './split.ts';
import { WriteBucket } from './write-bucket.ts';

/** The file grows in steps of this size, because an fsync takes longer when the file size has changed. */
const GROWTH_BYTES = 1024 * 1024;

/** The result of an update whose pages have been written, but whose meta page has not been written yet. */
interface Written {
  readonly pages: PageAllocator;
  readonly meta: Meta;
}

/**
 * Makes repeated changes to a database file. Unlike the function `update`, it reuses free pages. Pages that one update
 * frees can be reused by the next update, because a crash can no longer bring back the state that used them. Like etcd
 * on Linux, it writes no freelist, so the next program that opens the file rebuilds the freelist.
 *
 * The caller must lock the file. To read the file, create a `Database` between two updates. That `Database` stays valid
 * during the next update, but the update after that may overwrite its pages.
 */
export class Updater {
  readonly #file: File;
  #free: FreePages;
  #pageCount: number;
  readonly #pageSize: number;
  #failure: unknown;

  private constructor(file: File, free: FreePages, pageCount: number, pageSize: number) {
    this.#file = file;
    this.#free = free;
    this.#pageCount = pageCount;
    this.#pageSize = pageSize;
  }

  /** Reads and checks the whole file to find the free pages. @throws BboltError if it is damaged; FileError */
  static open(file: File): Updater {
    const steps = Updater.openInSteps(file);
    let step = steps.next();
    while (step.done !== true) step = steps.next();
    return step.value;
  }

  /** Like `open`, but yields regularly so that other work can run. */
  static *openInSteps(file: File): Generator<void, Updater> {
    const database = new Database(file);
    const checker = new Checker(database);
    yield* checker.run();
    const [problem] = checker.problems.messages;
    if (problem !== undefined) throw new BboltError('corrupt', `corrupt database: ${problem}`);
    const { pageCount, pageSize } = database.meta;
    return new Updater(file, new FreePages(checker.reachable.missing()), pageCount, pageSize);
  }

  /** Continues on the same file after it was closed and opened again, without another check. */
  reopened(file: File): Updater {
    return new Updater(file, this.#free, this.#pageCount, this.#pageSize);
  }

  /** The size of all pages. */
  get sizeBytes(): number {
    return this.#pageCount * this.#pageSize;
  }

  /** The size of all pages that are not free. */
  get inUseBytes(): number {
    return (this.#pageCount - this.#free.size) * this.#pageSize;
  }

  /**
   * Applies a change atomically, like the function `update`. After a failed write or fsync, all further updates throw
   * the same error, because the state of the file is unknown.
   * @throws BboltError, FileError, and what `change` throws
   */
  update(change: (root: WriteBucket) => void): void {
    const written = this.#write(change);
    if (written === undefined) return;
    try {
      this.#file.fdatasync();
      this.#point(written);
      this.#file.fdatasync();
    } catch (error) {
      throw this.#failed(error);
    }
    this.#accept(written);
  }

  /**
   * Like `update`, but with asynchronous fsyncs. `change` runs, and its keys and values are written, before this method
   * returns. Only one update can run at a time. After `stop`, keep the file open until a running update has ended.
   */
  async updateAsync(change: (root: WriteBucket) => void): Promise<void> {
    const written = this.#write(change);
    if (written === undefined) return;
    try {
      await this.#file.fdatasyncAsync();
      if (this.#failure !== undefined) throw this.#failure;
      this.#point(written);
      await this.#file.fdatasyncAsync();
    } catch (error) {
      throw this.#failed(error);
    }
    this.#accept(written);
  }

  /** Prevents all further writes. An update that is in progress fails at its next step. */
  stop(): void {
    this.#failure ??= new Error('the database was closed');
  }

  /** Writes the pages of the new state, but not the meta page. Returns undefined if `change` changed nothing. */
  #write(change: (root: WriteBucket) => void): Written | undefined {
    if (this.#failure !== undefined) throw this.#failure;
    const database = new Database(this.#file);
    const { meta, reader, root } = database;
    const pages = new PageAllocator(this.#file, meta.pageSize, meta.pageCount, this.#free);
    const bucket = new WriteBucket({ reader, pages, rule: new SplitRule(meta.pageSize, SEQUENTIAL_FILL) }, root.header);
    change(bucket);
    if (!bucket.changed) return undefined;
    try {
      const rootPage = bucket.writeRoot();
      this.#grow(pages.nextId * meta.pageSize);
      pages.flush();
      const txid = meta.txid + 1n;
      return { pages, meta: { ...meta, rootPage, freelistPage: undefined, pageCount: pages.nextId, txid } };
    } catch (error) {
      throw this.#failed(error);
    }
  }

  /** Writes the meta page that refers to the new state. All other pages of that state must already be durable. */
  #point({ meta }: Written): void {
    writeFully(this.#file, encodeMeta(meta), Number(meta.txid % 2n) * meta.pageSize);
  }

  #accept({ pages }: Written): void {
    this.#pageCount = pages.nextId;
    this.#free.add(pages.freed);
  }

  #failed(error: unknown): unknown {
    this.#failure = error;
    return error;
  }

  /** Extends the file if necessary. The following fdatasync also makes the new size durable. */
  #grow(size: number): void {
    if (this.#file.size() >= size) return;
    this.#file.truncate(Math.ceil(size / GROWTH_BYTES) * GROWTH_BYTES);
  }
}
