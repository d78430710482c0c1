import type { KeyRange } from '../../base/index.ts';
import { PageFailures } from '../../client/pages/page-failures.ts';
import { keyAfter, type PageOfKeys, pagesAfter, type ReadRange, readPage, sizeOf } from '../../client/pages/pages.ts';
import { RoundTrip } from '../../client/pages/round-trip.ts';
import type { KeyValue, ResponseHeader } from '../../protocol/wire/index.ts';
import { forEachParallel } from '../keys/index.ts';
import { type Run, skipScan } from './skip-scan.ts';

const READS_IN_FLIGHT = 16;
/** Reading this many bytes between two matches is cheaper than a request for each match. */
const GAP_BYTES = 64 * 1024;
/** The cost of reading a key, apart from its size, in bytes. */
const KEY_COST_BYTES = 256;
/** The planned size of the first response for a span. */
const SPAN_BYTES = 1024 * 1024;
/** The size that is assumed until a value has been read. */
const UNKNOWN_PAIR_BYTES = 128 * 1024;

export interface Selector {
  /** The range that contains all matching keys. */
  readonly range: KeyRange;
  readonly matches: (key: Uint8Array) => boolean;
  /**
   * For a key of the range: returns a range end up to which no key matches, from this key on. Returns undefined if the
   * key or the next key may match. Without this function, `matches` is called for every key of the range.
   */
  readonly mismatchEnd?: (key: Uint8Array) => Uint8Array | undefined;
}

interface MatchOptions {
  /** Default: the current revision. */
  readonly revision?: bigint;
  /** How many of the first matches need their values. Default: none. */
  readonly values?: number;
}

interface MatchedPage {
  /** The header and the revision are the same in all pages. */
  readonly header: ResponseHeader | undefined;
  readonly revision: bigint;
  readonly kvs: readonly KeyValue[];
}

/** A matching key, and the number of keys before it in its page. */
interface Match {
  readonly kv: KeyValue;
  readonly position: number;
}

/** Matches that are so close together that they are read as one range. */
interface Span {
  readonly first: Match;
  last: Match;
}

/**
 * Yields the matching keys in ascending order, at one revision. There is at least one page, and pages may be empty.
 * Where matches are rare, the keys are read first, and then the values of the matches. Where matches are frequent, keys
 * and values are read together, so that etcd loads each value once.
 */
export async function* readMatches(
  readRange: ReadRange<PageOfKeys>,
  selector: Selector,
  { revision: requested = 0n, values = 0 }: MatchOptions = {},
): AsyncGenerator<MatchedPage, undefined> {
  const roundTrip = new RoundTrip();
  const read = roundTrip.timed(readRange);
  const { range, matches, mismatchEnd: skipUntil } = selector;
  const reader = new ValueReader(read, matches);
  let missing = values;
  let isDense = false;
  const wantsValues = values > 0 ? (): boolean => isDense && missing > 0 : undefined;
  const pages = skipScan(read, { range, revision: requested, skipUntil, wantsValues, roundTrip });
  for await (const { header, revision, runs, hasValues } of pages) {
    const { found, keys } = matchesIn(runs, selector);
    const wanted = found.slice(0, missing);
    missing -= wanted.length;
    const complete = hasValues ? wanted.map(({ kv }) => copyOf(kv)) : await reader.read(wanted, revision);
    if (hasValues) reader.measure(runs.map(({ first }) => first));
    if (keys > 0) isDense = 2 * reader.keysToRead(wanted) > keys;
    yield { header, revision, kvs: [...complete, ...found.slice(wanted.length).map(({ kv }) => kv)] };
  }
}

function matchesIn(runs: readonly Run[], { matches }: Selector): { found: Match[]; keys: number } {
  const found: Match[] = [];
  let position = 0;
  for (const { first: kv, end, keys } of runs) {
    if (end === undefined && matches(kv.key)) found.push({ kv, position });
    position += keys;
  }
  return { found, keys: position };
}

/** A view into a page would keep the values of the other keys in memory. */
const copyOf = (kv: KeyValue): KeyValue => ({ ...kv, key: Buffer.from(kv.key), value: Buffer.from(kv.value) });

const keysIn = ({ first, last }: Span): number => last.position - first.position + 1;

/** Reads the values of matches, and learns from their sizes which matches are worth a request of their own. */
class ValueReader {
  readonly #read: ReadRange<PageOfKeys>;
  readonly #matches: Selector['matches'];
  #pairBytes = UNKNOWN_PAIR_BYTES;

  constructor(read: ReadRange<PageOfKeys>, matches: Selector['matches']) {
    this.#read = read;
    this.#matches = matches;
  }

  measure(kvs: PageOfKeys): void {
    if (kvs.length > 0) this.#pairBytes = sizeOf(kvs) / kvs.length;
  }

  /** Returns how many keys `read` would request, with those between the matches. */
  keysToRead(found: readonly Match[]): number {
    return [...this.#spans(found)].reduce((sum, span) => sum + keysIn(span), 0);
  }

  async read(found: readonly Match[], revision: bigint): Promise<KeyValue[]> {
    const results: KeyValue[][] = [];
    await forEachParallel(this.#spans(found), READS_IN_FLIGHT, async (span) => {
      const kvs: KeyValue[] = [];
      results.push(kvs);
      const request = { key: span.first.kv.key, range_end: keyAfter(span.last.kv.key), revision };
      const failures = new PageFailures();
      const first = await readPage(
        this.#read,
        request,
        Math.ceil(SPAN_BYTES / this.#pairBytes),
        failures,
        keysIn(span),
      );
      for await (const page of pagesAfter(this.#read, request, { ...first, failures }).pages) {
        this.measure(page);
        for (const kv of page) if (this.#matches(kv.key)) kvs.push(copyOf(kv));
      }
    });
    return results.flat();
  }

  /** Each span is made only when it is needed, with the sizes that are known by then. */
  *#spans(found: readonly Match[]): Generator<Span, undefined> {
    let span: Span | undefined;
    for (const match of found) {
      const between = match.position - (span?.last.position ?? 0) - 1;
      if (span !== undefined && between * (this.#pairBytes + KEY_COST_BYTES) <= GAP_BYTES) span.last = match;
      else {
        if (span !== undefined) yield span;
        span = { first: match, last: match };
      }
    }
    if (span !== undefined) yield span;
  }
}
