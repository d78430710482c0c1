import { allKeys } from '../../../base/index.ts';
import { PageFailures } from '../../../client/pages/page-failures.ts';
import {
  excessOf,
  type FirstPage,
  isLate,
  isTooLarge,
  type KeyPages,
  pagesAfter,
  readPage,
  readPages,
} from '../../../client/pages/pages.ts';
import type { Init, KeyValue, RangeRequest } from '../../../protocol/wire/index.ts';
import type { PackedKeyValues } from '../../../protocol/wire/packed-range.ts';
import type { Context } from '../../program/context.ts';
import type { GetPrintOptions } from '../../printers/index.ts';
import { type RangePrinter, rangePrinterFor } from '../../printers/range/index.ts';
import { type SpooledOutput, withSpooledOutput } from '../../io/spooled-output.ts';
import { hintAtDecode } from '../../command-parts/values/printer.ts';
import type { PrintRange } from '../../command-parts/values/print.ts';
import { incompleteOutput, pageReader, restarting } from './reading.ts';

export { isTooLarge } from '../../../client/pages/pages.ts';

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
/** Nothing is printed until this much has been read, so that `get` can still start again after a compaction. */
const HELD_BYTES = 8 * 1024 * 1024;
/** The number of keys in which Kubernetes' objects are looked for, to suggest --decode. */
const HINT_KEYS = 1000;

type Range = KeyPages<PackedKeyValues>;

/** The first page, or the error which says that it was too large. */
type FirstOutcome = FirstPage<PackedKeyValues> | { readonly error: Error; readonly limit: number };

/** Reads a range in pages at one revision, and prints it as one response. Returns whether the range has keys. */
export async function printPages(
  context: Context,
  request: Init<RangeRequest>,
  { print, plain }: RangeOutput,
  first: FirstOutcome,
): Promise<boolean> {
  const { format, hex } = context.settings;
  const open = (start: number): Promise<Range> => {
    if (start === 1) return continueAfter(context, request, first);
    return start === 2 ? readAtOnce(context, request) : readPages(pageReader(context, request), request, pageSize);
  };
  const printAll = async (out: SpooledOutput): Promise<KeyValue[] | undefined> => {
    const printer = plain && rangePrinterFor(format, { out, hex }, plain);
    if (printer === undefined) return undefined;
    const range = await restarting(request, async (start) => holdBack(await open(start)));
    return printParts(request, printer, out, range);
  };
  // The memory buffer is large enough for the output of one page, so a temporary file is needed only if the program
  // that reads stdout falls behind.
  const sample = await withSpooledOutput(context.io, printAll, 2 * pageSize.bytes);
  if (sample !== undefined) {
    hintAtDecode(context, sample);
    return sample.length > 0;
  }
  const response = await restarting(request, async (start) => {
    const { header, count, pages } = await open(start);
    const kvs: KeyValue[] = [];
    for await (const page of pages) for (const kv of page) kvs.push(kv);
    return { header, kvs, more: false, count };
  });
  await print(response);
  return response.kvs.length > 0;
}

async function continueAfter(context: Context, request: Init<RangeRequest>, first: FirstOutcome): Promise<Range> {
  const read = pageReader(context, request);
  if ('response' in first) return pagesAfter(read, request, first, pageSize);
  const failures = new PageFailures();
  failures.failed(first.limit, excessOf(first.error));
  const page = await readPage(read, { ...allKeys(), ...request }, first.limit, failures);
  return pagesAfter(read, request, { ...page, failures }, pageSize);
}

/** Sends a single request, as Go's etcdctl does. No compaction can break it, however often the cluster is compacted. */
async function readAtOnce(context: Context, request: Init<RangeRequest>): Promise<Range> {
  const read = pageReader(context, request);
  const { kv } = await context.client();
  try {
    const response = await kv.packedRange(request, context.freshBounds());
    return pagesAfter(read, request, { response, limit: response.kvs.length }, pageSize);
  } catch (error) {
    if (!isTooLarge(error) && !isLate(error)) throw error;
    return readPages(read, request, pageSize);
  }
}

/** Returns the same range once its first megabytes have arrived. */
async function holdBack(range: Range): Promise<Range> {
  const iterator = range.pages[Symbol.asyncIterator]();
  const held: PackedKeyValues[] = [];
  for (let bytes = 0; bytes < HELD_BYTES;) {
    const next = await iterator.next();
    if (next.done === true) break;
    held.push(next.value);
    bytes += next.value.byteLength;
  }
  async function* pages(): AsyncGenerator<PackedKeyValues> {
    for (let page = held.shift(); page !== undefined; page = held.shift()) yield page;
    yield* { [Symbol.asyncIterator]: () => iterator };
  }
  return { ...range, pages: pages() };
}

/** Returns some of the first pairs. */
async function printParts(
  request: Init<RangeRequest>,
  printer: RangePrinter,
  out: SpooledOutput,
  { header, count, pages }: Range,
): Promise<KeyValue[]> {
  const sample: KeyValue[] = [];
  let printed = 0;
  printer.begin(header);
  try {
    for await (const kvs of pages) {
      if (printed === 0) for (const kv of kvs) if (sample.push(kv) === HINT_KEYS) break;
      printer.keys(kvs);
      printed += kvs.length;
      await out.ready();
    }
  } catch (error) {
    throw incompleteOutput(error, request, printed, count);
  }
  printer.end(count);
  return sample;
}
