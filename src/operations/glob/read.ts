import { eachKey, keyAfter, type PageOfKeys, type ReadRange, readPages } from '../../client/pages.ts';
import type { KeyValue, ResponseHeader } from '../../protocol/wire/index.ts';
import { forEachParallel } from '../keys/index.ts';
import type { Glob } from './pattern.ts';

const READS_IN_FLIGHT = 16;

export interface Matches {
  readonly header: ResponseHeader | undefined;
  /** Yields the matching keys in ascending order, without values. A page may be empty. It can be iterated once. */
  readonly pages: AsyncIterable<MatchedPage>;
}

interface MatchedPage {
  readonly keys: readonly KeyValue[];
  /** Reads the values of the first `count` keys, and no other values. */
  readonly withValues: (count?: number) => Promise<KeyValue[]>;
}

/**
 * Reads the range of a pattern in pages and without values, at one revision.
 * @param requested the revision; 0 for the current revision
 */
export async function readMatches(read: ReadRange<PageOfKeys>, glob: Glob, requested = 0n): Promise<Matches> {
  const { header, revision, pages } = await readPages(read, { ...glob.range, revision: requested, keys_only: true });

  /** Reads each run of adjacent keys as one range. */
  async function readRuns(runs: readonly (readonly KeyValue[])[], count: number): Promise<KeyValue[]> {
    let left = count;
    const ranges = runs.flatMap((run) => {
      const [first, last] = [run[0], run[Math.min(left, run.length) - 1]];
      left -= run.length;
      return first && last ? { key: first.key, range_end: keyAfter(last.key), kvs: new Array<KeyValue>() } : [];
    });
    await forEachParallel(ranges, READS_IN_FLIGHT, async ({ kvs, ...range }) => {
      for await (const kv of eachKey((await readPages(read, { ...range, revision })).pages)) kvs.push(kv);
    });
    return ranges.flatMap(({ kvs }) => kvs);
  }

  async function* matchedPages(): AsyncGenerator<MatchedPage> {
    for await (const page of pages) {
      const runs = runsOf(page, glob);
      yield { keys: runs.flat(), withValues: (count = Infinity) => readRuns(runs, count) };
    }
  }
  return { header, pages: matchedPages() };
}

function runsOf(page: PageOfKeys, { matches }: Glob): KeyValue[][] {
  const runs: KeyValue[][] = [];
  let open: KeyValue[] | undefined;
  for (const kv of page) {
    if (!matches(kv.key)) open = undefined;
    else if (open === undefined) runs.push((open = [kv]));
    else open.push(kv);
  }
  return runs;
}
