import { isCompacted, type PagesRequest, readPages } from '../../client/pages.ts';
import { KeyValueReader } from '../../protocol/wire/key-value-reader.ts';
import { OperationError } from '../../base/operation-error.ts';
import type { KeyReader, ReadDependencies } from '../keys/index.ts';

/** Adds up the keys of a range. */
interface Sum {
  /** `pair` is valid only during the call. */
  add(pair: KeyValueReader): void;
}

/**
 * Reads all keys of a range at one revision and returns their sum. If that revision is compacted meanwhile, the keys
 * are read once more from the start, at a later revision.
 * @param start creates the sum of each attempt
 */
export async function sumKeys<T extends Sum>(
  { range }: KeyReader,
  request: PagesRequest,
  start: () => T,
  onProgress: ReadDependencies['onProgress'],
): Promise<T> {
  const attempt = async (): Promise<T> => {
    const sum = start();
    const pair = new KeyValueReader();
    const { count, pages } = await readPages(range, request);
    let done = 0;
    for await (const kvs of pages) {
      for (let index = 0; index < kvs.length; index++) {
        kvs.read(index, pair);
        sum.add(pair);
      }
      done += kvs.length;
      if (done < count) onProgress?.(done, Number(count));
    }
    return sum;
  };
  try {
    return await attempt().catch((error: unknown) => {
      if (isCompacted(error)) return attempt();
      throw error;
    });
  } catch (cause) {
    if (!isCompacted(cause)) throw cause;
    throw new OperationError('compacted', 'the history was compacted twice while the keys were read', {
      details: ['hint: ask for a smaller prefix; du --history reads a snapshot, which a compaction does not end'],
      cause,
    });
  }
}
