import { concatBytes } from '../../base/index.ts';
import { Spool, type SpoolOptions } from '../../base/files/spool.ts';
import { type PackedKeyValues, packedRange } from '../../protocol/wire/packed-range.ts';

/**
 * Fetches and buffers pages as fast as the server sends them, even if the consumer is slow. Otherwise the revision that
 * is being read could be compacted before the last page. It waits only if the disk and the memory are used up.
 * If a request fails, the buffered pages are yielded first, and
 * then the error is thrown.
 */
export async function* readAhead(
  pages: AsyncIterable<PackedKeyValues>,
  options: SpoolOptions,
): AsyncGenerator<PackedKeyValues, undefined> {
  const spool = new Spool({ ...options, producerWaits: true });
  const state: { isDone: boolean; wake?: () => void; resume?: () => void } = { isDone: false };
  const fetchAll = async (): Promise<void> => {
    try {
      for await (const page of pages) {
        if (state.isDone) return;
        const [first, ...others] = page.encoded();
        spool.push(first && others.length === 0 ? first : concatBytes(page.encoded()));
        state.wake?.();
        while (spool.isFull) await new Promise<void>((resolve) => void (state.resume = resolve));
      }
    } finally {
      state.isDone = true;
      state.wake?.();
    }
  };
  const fetching = fetchAll();
  // Prevents an unhandled rejection while the consumer is behind.
  fetching.catch(() => undefined);
  try {
    for (;;) {
      const page = spool.shift();
      state.resume?.();
      if (page !== undefined) yield packedRange.decode(page).kvs;
      else if (state.isDone) break;
      else await new Promise<void>((resolve) => void (state.wake = resolve));
    }
    await fetching;
  } finally {
    state.isDone = true;
    spool.close();
    state.resume?.();
  }
}
