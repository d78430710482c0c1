import { PAGE_HEADER_SIZE } from './format.ts';
import { Page } from './page.ts';
import type { PageReader } from './page-reader.ts';
import { elementSize } from './split.ts';

/** An element of a `Node`: a key with a value (on a leaf) or with a child (on a branch). */
export interface NodeElement {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  /** Only on a leaf. */
  readonly flags: number;
  /** Only on a branch: the id of the child page. `node` is the child after it was read. */
  readonly child: number;
  node?: Node;
}

/** A branch or leaf page that can be modified in memory. The page in the file is not overwritten. */
export class Node {
  readonly isLeaf: boolean;
  elements: NodeElement[];
  /** The pages from which the node was read; they are freed when it is written. Undefined for new and inline nodes. */
  readonly source: { readonly page: number; readonly overflow: number } | undefined;
  /** Whether elements were removed, so that the node may be too small. */
  shrunk = false;

  constructor(isLeaf: boolean, elements: NodeElement[], source?: { readonly page: number; readonly overflow: number }) {
    this.isLeaf = isLeaf;
    this.elements = elements;
    this.source = source;
  }

  /** The size of the encoded page in bytes. */
  get size(): number {
    let size = PAGE_HEADER_SIZE;
    for (const { key, value } of this.elements) size += elementSize(key.length, value.length);
    return size;
  }
}

export function readNode(reader: PageReader, id: number): Node {
  const page = new Page();
  reader.load(id, page);
  return nodeOf(page, { page: id, overflow: page.overflow });
}

export function readInlineNode(reader: PageReader, image: Uint8Array): Node {
  const page = new Page();
  reader.loadInline(image, page);
  return nodeOf(page, undefined);
}

/** Creates a node whose keys and values are views of the page, so the page object must not be reused. */
function nodeOf(page: Page, source: { readonly page: number; readonly overflow: number } | undefined): Node {
  const elements: NodeElement[] = [];
  for (let i = 0; i < page.count; i++) {
    const flags = page.isLeaf && page.isBucket(i) ? 1 : 0;
    const child = page.isLeaf ? 0 : page.child(i);
    elements.push({ key: page.key(i), value: page.value(i), flags, child });
  }
  return new Node(page.isLeaf, elements, source);
}
