import type { KeyValue, RangeResponse, RangeStreamResponse } from '../../../protocol/wire/index.ts';

/** Merges the parts of a RangeStream into one RangeResponse. `header`, `more` and `count` come from the last part. */
export async function mergeRangeStream(parts: AsyncIterable<RangeStreamResponse>): Promise<RangeResponse> {
  const kvs: KeyValue[] = [];
  let last: RangeResponse = { header: undefined, kvs, more: false, count: 0n };
  for await (const { range_response: part } of parts) {
    if (part === undefined) continue;
    for (const kv of part.kvs) kvs.push(kv);
    last = { ...part, kvs };
  }
  return last;
}
