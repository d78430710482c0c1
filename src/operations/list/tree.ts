import type { PageOfKeys, ReadRange } from '../../client/pages.ts';
import { listInParts } from './in-parts.ts';
import { type ListEntry, listKeys, type ListOptions } from './list-keys.ts';

export interface TreeEntry extends ListEntry {
  /** The length of the parent's name. */
  readonly parentLength: number;
  /** For each level from the top down to this entry: whether it is the last of its siblings. */
  readonly isLast: readonly boolean[];
}

/** Yields each prefix followed by what is below it, `depth` levels deep and all at one revision. */
export async function* listTree(
  read: ReadRange<PageOfKeys>,
  options: ListOptions & { readonly depth: number },
  above: readonly boolean[] = [],
): AsyncGenerator<TreeEntry, undefined> {
  let revision = 0n;
  async function* visit(entry: ListEntry | undefined, endsLevel: boolean): AsyncGenerator<TreeEntry, undefined> {
    if (entry === undefined) return;
    const isLast = [...above, endsLevel];
    yield { ...entry, parentLength: options.prefix.length, isLast };
    if (entry.isPrefix && isLast.length < options.depth)
      yield* listTree(read, { ...options, prefix: entry.name, revision }, isLast);
  }
  let previous: ListEntry | undefined;
  // Most levels further down are small, and each would cost a request for every part.
  const list = above.length === 0 ? listInParts : listKeys;
  for await (const page of list(read, { ...options, depth: 1 })) {
    ({ revision } = page);
    for (const entry of page.entries) {
      yield* visit(previous, false);
      previous = entry;
    }
  }
  yield* visit(previous, true);
}
