import { writeFully } from '../../base/files/read-write.ts';
import type { File } from '../../base/index.ts';
import type { FreePages } from './free-pages.ts';
import { type FillPages, PageSink } from './page-sink.ts';

/**
 * Allocates free pages, or new pages at the end of the file if none are free. Pages that the current update frees are
 * recorded but not reused, because the previous state still refers to them.
 */
export class PageAllocator extends PageSink {
  readonly #file: File;
  readonly #free: FreePages | undefined;
  readonly #freed: number[] = [];

  constructor(file: File, pageSize: number, firstId: number, free?: FreePages) {
    super(file, pageSize, firstId);
    this.#file = file;
    this.#free = free;
  }

  override take(size: number, fill: FillPages): number {
    const pages = Math.ceil(size / this.pageSize);
    const id = this.#free?.take(pages);
    if (id === undefined) return super.take(size, fill);
    const run = Buffer.alloc(pages * this.pageSize);
    fill(run, id, pages - 1);
    writeFully(this.#file, run, id * this.pageSize);
    return id;
  }

  /** Records consecutive pages as freed. Does nothing if `run` is undefined. */
  free(run: { readonly page: number; readonly overflow: number } | undefined): void {
    if (!run) return;
    for (let id = run.page; id <= run.page + run.overflow; id++) this.#freed.push(id);
  }

  /** The pages freed so far, in no particular order. */
  get freed(): readonly number[] {
    return this.#freed;
  }
}
