import { writeFully } from '../../base/files/read-write.ts';
import type { File } from '../../base/index.ts';
import { BulkBuilder, type BulkOptions, FIRST_PAGE } from './bulk-builder.ts';
import { DEFAULT_PAGE_SIZE } from './format.ts';
import { PageSink } from './page-sink.ts';

export interface BulkWriterOptions extends BulkOptions {
  /** A power of two from 1 KiB to 16 MiB. Default: 4 KiB. */
  readonly pageSize?: number;
  /**
   * With false, `finish` does not sync. A sync of a whole database blocks the event loop for seconds, which a server
   * cannot afford. The caller must then sync the file itself before anything depends on it. Default: true.
   */
  readonly syncs?: boolean;
}

/** Writes a complete database into an empty file. The file is not valid until `finish` has written the meta pages. */
export class BulkWriter extends BulkBuilder<PageSink> {
  readonly #file: File;
  readonly #syncs: boolean;

  constructor(file: File, options: BulkWriterOptions = {}) {
    super(new PageSink(file, options.pageSize ?? DEFAULT_PAGE_SIZE, FIRST_PAGE), options);
    this.#file = file;
    this.#syncs = options.syncs ?? true;
  }

  /** Completes the file and makes it durable; it stays open. @throws FileError */
  finish(): void {
    const metaPages = this.complete();
    this.pages.flush();
    if (this.#syncs) this.#file.fdatasync();
    for (const [id, page] of metaPages.entries()) writeFully(this.#file, page, id * page.length);
    if (this.#syncs) this.#file.fsync();
  }
}
