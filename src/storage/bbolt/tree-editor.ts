import { compareBytes, equalBytes, NO_BYTES } from '../../base/index.ts';
import { partitionPoint } from '../../base/collections/partition-point.ts';
import { BboltError } from './errors.ts';
import { bucketValue, INLINE_SHARE } from './bucket-value.ts';
import { MAX_DEPTH } from './format.ts';
import { Node, type NodeElement, readInlineNode, readNode } from './node.ts';
import type { PageAllocator } from './page-allocator.ts';
import { PageBuilder } from './page-builder.ts';
import type { PageReader } from './page-reader.ts';
import type { SplitRule } from './split.ts';
import type { TreeRoot } from './tree-walker.ts';

/** After a deletion, a node is merged with a neighbour if it fills at most a quarter of a page. */
const MERGE_SHARE = 4;

/** Modifies the tree of one bucket. Reads only the nodes on the paths to requested keys; writes them to new pages. */
export class TreeEditor {
  readonly #reader: PageReader;
  readonly #rule: SplitRule;
  #root: Node;
  #changed: boolean;

  /** @param root undefined for a new, empty tree */
  constructor(reader: PageReader, rule: SplitRule, root: TreeRoot | undefined) {
    this.#reader = reader;
    this.#rule = rule;
    this.#root = this.#readRoot(root);
    this.#changed = root === undefined;
  }

  /** Whether the tree has unwritten changes. */
  get changed(): boolean {
    return this.#changed;
  }

  find(key: Uint8Array): NodeElement | undefined {
    const leaf = this.#leafOf(key);
    const element = leaf.elements[position(leaf, key)];
    return element && equalBytes(element.key, key) ? element : undefined;
  }

  /** @throws BboltError `incompatible` if a value would replace a bucket, or a bucket would replace a value */
  set(key: Uint8Array, value: Uint8Array, flags: number): void {
    const leaf = this.#leafOf(key);
    const at = position(leaf, key);
    const known = leaf.elements[at];
    const replaced = known && equalBytes(known.key, key) ? 1 : 0;
    if (replaced === 1 && known?.flags !== flags) throw new BboltError('incompatible', 'incompatible value');
    const element = { key, value, flags, child: 0 };
    if (known === undefined) leaf.elements.push(element);
    else leaf.elements.splice(at, replaced, element);
    this.#changed = true;
  }

  /** Returns whether the key existed. */
  delete(key: Uint8Array): boolean {
    if (!this.find(key)) return false;
    const leaf = this.#leafOf(key);
    leaf.elements.splice(position(leaf, key), 1);
    leaf.shrunk = true;
    this.#changed = true;
    return true;
  }

  /** Writes all nodes that were read. Returns the root page. */
  write(pages: PageAllocator): number {
    this.#settle(pages);
    return this.#writeRoot(pages);
  }

  /**
   * Like `write`, but returns the value that the parent bucket stores for this bucket. A small tree is stored inline in
   * that value.
   */
  writeBucket(sequence: bigint, pages: PageAllocator): Buffer {
    this.#settle(pages);
    const { elements, source, isLeaf, size } = this.#root;
    const plain = isLeaf && elements.every((element) => element.flags === 0);
    if (!plain || size > pages.pageSize / INLINE_SHARE) return bucketValue(sequence, this.#writeRoot(pages));
    pages.free(source);
    const image = Buffer.alloc(size);
    const builder = new PageBuilder(true, this.#rule);
    for (const { key, value, flags } of elements) builder.add(key, value, flags);
    builder.write(elements.length, image, 0, 0);
    return bucketValue(sequence, 0, image);
  }

  #settle(pages: PageAllocator): void {
    this.#merge(this.#root, pages);
    while (!this.#root.isLeaf && this.#root.elements.length <= 1) {
      // If the root has a single child, the child becomes the root.
      pages.free(this.#root.source);
      const only = this.#root.elements[0];
      this.#root = only ? this.#childOf(only) : new Node(true, []);
    }
  }

  #writeRoot(pages: PageAllocator): number {
    let parts = this.#writeNode(this.#root, pages);
    while (parts.length > 1) parts = this.#writeNode(new Node(false, parts), pages);
    const root = parts[0];
    if (!root) throw new BboltError('corrupt', 'a tree was left without a root');
    return root.child;
  }

  #readRoot(root: TreeRoot | undefined): Node {
    if (!root) return new Node(true, []);
    return root.inline ? readInlineNode(this.#reader, root.inline) : readNode(this.#reader, root.page);
  }

  #leafOf(key: Uint8Array): Node {
    let node = this.#root;
    for (let depth = 0; !node.isLeaf; depth++) {
      if (depth > MAX_DEPTH) throw new BboltError('corrupt', `a tree more than ${MAX_DEPTH} levels deep`);
      const at = position(node, key);
      const exact = node.elements[at];
      const element = exact && equalBytes(exact.key, key) ? exact : (node.elements[at - 1] ?? exact);
      if (!element) throw new BboltError('corrupt', 'a branch page without elements');
      node = this.#childOf(element);
    }
    return node;
  }

