import { hasPrefix } from '../../base/index.ts';
import { Spool } from '../../base/files/spool.ts';
import { type Packing, SpooledList } from '../../base/files/spooled-list.ts';
import { prefixLength } from '../../offline/snapshot/read/key-groups.ts';
import type { ListEntry, ListOptions } from './list-keys.ts';

export interface TreeEntry extends ListEntry {
  /** The length of the parent's name. */
  readonly parentLength: number;
  /** For each level from the top down to this entry: whether it is the last of its siblings. */
  readonly isLast: readonly boolean[];
}

type TreeOptions = Required<Pick<ListOptions, 'prefix' | 'delimiter' | 'depth'>>;

/** Each level repeats the levels above it. An entry of the last level has the whole rest of its key. */
const MAX_TREE_DEPTH = 100;

const MEMORY_BYTES = 4 * 1024 * 1024;

/** An entry without children in the tree. */
interface Leaf extends ListEntry {
  /** The number of folders above it that are also above the previous leaf. */
  readonly sharedFolders: number;
}

const leafPacking: Packing<Leaf> = {
  pack: ({ name, isPrefix, keys = 0, sharedFolders }) => ({
    bytes: [name],
    numbers: [BigInt(isPrefix), BigInt(keys), BigInt(sharedFolders)],
  }),
  unpack: (fields) => ({
    name: fields.bytes(),
    isPrefix: fields.number() > 0n,
    keys: Number(fields.number()),
    sharedFolders: Number(fields.number()),
  }),
};

/** An entry with children in the tree. Its name is the start of the name of its first leaf. */
interface Folder {
  readonly firstLeaf: number;
  readonly nameLength: number;
  keys: number;
  isLast: boolean;
}

/**
 * Yields each prefix followed by its children, from a list that is `depth` levels deep. A prefix comes with the number
 * of its keys, so the whole list is read first. A long list waits in a temporary file.
 */
export async function* treeOf(
  list: AsyncIterable<ListEntry>,
  options: TreeOptions,
): AsyncGenerator<TreeEntry, undefined> {
  using spool = new Spool({ memoryBytes: MEMORY_BYTES });
  const tree = new Tree(options, spool);
  let previous: ListEntry | undefined;
  for await (const entry of list) {
    if (previous !== undefined) tree.add(previous, entry);
    previous = entry;
  }
  if (previous !== undefined) tree.add(previous, undefined);
  yield* tree.entries();
}

class Tree {
  readonly #options: TreeOptions;
  readonly #leaves: SpooledList<Leaf>;
  readonly #folders: Folder[] = [];
  /** The folders above both the last leaf and the next leaf, from the top down. */
  readonly #open: Folder[] = [];

  constructor(options: TreeOptions, spool: Spool) {
    this.#options = options;
    this.#leaves = new SpooledList(leafPacking, spool);
  }

  add({ name, isPrefix, keys }: ListEntry, next: ListEntry | undefined): void {
    const { prefix, delimiter, depth } = this.#options;
    const open = this.#open;
    const sharedFolders = open.length;
    const bytes = Buffer.from(name.buffer, name.byteOffset, name.length);
    const hasNext = (length: number): boolean => next !== undefined && hasPrefix(next.name, name.subarray(0, length));
    while (open.length + 1 < Math.min(depth, MAX_TREE_DEPTH)) {
      const nameLength = prefixLength(bytes, { skip: open.at(-1)?.nameLength ?? prefix.length, delimiter, depth: 1 });
      // A key such as `a/` is a folder only if more keys begin with it.
      if (nameLength === undefined || (nameLength === name.length && !hasNext(nameLength))) break;
      const folder = { firstLeaf: this.#leaves.length, nameLength, keys: 0, isLast: true };
      this.#folders.push(folder);
      open.push(folder);
    }
    for (const folder of open) folder.keys += keys ?? 0;
    this.#leaves.push({ name, isPrefix, keys, sharedFolders });
    const [highestClosed] = open.splice(open.findLastIndex(({ nameLength }) => hasNext(nameLength)) + 1);
    if (highestClosed !== undefined) highestClosed.isLast = next === undefined;
  }

  *entries(): Generator<TreeEntry, undefined> {
    const leaves = this.#leaves.items();
    const above: TreeEntry[] = [];
    const placed = ({ name, isPrefix, keys }: ListEntry, isLast: boolean): TreeEntry => {
      const parent = above.at(-1);
      const parentLength = (parent?.name ?? this.#options.prefix).length;
      return { name, isPrefix, keys, parentLength, isLast: [...(parent?.isLast ?? []), isLast] };
    };
    const folders = this.#folders.values();
    let folder = folders.next().value;
    for (let index = 0, leaf = leaves.at(0); leaf !== undefined; index++) {
      above.length = leaf.sharedFolders;
      for (; folder?.firstLeaf === index; folder = folders.next().value) {
        const entry = placed(
          { name: leaf.name.subarray(0, folder.nameLength), isPrefix: true, keys: folder.keys },
          folder.isLast,
        );
        above.push(entry);
        yield entry;
      }
      const next = leaves.at(index + 1);
      yield placed(leaf, next === undefined || next.sharedFolders < above.length);
      leaf = next;
    }
  }
}
