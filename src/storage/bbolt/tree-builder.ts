import { NO_BYTES } from '../../base/index.ts';
import { BboltError } from './errors.ts';
import { bucketValue, INLINE_SHARE } from './bucket-value.ts';
import { BUCKET_ELEMENT_FLAG } from './format.ts';
import { LastKey } from './last-key.ts';
import { PageBuilder } from './page-builder.ts';
import type { NewPages } from './page-sink.ts';
import type { SplitRule } from './split.ts';

/** Builds the tree of one bucket from elements in ascending order. Writes each page as soon as it is full. */
export class TreeBuilder {
  readonly #sink: NewPages;
  readonly #rule: SplitRule;
  /** The current page of each level, starting with the leaves. */
  readonly #levels: PageBuilder[];
  #hasBuckets = false;
  readonly #lastKey = new LastKey();

  constructor(sink: NewPages, rule: SplitRule) {
    this.#sink = sink;
    this.#rule = rule;
    this.#levels = [new PageBuilder(true, rule)];
  }

  /** @throws BboltError `order` if the key is not greater than the previous one */
  add(key: Uint8Array, value: Uint8Array, flags: number): void {
    if (!this.#lastKey.isBefore(key))
      throw new BboltError('order', `key ${key.toHex()} is not after the one before it`);
    this.#lastKey.set(key);
    if (flags === BUCKET_ELEMENT_FLAG) this.#hasBuckets = true;
    this.#addAt(0, key, value, flags);
  }

  /** Adds a leaf element by its sizes alone. This is used to count the pages of a tree without building them. */
  addSizes(keySize: number, valueSize: number): void {
    this.#level(0).addSizes(keySize, valueSize, 0);
    this.#flushFull(0);
  }

  /** Writes the remaining pages. Returns the root page. */
  finish(): number {
    for (let level = 0; ; level++) {
      const builder = this.#level(level);
      for (let count = builder.lastPages; count < builder.count; count = builder.lastPages) this.#flush(level, count);
      const id = this.#write(builder, builder.count);
      if (level === this.#levels.length - 1) return id;
      this.#level(level + 1).add(builder.firstKey, NO_BYTES, id);
    }
  }

  /**
   * Like `finish`, but returns the value that the parent bucket stores for this bucket. A small tree is stored inline
   * in that value.
   */
  finishBucket(sequence: bigint): Buffer {
    const leaf = this.#level(0);
    const plain = this.#levels.length === 1 && !this.#hasBuckets;
    if (!plain || leaf.size > this.#sink.pageSize / INLINE_SHARE) return bucketValue(sequence, this.finish());
    const image = Buffer.alloc(leaf.size);
    leaf.write(leaf.count, image, 0, 0);
    return bucketValue(sequence, 0, image);
  }

  #addAt(level: number, key: Uint8Array, value: Uint8Array, mark: number): void {
    this.#level(level).add(key, value, mark);
    this.#flushFull(level);
  }

  #flushFull(level: number): void {
    const builder = this.#level(level);
    for (let count = builder.fullPage; count !== undefined; count = builder.fullPage) this.#flush(level, count);
  }

  #flush(level: number, count: number): void {
    const builder = this.#level(level);
    const id = this.#write(builder, count);
    this.#addAt(level + 1, builder.firstKey, NO_BYTES, id);
    builder.drop(count);
  }

  #write(builder: PageBuilder, count: number): number {
    return this.#sink.take(builder.sizeOf(count), (run, id, overflow) => builder.write(count, run, id, overflow));
  }

  #level(level: number): PageBuilder {
    const known = this.#levels[level];
    if (known) return known;
    const builder = new PageBuilder(false, this.#rule);
    this.#levels[level] = builder;
    return builder;
  }
}
