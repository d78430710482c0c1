import { readPages } from '../../../client/pages/pages.ts';
import type { Init, RangeRequest, RangeResponse } from '../../../protocol/wire/index.ts';
import { countFilter } from '../../command-parts/revision-filters.ts';
import type { Context } from '../../program/context.ts';
import { pageReader, restarting } from './reading.ts';

/**
 * Counts the keys that pass the filters on revisions. The filters are not sent, because etcd would then load the whole
 * range at once.
 * @returns undefined if etcd's own count is the answer
 */
export async function countFiltered(context: Context, request: Init<RangeRequest>): Promise<RangeResponse | undefined> {
  const isCounted = countFilter(request, context.settings);
  if (isCounted === undefined) return undefined;
  const { key = new Uint8Array(0), range_end = new Uint8Array(0), revision = 0n } = request;
  return restarting(request, async () => {
    const { header, pages } = await readPages(pageReader(context, request), {
      key,
      range_end,
      revision,
      keys_only: true,
    });
    let count = 0;
    for await (const kvs of pages) count += [...kvs].filter(isCounted).length;
    return { header, kvs: [], more: false, count: BigInt(count) };
  });
}
