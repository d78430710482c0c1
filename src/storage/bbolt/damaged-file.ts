import { readFully } from '../../base/files/read-write.ts';
import type { File } from '../../base/index.ts';
import { BboltError } from './errors.ts';
import { DEFAULT_PAGE_SIZE, MAX_DEPTH, MIN_PAGE_SIZE, PAGE_HEADER_SIZE, PageFlag } from './format.ts';
import { decodeMeta, META_PAGE_BYTES, type Meta } from './meta.ts';
import { Page } from './page.ts';
import { PageReader } from './page-reader.ts';
import type { PageSet } from './page-set.ts';
import type { PageSource } from './page-source.ts';
import type { TreeRoot } from './tree-walker.ts';

/** The page sizes of operating systems, the most common first. */
const PAGE_SIZES = [DEFAULT_PAGE_SIZE, 65_536, 16_384, 8192, 32_768, 2048, MIN_PAGE_SIZE];
const SAMPLED_PAGES = 512;

/**
 * A part of a tree that covers the keys from `from` (inclusive) to `to` (exclusive). An undefined limit means that the
 * range is open on that side.
 */
export interface TreePart {
  /** Undefined if this part is lost. Valid until the next part is requested. */
  readonly leaf: Page | undefined;
  readonly from: Buffer | undefined;
  readonly to: Buffer | undefined;
}

/** Whether `bytes` contains, at `offset`, a valid header for a branch, leaf or freelist page with this `id`. */
export function isPageHeader(bytes: Buffer, offset: number, id: number): boolean {
  if (offset + PAGE_HEADER_SIZE > bytes.length) return false;
  if (bytes.readUInt32LE(offset) !== id || bytes.readUInt32LE(offset + 4) !== 0) return false;
  const flags = bytes.readUInt16LE(offset + 8);
  return flags === PageFlag.leaf || flags === PageFlag.branch || flags === PageFlag.freelist;
}

/** Reads what is left of a database file. It needs no meta page, and reports invalid pages instead of throwing. */
export class DamagedFile {
  /** The valid meta pages, newest first. */
  readonly metas: readonly Meta[];
  readonly pageSize: number;
  /** The number of pages in the file, including an incomplete last one. */
  readonly pageCount: number;
  readonly #source: PageSource;
  readonly #reader: PageReader;
  readonly #header = Buffer.alloc(PAGE_HEADER_SIZE);

  /** @param source must return zeros after the end of the file */
  constructor(file: File, source: PageSource) {
    this.#source = source;
    const metas = [0, ...PAGE_SIZES].flatMap((position) => metaAt(file, position) ?? []);
    this.metas = metas.sort((a, b) => Number(b.txid - a.txid));
    this.pageSize = this.metas[0]?.pageSize ?? guessPageSize(file);
    this.pageCount = Math.ceil(file.size() / this.pageSize);
    this.#reader = new PageReader(source, this.pageSize, Math.max(this.pageCount, this.metas[0]?.pageCount ?? 0));
  }

  /**
   * Walks a B+tree in key order, and yields each readable leaf and each key range whose pages are lost. Adds the pages
   * that belong to the tree to `reached`.
   */
  *walk(root: TreeRoot, reached: PageSet): Generator<TreePart> {
    const pages: Page[] = [];
    const pending: (Omit<TreePart, 'leaf'> & { root: TreeRoot; depth: number })[] = [
      { root, depth: 0, from: undefined, to: undefined },
    ];
    for (let next = pending.pop(); next; next = pending.pop()) {
      const { depth, from, to } = next;
      const page = (pages[depth] ??= new Page());
      const isValid = depth < MAX_DEPTH && this.#load(next.root, page) && fitsParent(page, from, to);
      if (!isValid || (!next.root.inline && !reached.add(page.id))) yield { leaf: undefined, from, to };
      else if (page.isLeaf) yield { leaf: page, from, to };
      else {
        for (let i = page.count - 1, end = to; i >= 0; i--) {
          const start = Buffer.from(page.key(i));
          pending.push({ root: { page: page.child(i), inline: undefined }, depth: depth + 1, from: start, to: end });
          end = start;
        }
      }
    }
  }

  /**
   * Yields every valid branch or leaf page that is not in `skipped`, whether the page is in use or free. Yields
   * undefined for every other page.
   */
  *scan(skipped?: PageSet): Generator<Page | undefined> {
    const page = new Page();
    for (let id = 2; id < this.pageCount; id++) {
      if (skipped?.has(id)) continue;
      yield this.#startsPage(id) && this.#load({ page: id, inline: undefined }, page) ? page : undefined;
    }
  }

  #load(root: TreeRoot, page: Page): boolean {
    try {
      if (root.inline) this.#reader.loadInline(root.inline, page);
      else this.#reader.load(root.page, page);
    } catch (error) {
      if (error instanceof BboltError) return false;
      throw error;
    }
    if (page.count === 0) return page.bytes.subarray(PAGE_HEADER_SIZE, 2 * PAGE_HEADER_SIZE).every((byte) => !byte);
    // bbolt leaves no gaps between elements, so a gap means that a count, position or size is damaged.
    for (let i = 0; i < page.count; i++) {
      if (page.keyStart(i) !== (i === 0 ? page.tableEnd : page.valueEnd(i - 1))) return false;
    }
    return true;
  }

  #startsPage(id: number): boolean {
    this.#source.read(id * this.pageSize, this.#header, 0, PAGE_HEADER_SIZE);
    return isPageHeader(this.#header, 0, id);
  }
}

/**
 * Guesses the page size. Each page starts with its own id, and that id matches the page's position in the file only if
 * the page size is right.
 */
function guessPageSize(file: File): number {
  const fileSize = file.size();
  const header = Buffer.alloc(PAGE_HEADER_SIZE);
  const matches = PAGE_SIZES.map((size) => {
    const step = Math.ceil(fileSize / size / SAMPLED_PAGES);
    let count = 0;
    for (let id = 2; id * size < fileSize; id += step) {
      // Read the file directly, because the cache would read 64 KiB for each header.
      if (readFully(file, header, id * size) === header.length && isPageHeader(header, 0, id)) count++;
    }
    return count;
  });
  return PAGE_SIZES[matches.indexOf(Math.max(...matches))] ?? DEFAULT_PAGE_SIZE;
}

/**
 * Whether a page's keys fit the key range that its parent page gives it. A parent stores the first key of each child.
 * This detects a page that was freed and reused, because such a page rarely starts with the same key.
 */
function fitsParent(page: Page, from: Buffer | undefined, to: Buffer | undefined): boolean {
  if (from && (page.count === 0 || from.compare(page.bytes, page.keyStart(0), page.keyEnd(0)) !== 0)) return false;
  const last = page.count - 1;
  return page.keysAscend && (!to || to.compare(page.bytes, page.keyStart(last), page.keyEnd(last)) > 0);
}

function metaAt(file: File, position: number): Meta | undefined {
  const page = new Uint8Array(META_PAGE_BYTES);
  readFully(file, page, position);
  try {
    const meta = decodeMeta(page);
    return position === 0 || position === meta.pageSize ? meta : undefined;
  } catch (error) {
    if (error instanceof BboltError) return undefined;
    throw error;
  }
}
