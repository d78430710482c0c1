import type { CallBounds, Client } from '../../../client/index.ts';
import {
  type FirstPage,
  isLate,
  isTooLarge,
  type PageOfKeys,
  pagesAfter,
  type ReadRange,
  readPages,
} from '../../../client/pages.ts';
import type { Init, KeyValue, RangeRequest, RangeResponse } from '../../../protocol/wire/index.ts';
import { type PackedRange, packedRange } from '../../../protocol/wire/packed-range.ts';
import type { Context } from '../../program/context.ts';
import type { Output } from '../../io/io.ts';
import type { GetPrintOptions } from '../../printers/index.ts';
import { type RangePrinter, rangePrinterFor } from '../../printers/range/index.ts';
import { withSpooledOutput } from '../../io/spooled-output.ts';
import { hintAtDecode } from '../../command-parts/values/printer.ts';
import type { PrintRange } from '../../command-parts/values/print.ts';

export interface RangeOutput {
  /** Prints a whole range. */
  readonly print: PrintRange;
  /** Set if values are printed as stored. Most formats can then print a range in parts. */
  readonly plain: GetPrintOptions | undefined;
}

/**
 * `get` uses larger pages than other commands, because it needs all keys anyway and each round trip to a distant server
 * is slow.
 */
const pageSize = { keys: 500_000, bytes: 32 * 1024 * 1024 };
const MAX_ATTEMPTS = 3;

/**
 * Reads a range in pages at one revision, and prints it as one response. Returns whether the range has keys.
 * @param first the first page, or undefined if it exceeded the size limit
 */
export async function printPages(
  context: Context,
  client: Client,
  request: Init<RangeRequest>,
  { print, plain }: RangeOutput,
  first: FirstPage | undefined,
): Promise<boolean> {
  const { format, hex } = context.settings;
  const printAll = async (out: Output): Promise<boolean | undefined> => {
    const printer = plain && (await rangePrinterFor(format, { out, hex }, plain));
    return printer && printParts(context, client, request, printer, first);
  };
  // The memory buffer is large enough for the output of one page, so a temporary file is needed only if the program
  // that reads stdout falls behind.
  const found = await withSpooledOutput(context.io, printAll, 2 * pageSize.bytes);
  if (found !== undefined) {
    hintAtDecode(context, first?.response.kvs ?? []);
    return found;
  }
  const read = pageReader(context, client, ({ kv }) => kv.range);
  const range = first ? pagesAfter(read, request, first, pageSize) : await readPages(read, request, pageSize);
  const { header, count, pages } = range;
  const kvs: KeyValue[] = [];
  for await (const page of pages) for (const kv of page) kvs.push(kv);
  await print({ header, kvs, more: false, count });
  return kvs.length > 0;
}

async function printParts(
  context: Context,
  client: Client,
  request: Init<RangeRequest>,
  printer: RangePrinter,
  first: FirstPage | undefined,
): Promise<boolean> {
  const read = pageReader(context, client, ({ kv }) => kv.packedRange);
  const { header, count, pages } = first
    ? pagesAfter(read, request, { ...first, response: packed(first.response) }, pageSize)
    : await readPages(read, request, pageSize);
  let found = false;
  printer.begin(header);
  for await (const kvs of pages) {
    found ||= kvs.length > 0;
    printer.keys(kvs);
  }
  printer.end(count);
  return found;
}

const packed = (response: RangeResponse): PackedRange => packedRange.decode(packedRange.encodeResponse(response));

export const pageReader =
  <Kvs extends PageOfKeys>(
    context: Context,
    client: Client,
    methodOf: (client: Client) => (request: Init<RangeRequest>, bounds: CallBounds) => ReturnType<ReadRange<Kvs>>,
  ): ReadRange<Kvs> =>
  async (page) => {
    for (let attempt = 1; ; attempt++) {
      try {
        return await methodOf(client)(page, context.freshBounds());
      } catch (error) {
        // A page with one key cannot be made smaller. Request it again without our size limit for pages. A receive
        // limit that the user has set still applies.
        if (page.limit === 1n && isTooLarge(error)) {
          return methodOf(await context.client())(page, context.freshBounds());
        }
        // Timeouts are retried: the process may have been suspended with its pager, or a proxy may have chosen a member
        // without a quorum.
        if (!isLate(error) || attempt === MAX_ATTEMPTS) throw error;
      }
    }
  };
