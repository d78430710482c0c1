/**
 * Remembers the pages that were too large. etcd has built each of them in vain, so their keys are read in small pages,
 * even while the values are small: the large values may be anywhere among them.
 */

/** The keys of a failed page are read in about this many pages. Fewer pages would fail again more often. */
const PARTS = 128;
/** By default, etcd accepts no larger value. */
const MAX_VALUE_BYTES = 1.5 * 1024 * 1024;
/** Pages are planned to fill only this share of a size limit, because the next values may be a little larger. */
const FILL = 0.5;
/** The size of the pages that replace a page that came too late. */
const AFTER_TIMEOUT = { minKeys: 8, bytes: 4 * 1024 * 1024 };

/** The size of a response, and the limit that it exceeded. */
export interface Excess {
  readonly bytes: number;
  readonly maxBytes: number;
}

/** The part of a failed page that has not been read yet. */
interface Span {
  keys: number;
  /** Infinity if the size is unknown. */
  bytes: number;
  readonly pageKeys: number;
}

export class PageFailures {
  /** Each span lies within the span before it. */
  #spans: Span[] = [];
  #pageBytes = Number.POSITIVE_INFINITY;
  /** The average size of the pairs in the last page. */
  #pairBytes = 0;

  /** Records a failed page of up to `keys` keys. Without `excess`, the page came too late. */
  failed(keys: number, excess?: Excess): void {
    const safeKeys = excess ? Math.floor(excess.maxBytes / MAX_VALUE_BYTES) : AFTER_TIMEOUT.minKeys;
    const pageKeys = Math.max(Math.ceil(keys / PARTS), Math.min(safeKeys, Math.floor(keys / 2)));
    this.#spans.push({ keys, bytes: excess?.bytes ?? Number.POSITIVE_INFINITY, pageKeys });
    this.#pageBytes = Math.min(this.#pageBytes, excess ? excess.maxBytes * FILL : AFTER_TIMEOUT.bytes);
    // The estimate was wrong, so it must not lift the limit of the next page.
    this.#pairBytes = 0;
  }

  received(keys: number, bytes: number): void {
    if (keys === 0) return;
    this.#pairBytes = bytes / keys;
    for (const span of this.#spans) {
      span.keys -= keys;
      span.bytes -= bytes;
    }
    this.#spans = this.#spans.filter((span) => span.keys > 0 && span.bytes > 0);
  }

  /** Returns how many of the wanted keys the next page may have. */
  limit(wanted: number): number {
    let keys = Math.min(wanted, Math.floor(this.#pageBytes / this.#pairBytes));
    for (const span of this.#spans) {
      // If values like the last ones explain the size of a span, it hides no larger values.
      const hiddenBytes = span.bytes - span.keys * this.#pairBytes;
      if (hiddenBytes > this.#pageBytes) keys = Math.min(keys, span.pageKeys, span.keys);
    }
    return Math.max(1, keys);
  }
}
