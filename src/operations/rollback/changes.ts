import { compareBytes, equalBytes, latin1 } from '../../base/index.ts';
import type { List } from '../../base/collections/list.ts';
import { type Change, type Version } from '../object-guards/index.ts';

export { type Change, changePacking, type Version } from '../object-guards/index.ts';

type Content = Pick<Version, 'value' | 'lease'>;
/** Keys in ascending order. */
export type Pages = AsyncIterable<readonly Version[]>;

/**
 * A key that the rollback leaves unchanged. `conflict` means that another client modified it after the plan was made.
 */
export interface Skipped {
  readonly key: Uint8Array;
  readonly reason: 'lease-expired' | 'modified' | 'lock' | 'conflict';
}

export function changeKind({
  value,
  modRevision,
}: Pick<Change, 'value' | 'modRevision'>): 'added' | 'changed' | 'removed' {
  if (value === undefined) return 'removed';
  return modRevision === 0n ? 'added' : 'changed';
}

export const inKeyOrder = <Item extends Pick<Change, 'key'>>(changes: List<Item>): List<Item> =>
  changes.sortedByText(({ key }) => latin1(key));

/** Revisions are not compared, because a rollback cannot restore them. */
export const isSame = (a: Content | undefined, b: Content | undefined): boolean =>
  a && b ? a.lease === b.lease && equalBytes(a.value, b.value) : a === b;

interface Keyed {
  readonly key: Uint8Array;
}

/**
 * Merges three inputs by key: two states of the key space, and a list of items. Visits each key in order, with its
 * entry in each input. Holds only one page of each input in memory.
 */
export async function joinByKey<Item extends Keyed>(
  [firstPages, secondPages]: readonly [Pages, Pages],
  items: Iterable<Item>,
  visit: (key: Uint8Array, first: Version | undefined, second: Version | undefined, item: Item | undefined) => void,
): Promise<void> {
  // The items come first, so that the memory for sorting them is free again before the states are listed.
  const cursors = [new PageCursor(inPages(items)), new PageCursor(firstPages), new PageCursor(secondPages)] as const;
  const [further, first, second] = cursors;
  for (;;) {
    let key: Uint8Array | undefined;
    for (const cursor of cursors) {
      while (cursor.needsPage) await cursor.nextPage();
      const { head } = cursor;
      if (head !== undefined && (key === undefined || compareBytes(head.key, key) < 0)) key = head.key;
    }
    if (key === undefined) return;
    visit(key, first.take(key), second.take(key), further.take(key));
  }
}

const ITEMS_PER_PAGE = 256;

async function* inPages<Item>(items: Iterable<Item>): AsyncGenerator<readonly Item[], undefined> {
  let page: Item[] = [];
  for (const item of items) {
    if (page.push(item) < ITEMS_PER_PAGE) continue;
    yield page;
    page = [];
  }
  yield page;
}

class PageCursor<Item extends Keyed> {
  readonly #pages: AsyncIterator<readonly Item[], undefined>;
  /** Undefined after the last page. */
  #page: readonly Item[] | undefined = [];
  #index = 0;

  constructor(pages: AsyncIterable<readonly Item[]>) {
    this.#pages = pages[Symbol.asyncIterator]();
  }

  get needsPage(): boolean {
    return this.#index === this.#page?.length;
  }

  get head(): Item | undefined {
    return this.#page?.[this.#index];
  }

  async nextPage(): Promise<void> {
    this.#page = (await this.#pages.next()).value;
    this.#index = 0;
  }

  take(key: Uint8Array): Item | undefined {
    const { head } = this;
    if (head === undefined || !equalBytes(head.key, key)) return undefined;
    this.#index++;
    return head;
  }
}
