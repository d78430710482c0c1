import type { KeyOf } from './key-order.ts';
import { LastKey } from './last-key.ts';
import { Page } from './page.ts';

/** The path from a tree's root to the current page, for the checker. Keeps one page per level in memory. */
export class TreePath {
  readonly #pages: Page[] = [];
  /** The page id of each level. Ids of levels below the current page are outdated. */
  readonly #ids: number[] = [];
  readonly #taken: number[] = [];
  /** The last key before the current page; empty if the previous page was damaged or had no keys. */
  readonly lastKey = new LastKey();

  page(level: number): Page {
    return (this.#pages[level] ??= new Page());
  }

  /** Records that the page `id` is now the current page at `level`, with none of its children visited yet. */
  enter(level: number, id: number): Page {
    this.#ids[level] = id;
    this.#taken[level] = -1;
    return this.page(level);
  }

  /**
   * Advances to the next child of the branch page at `level`, and returns the child's index. After the last child, it
   * returns the page's element count.
   */
  takeNext(level: number): number {
    const index = (this.#taken[level] ?? 0) + 1;
    this.#taken[level] = index;
    return index;
  }

  /** The page ids from the root to `level`. */
  stack(level: number): number[] {
    return this.#ids.slice(0, level + 1);
  }

  /** The element in the parent that refers to the page on `level`. */
  leading(level: number): KeyOf | undefined {
    if (level === 0) return undefined;
    return { page: this.page(level - 1), index: this.#taken[level - 1] ?? 0 };
  }

  /**
   * Returns the branch element of the next subtree after the page at `level`. Its key must be greater than all keys
   * under that page.
   */
  following(level: number): KeyOf | undefined {
    for (let above = level - 1; above >= 0; above--) {
      const page = this.page(above);
      const index = (this.#taken[above] ?? 0) + 1;
      if (index < page.count) return { page, index };
    }
    return undefined;
  }
}
