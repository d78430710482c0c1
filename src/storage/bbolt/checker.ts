import { decodeBucketHeader } from './bucket.ts';
import type { Database } from './database.ts';
import { BboltError, corruptPage, stackText, WrongPageIdError } from './errors.ts';
import { MAX_DEPTH } from './format.ts';
import { readFreelist } from './freelist.ts';
import { isAtLeast, isBefore, keyOf, leafKeepsOrder, reportKey, reportLeaf } from './key-order.ts';
import type { Page } from './page.ts';
import type { PageReader } from './page-reader.ts';
import { PageSet } from './page-set.ts';
import { Problems } from './problems.ts';
import { StepCounter } from './steps.ts';
import { TreePath } from './tree-path.ts';
import type { TreeRoot } from './tree-walker.ts';

/** How many pages are processed between two `yield`s in loops that do not read the file. */
const PAGES_AT_ONCE = 4096;

/** Receives the pages of a bucket during the check, so that callers need not read the file a second time. */
export interface BucketVisitor {
  /** Called for each readable leaf, in order. The page is valid only during the call. */
  leaf?(page: Page): void;
  /**
   * Called for each nested bucket in order, after `leaf` was called for the page that contains the bucket. Returns the
   * visitor for the pages of the nested bucket.
   */
  bucket?(name: Buffer): BucketVisitor | undefined;
}

/**
 * Checks a whole file by the rules of bbolt's checker (tx_check.go), and reports problems with bbolt's messages. Every
 * page below the high-water mark must be either free or reachable exactly once, and all keys must be in order. If a
 * page would make bbolt loop or read out of bounds, this checker reports the page and skips it. It uses two bits of
 * memory per page.
 */
export class Checker {
  readonly problems = new Problems();
  /** The first problem that is a `WrongPageIdError`. */
  wrongPageId: string | undefined;
  readonly #database: Database;
  readonly #reader: PageReader;
  readonly #freed: PageSet;
  readonly #reachable: PageSet;
  readonly #paths: TreePath[] = [];
  readonly #steps = new StepCounter();

  constructor(database: Database) {
    this.#database = database;
    this.#reader = database.reader;
    this.#freed = new PageSet(this.#reader.pageCount);
    this.#reachable = new PageSet(this.#reader.pageCount);
  }

  /** The number of pages reached so far. */
  get pagesSeen(): number {
    return this.#reachable.size;
  }

  /** The pages that are in use. Complete only after `run` has finished. */
  get reachable(): PageSet {
    return this.#reachable;
  }

