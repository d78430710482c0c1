import { compareBytes, equalBytes } from '../../base/index.ts';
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
  /** Of the version that is restored; 0 for a deletion. */
  readonly createRevision: bigint;
  /** The lease that the key had when the plan was made. */
  readonly currentLease: bigint;
  /** The value that is replaced. Only kept for keys that may be Kubernetes'. */
  readonly currentValue: Uint8Array | undefined;
}

/** A key that stays as it is. `conflict`: another client modified it after the plan was made. */
export interface Skipped {
  readonly key: Uint8Array;
  readonly reason: 'lease-expired' | 'modified' | 'lock' | 'conflict';
}

export function changeKind({ value, modRevision }: Change): 'added' | 'changed' | 'removed' {
  if (value === undefined) return 'removed';
  return modRevision === 0n ? 'added' : 'changed';
}

/** A key as a string with one character per byte, for maps. */
export const nameOf = (key: Uint8Array): string => Buffer.from(key).toString('latin1');

/** Revisions are not compared, because a rollback cannot restore them. */
export const isSame = (a: Content | undefined, b: Content | undefined): boolean =>
  a && b ? a.lease === b.lease && equalBytes(a.value, b.value) : a === b;

/** Whether a key, as it was read, has the state that a change gives it. */
export const isDone = ({ value, lease }: Change, found: Version | undefined): boolean =>
  isSame(value && { value, lease }, found);

/** Visits each key that is in any of the states, in order, with its version in each. Holds one page per state. */
export async function joinByKey(
  states: readonly Pages[],
  visit: (key: Uint8Array, versions: (Version | undefined)[]) => void,
): Promise<void> {
  const cursors = states.map((pages) => new PageCursor(pages));
  for (;;) {
    for (const cursor of cursors) while (cursor.needsPage) await cursor.nextPage();
    const [key] = cursors.flatMap(({ head }) => (head ? [head.key] : [])).sort(compareBytes);
    if (key === undefined) return;
    visit(
      key,
      cursors.map((cursor) => cursor.take(key)),
    );
  }
}

class PageCursor {
  readonly #pages: AsyncIterator<readonly Version[], undefined>;
  /** Undefined after the last page. */
  #page: readonly Version[] | undefined = [];
  #index = 0;

  constructor(pages: Pages) {
    this.#pages = pages[Symbol.asyncIterator]();
  }

  get needsPage(): boolean {
    return this.#index === this.#page?.length;
  }

  get head(): Version | undefined {
    return this.#page?.[this.#index];
  }

  async nextPage(): Promise<void> {
    this.#page = (await this.#pages.next()).value;
    this.#index = 0;
  }

  take(key: Uint8Array): Version | undefined {
    const { head } = this;
    if (head === undefined || !equalBytes(head.key, key)) return undefined;
    this.#index++;
    return head;
  }
}