  #childOf(element: NodeElement): Node {
    element.node ??= readNode(this.#reader, element.child);
    return element.node;
  }

  /** Merges nodes that became too small with a neighbour, from the leaves up. A branch never keeps a single child. */
  #merge(node: Node, pages: PageAllocator): void {
    for (const element of node.elements.slice()) {
      if (!element.node) continue;
      this.#merge(element.node, pages);
      if (element.node.shrunk && this.#isTooSmall(element.node, pages.pageSize)) this.#join(node, element, pages);
    }
  }

  #isTooSmall(node: Node, pageSize: number): boolean {
    const least = node.isLeaf ? 1 : 2;
    return node.size <= pageSize / MERGE_SHARE || node.elements.length < least;
  }

  #join(parent: Node, element: NodeElement, pages: PageAllocator): void {
    const at = parent.elements.indexOf(element);
    const node = this.#childOf(element);
    if (node.elements.length > 0) {
      const neighbour = parent.elements[at === 0 ? 1 : at - 1];
      if (!neighbour) return;
      const other = this.#childOf(neighbour);
      if (at === 0) other.elements.unshift(...node.elements);
      else other.elements.push(...node.elements);
    }
    pages.free(node.source);
    parent.elements.splice(at, 1);
    parent.shrunk = true;
  }

  /** Writes a node to one or more pages. Returns the elements for its parent. */
  #writeNode(node: Node, pages: PageAllocator): NodeElement[] {
    const elements = node.isLeaf ? node.elements : node.elements.flatMap((element) => this.#writeChild(element, pages));
    pages.free(node.source);
    const parts: NodeElement[] = [];
    const builder = new PageBuilder(node.isLeaf, this.#rule);
    let first = 0;
    const writePage = (count: number): void => {
      const child = pages.take(builder.sizeOf(count), (run, id, overflow) => builder.write(count, run, id, overflow));
      parts.push({ key: elements[first]?.key ?? NO_BYTES, value: NO_BYTES, flags: 0, child });
      builder.drop(count);
      first += count;
    };
    // Process the elements in a single pass. All new revisions of an update go into the same leaf, so it can have many
    // thousands of elements.
    for (const { key, value, flags, child } of elements) {
      builder.add(key, value, node.isLeaf ? flags : child);
      for (let count = builder.fullPage; count !== undefined; count = builder.fullPage) writePage(count);
    }
    do writePage(builder.lastPages);
    while (builder.count > 0);
    return parts;
  }

  #writeChild(element: NodeElement, pages: PageAllocator): NodeElement[] {
    return element.node ? this.#writeNode(element.node, pages) : [element];
  }
}

/** The number of keys in the node that are less than `key`. */
function position({ elements }: Node, key: Uint8Array): number {
  const isLess = (at: number): boolean => compareBytes(elements[at]?.key ?? key, key) < 0;
  // Most keys are new revisions, which come last.
  return isLess(elements.length - 1) ? elements.length : partitionPoint(elements.length, isLess);
}
