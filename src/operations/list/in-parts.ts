import { concatBytes, prefixRange } from '../../base/index.ts';
import type { PageOfKeys, ReadRange } from '../../client/pages/pages.ts';
import { RoundTrip } from '../../client/pages/round-trip.ts';
import { listKeys, type ListOptions, type ListPage } from './list-keys.ts';

/**
 * A prefix is listed as several key ranges in parallel. The ranges are split at these values of the byte after the
 * prefix.
 */
const BOUNDARIES = Buffer.from('0123456789abcdefghijklmnopqrstuvwxyz');
/** Each of the key ranges that are listed in parallel is read ahead until it has this many pages or entries. */
const MAX_AHEAD_PAGES = 8;
const MAX_AHEAD_ENTRIES = 64;

type Pages = AsyncGenerator<ListPage, undefined>;

/**
 * Like `listKeys`, for a level that may have very many keys below it. etcd counts all keys in a request's range,
 * whatever the limit, and does so on one thread while blocking writes. So the prefix is split by the next byte, and the
 * parts are read in parallel. For a small level, this costs one more round trip.
 */
export async function* listInParts(readRange: ReadRange<PageOfKeys>, options: ListOptions): Pages {
  const roundTrip = new RoundTrip();
  const read = roundTrip.timed(readRange);
  const { key, range_end } = prefixRange(options.prefix);
  const revision = options.revision || ((await read({ key, count_only: true })).header?.revision ?? 0n);
  const starts = [key, ...Array.from(BOUNDARIES, (byte) => concatBytes([options.prefix, Uint8Array.of(byte)]))];
  const parts = starts.map((start, at) =>
    listKeys(read, { ...options, revision, roundTrip }, { key: start, range_end: starts[at + 1] ?? range_end }),
  );
  // Start reading every key range before yielding anything, so that a user who may read only some of the ranges gets no
  // partial list.
  const ahead = await Promise.all(parts.map(readAhead));
  for (const [at, part] of parts.entries()) {
    yield* ahead[at] ?? [];
    yield* part;
  }
}

async function readAhead(part: Pages): Promise<ListPage[]> {
  const pages: ListPage[] = [];
  for (let entries = 0; pages.length < MAX_AHEAD_PAGES && entries < MAX_AHEAD_ENTRIES;) {
    const { done, value } = await part.next();
    if (done) break;
    pages.push(value);
    entries += value.entries.length;
  }
  return pages;
}