  /** Checks the file. Yields regularly so that other work can run. */
  *run(visitor?: BucketVisitor): Generator<void, Problems> {
    this.#reachable.add(0);
    this.#reachable.add(1);
    const { freelistPage, rootPage } = this.#database.meta;
    if (freelistPage !== undefined) this.#readFreed(freelistPage);
    yield* this.#tree({ page: rootPage, inline: undefined }, visitor, 0);
    // Without a freelist, all unreachable pages are free.
    if (freelistPage === undefined) return this.problems;
    for (const id of this.#reachable.missing()) {
      if (!this.#freed.has(id)) this.problems.add(`page ${id}: unreachable unfreed`);
      if (id % PAGES_AT_ONCE === 0) yield;
    }
    return this.problems;
  }

  #readFreed(at: number): void {
    this.#attempt(
      () => {
        const { page, overflow, ids } = readFreelist(this.#reader, at);
        for (let id = page; id <= page + overflow; id++) this.#reachable.add(id);
        for (const id of ids) {
          if (id < 2 || id >= this.#reader.pageCount) this.problems.add(`page ${id}: freed out of bounds`);
          else if (!this.#freed.add(id)) this.problems.add(`page ${id}: already freed`);
          else if (id >= page && id <= page + overflow) this.problems.add(`page ${id}: reachable freed`);
        }
      },
      () => [at],
    );
  }

  *#tree(root: TreeRoot, visitor: BucketVisitor | undefined, depth: number): Generator<void> {
    const path = this.#pathAt(depth);
    if (!this.#enter(path, 0, root)) return;
    for (let level = 0; level >= 0;) {
      const page = path.page(level);
      if (page.isLeaf) {
        this.#checkLeaf(path, level);
        visitor?.leaf?.(page);
        if (this.#steps.isStep(page)) yield;
        if (page.hasBuckets) yield* this.#bucketsOf(page, visitor, depth);
        level--;
        continue;
      }
      const index = path.takeNext(level);
      if (index >= page.count) level--;
      else if (this.#enterChild(path, level, index)) level++;
    }
  }

  *#bucketsOf(leaf: Page, visitor: BucketVisitor | undefined, depth: number): Generator<void> {
    for (let i = 0; i < leaf.count; i++) {
      if (!leaf.isBucket(i)) continue;
      const within = visitor?.bucket?.(Buffer.from(leaf.key(i)));
      const header = this.#attempt(
        () => decodeBucketHeader(leaf.value(i)),
        () => [leaf.id],
      );
      if (!header) continue;
      if (depth + 1 < MAX_DEPTH) yield* this.#tree(header.root, within, depth + 1);
      else this.problems.add(`page ${leaf.id}: more than ${MAX_DEPTH} buckets within each other`);
    }
  }

  /** Checks the key of a branch element and reads its child page. */
  #enterChild(path: TreePath, level: number, index: number): boolean {
    const branch = path.page(level);
    const atLeast = index === 0 ? path.leading(level) : undefined;
    const before = path.following(level);
    const after = path.lastKey;
    const ascends = after.isBefore(branch.bytes, branch.keyStart(index), branch.keyEnd(index));
    if (!ascends || !isAtLeast(branch, index, atLeast) || !isBefore(branch, index, before)) {
      const bounds = { atLeast: atLeast && keyOf(atLeast), after: after.bytes, before: before && keyOf(before) };
      const place = { page: branch.child(index), type: 'branch', stack: path.stack(level) } as const;
      reportKey(branch.key(index), index, bounds, place, this.problems);
    }
    after.clear();
    return this.#enter(path, level + 1, { page: branch.child(index), inline: undefined });
  }

  /** Reads a page into the path. Returns false if it is damaged or was reached before. */
  #enter(path: TreePath, level: number, root: TreeRoot): boolean {
    const page = path.enter(level, root.page);
    try {
      if (level >= MAX_DEPTH) throw corruptPage(root.page, `more than ${MAX_DEPTH} levels deep`);
      if (root.inline) {
        this.#reader.loadInline(root.inline, page);
        return true;
      }
      this.#reader.loadHeader(root.page, page);
      if (!this.#reach(page, path, level)) return false;
      this.#reader.loadBody(page);
      return true;
    } catch (error) {
      this.#report(error, path.stack(level));
      return false;
    }
  }

  /**
   * Marks a page and its overflow pages as reached. If any of them was already reached, reports a problem and returns
   * false.
   */
  #reach(page: Page, path: TreePath, level: number): boolean {
    for (let id = page.id; id <= page.id + page.overflow; id++) {
      if (this.#freed.has(id)) this.problems.add(`page ${id}: reachable freed`);
      if (this.#reachable.add(id)) continue;
      this.problems.add(`page ${id}: multiple references (stack: ${stackText(path.stack(level))})`);
      return false;
    }
    return true;
  }

  #checkLeaf(path: TreePath, level: number): void {
    const page = path.page(level);
    const atLeast = path.leading(level);
    const before = path.following(level);
    if (!leafKeepsOrder(page, atLeast, before)) {
      const place = { page: page.id, type: 'leaf', stack: path.stack(level) } as const;
      reportLeaf(page, atLeast, before, place, this.problems);
    }
    const last = page.count - 1;
    if (last >= 0) path.lastKey.set(page.bytes, page.keyStart(last), page.keyEnd(last));
    else path.lastKey.clear();
  }

  /** Reports a BboltError as a problem and returns undefined. Other errors, such as failed reads, are thrown. */
  #attempt<T>(read: () => T, stack: () => readonly number[]): T | undefined {
    try {
      return read();
    } catch (error) {
      this.#report(error, stack());
      return undefined;
    }
  }

  #report(error: unknown, stack: readonly number[]): void {
    if (!(error instanceof BboltError)) throw error;
    const message = `${error.message} (stack: ${stackText(stack)})`;
    this.problems.add(message);
    if (error instanceof WrongPageIdError) this.wrongPageId ??= message;
  }

  #pathAt(depth: number): TreePath {
    const path = this.#paths[depth] ?? new TreePath();
    this.#paths[depth] = path;
    path.lastKey.clear();
    return path;
  }
}
