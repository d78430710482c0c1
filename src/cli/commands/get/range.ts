import type { Init, RangeRequest, RangeResponse } from '../../../protocol/wire/index.ts';
import { RangeRequest_SortOrder, RangeRequest_SortTarget } from '../../../protocol/wire/index.ts';
import type { Context } from '../../program/context.ts';
import type { RangeOutput } from './pages.ts';
import type { PackedRange } from '../../../protocol/wire/packed-range.ts';

/** The number of keys that the first request asks for. A larger range is read in further pages. */
const firstKeys = 1000;
/** A larger response is printed in parts, even if it has the whole range. */
const smallBytes = 8 * 1024 * 1024;

/** Reads a range of any size, and prints it as one answer. Returns whether it has keys. */
export async function printRange(context: Context, request: Init<RangeRequest>, output: RangeOutput): Promise<boolean> {
  const { kv } = await context.client();
  if (!hasPages(request)) return printOne(await kv.range(request, context.bounds), request, output);
  let response: PackedRange;
  try {
    response = await kv.packedRange({ ...request, limit: BigInt(firstKeys) }, context.bounds);
  } catch (error) {
    const { isTooLarge, printPages } = await import('./pages.ts');
    if (!isTooLarge(error)) throw error;
    return printPages(context, request, output, { error, limit: firstKeys });
  }
  if (response.more || response.kvs.byteLength > smallBytes) {
    const { printPages } = await import('./pages.ts');
    return printPages(context, request, output, { response, limit: firstKeys });
  }
  return printOne({ ...response, kvs: [...response.kvs] }, request, output);
}

/** Prints a complete response. Returns whether it has keys. */
export async function printOne(
  response: RangeResponse,
  request: Init<RangeRequest>,
  { print }: Pick<RangeOutput, 'print'>,
): Promise<boolean> {
  await print(response);
  return request.count_only === true ? response.count > 0n : response.kvs.length > 0;
}

/** Whether the range can be read in pages. That requires key order, and no sorting, filter or limit. */
const hasPages = (request: Init<RangeRequest>): boolean =>
  (request.range_end?.length ?? 0) > 0 &&
  request.sort_order === RangeRequest_SortOrder.NONE &&
  request.sort_target === RangeRequest_SortTarget.KEY &&
  !request.limit &&
  !request.count_only &&
  !request.min_create_revision &&
  !request.max_create_revision &&
  !request.min_mod_revision &&
  !request.max_mod_revision;
