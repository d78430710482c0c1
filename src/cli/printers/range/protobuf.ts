import { kv } from '../../../protocol/wire/services/kv.ts';
import type { PrinterOptions } from '../options.ts';
import type { RangePrinter } from './range-printer.ts';

/** The encoding of a message is that of its fields, one after the other. */
export function packedProtobuf({ out }: Pick<PrinterOptions, 'out'>): RangePrinter {
  const write = (bytes: Uint8Array): void => {
    if (bytes.length > 0) out.write(bytes);
  };
  const nothing = { header: undefined, kvs: [], more: false, count: 0n };
  return {
    begin: (header) => write(kv.range.encodeResponse({ ...nothing, header })),
    keys: (kvs) => kvs.encoded().forEach(write),
    end: (count) => write(kv.range.encodeResponse({ ...nothing, count })),
  };
}
