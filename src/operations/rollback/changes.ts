import { compareBytes, equalBytes } from '../../base/index.ts';
import type { Packing } from '../../base/files/spooled-list.ts';
import type { List } from '../../base/list.ts';
import type { KeyValue } from '../../protocol/wire/index.ts';

export type Version = Pick<KeyValue, 'key' | 'value' | 'lease' | 'create_revision' | 'mod_revision'>;
type Content = Pick<Version, 'value' | 'lease'>;
/** Keys in ascending order. */
export type Pages = AsyncIterable<readonly Version[]>;

export interface Change {
  readonly key: Uint8Array;
  /** Undefined deletes the key. */
  readonly value: Uint8Array | undefined;
  readonly lease: bigint;
  /** The key's mod revision when the plan was made; 0 if it did not exist. */
  readonly modRevision: bigint;
  /** The create revision of the version that is restored, or 0 for a deletion. */
  readonly createRevision: bigint;
  /** The mod revision of the version that is restored; 0 for a deletion. */
  readonly restoredRevision: bigint;
  /** The lease that the key had when the plan was made. */
  readonly currentLease: bigint;
  /** The value that is replaced. It is kept only with `keepsValues`, and for keys that may belong to Kubernetes. */
  readonly currentValue: Uint8Array | undefined;
}

export const changePacking: Packing<Change> = {
  pack: (change) => ({
    bytes: [change.key, change.value, change.currentValue],
    numbers: [change.lease, change.modRevision, change.createRevision, change.restoredRevision, change.currentLease],
  }),
  unpack: (fields) => ({
    key: fields.bytes(),
    value: fields.optionalBytes(),
    currentValue: fields.optionalBytes(),
    lease: fields.number(),
    modRevision: fields.number(),
    createRevision: fields.number(),
    restoredRevision: fields.number(),
    currentLease: fields.number(),
  }),
};

/**
 * A key that the rollback leaves unchanged. `conflict` means that another client modified it after the plan was made.
 */
export interface Skipped {
  readonly key: Uint8Array;
  readonly reason: 'lease-expired' | 'modified' | 'lock' | 'conflict';
}

export function changeKind({ value, modRevision }: Change): 'added' | 'changed' | 'removed' {
  if (value === undefined) return 'removed';
  return modRevision === 0n ? 'added' : 'changed';
}

/** Converts a key to a string with one character per byte, for use as a key in a Map. */
export const nameOf = (key: Uint8Array): string =>
  Buffer.from(key.buffer, key.byteOffset, key.length).toString('latin1');

export const inKeyOrder = (changes: List<Change>): List<Change> => changes.sortedByText(({ key }) => nameOf(key));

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
