import type { ReadRange } from '../../../client/pages.ts';
import { parseGlob, readMatches } from '../../../operations/glob/index.ts';
import type { Init, KeyValue, RangeRequest, RangeResponse } from '../../../protocol/wire/index.ts';
import { hintAtGlobSyntax } from '../../command-parts/glob.ts';
import { pageLimits } from '../../command-parts/page-limits.ts';
import type { Context } from '../../program/context.ts';
import { pageReader } from './pages.ts';

/** Returns the response that a server would give to `request` if it knew patterns. */
export async function getMatches(
  context: Context,
  pattern: string,
  request: Init<RangeRequest>,
): Promise<RangeResponse> {
  const { revision, serializable = false, limit = 0n } = request;
  const client = await context.connect(pageLimits(context.settings.client));
  const readPage = pageReader(context, client, ({ kv }) => kv.range);
  const read: ReadRange = (page) => readPage({ ...page, serializable });
  const { header, pages } = await readMatches(read, parseGlob(pattern), revision);
  const wanted = request.count_only ? 0 : limit > 0n ? Number(limit) : Infinity;
  const kvs: KeyValue[] = [];
  let count = 0;
  for await (const { keys, withValues } of pages) {
    count += keys.length;
    const missing = wanted - kvs.length;
    for (const kv of request.keys_only ? keys.slice(0, missing) : await withValues(missing)) kvs.push(kv);
  }
  if (count === 0) hintAtGlobSyntax(context);
  return { header, kvs, more: !request.count_only && count > kvs.length, count: BigInt(count) };
}
