import { corruptPage } from './errors.ts';
import { MAX_DEPTH } from './format.ts';
import { Page } from './page.ts';
import type { PageReader } from './page-reader.ts';
import { upperBound } from './search.ts';

/** The root of a bucket's tree: either a page id, or the leaf page that is stored inline with the bucket. */
export interface TreeRoot {
  readonly page: number;
  readonly inline: Uint8Array | undefined;
}

/**
 * Iterates over the leaves of one tree. Keeps one page per level in memory. Throws `corrupt` if the tree has a cycle,
 * or if the walk visits more pages than the file contains.
 */
export class TreeWalker {
  readonly #reader: PageReader;
  readonly #root: TreeRoot;
  /** One reusable page per level. The first `#depth` pages are the path from the root to the current leaf. */
  readonly #pages: Page[] = [];
  /** The id of each page in `#pages`, unless reading that page has failed. */
  readonly #loadedIds: (number | undefined)[] = [];
  /** The index of the current child on each branch level. */
  readonly #taken: number[] = [];
  #depth = 0;
  #loads = 0;

  constructor(reader: PageReader, root: TreeRoot) {
    this.#reader = reader;
    this.#root = root;
  }

  first(): Page {
    return this.#fromRoot(() => 0);
  }

  last(): Page {
    return this.#fromRoot((branch) => branch.count - 1);
  }

  /** Moves to the leaf that contains `key` or would contain it. */
  seek(key: Uint8Array): Page {
    return this.#fromRoot((branch) => Math.max(0, upperBound(branch, key) - 1));
  }

  /** Moves to the next leaf; returns undefined after the last one. */
  next(): Page | undefined {
    while (--this.#depth > 0) {
      const level = this.#depth - 1;
      const branch = this.#page(level);
      const index = (this.#taken[level] ?? 0) + 1;
      if (index < branch.count) {
        this.#taken[level] = index;
        return this.#descend(branch.child(index), () => 0);
      }
    }
    return undefined;
  }

  #fromRoot(choose: (branch: Page) => number): Page {
    this.#depth = 0;
    this.#loads = 0;
    if (!this.#root.inline) return this.#descend(this.#root.page, choose);
    const page = this.#page(0);
    this.#depth = 1;
    this.#reader.loadInline(this.#root.inline, page);
    return page;
  }

  #descend(from: number, choose: (branch: Page) => number): Page {
    for (let id = from; ;) {
      if (this.#depth >= MAX_DEPTH) throw corruptPage(id, `more than ${MAX_DEPTH} levels deep: its tree has a cycle`);
      if (++this.#loads > this.#reader.pageCount) throw corruptPage(id, 'multiple references');
      const page = this.#load(id, this.#depth);
      this.#depth++;
      if (page.isLeaf) return page;
      const index = choose(page);
      this.#taken[this.#depth - 1] = index;
      id = page.child(index);
    }
  }

  /** Seeks for neighbouring keys take the same path, so a page that the level still holds is not read again. */
  #load(id: number, level: number): Page {
    const page = this.#page(level);
    if (this.#loadedIds[level] === id) return page;
    this.#loadedIds[level] = undefined;
    this.#reader.load(id, page);
    this.#loadedIds[level] = id;
    return page;
  }

  #page(level: number): Page {
    return (this.#pages[level] ??= new Page());
  }
}
