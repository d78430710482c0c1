/**
 * range/: prints a range in parts as it arrives, without creating an object for each key. The output is the same as
 * `Printer.get` gives for the whole range.
 */
import type { PrinterOptions } from '../options.ts';
import type { GetPrintOptions } from '../printer.ts';
import { packedFields } from './fields.ts';
import { packedJson } from './json.ts';
import { packedProtobuf } from './protobuf.ts';
import type { RangePrinter } from './range-printer.ts';
import { packedSimple } from './simple.ts';

export type { RangePrinter };

/** Returns undefined if the format needs to know all keys first. */
export function rangePrinterFor(
  format: string,
  options: Pick<PrinterOptions, 'out' | 'hex'>,
  how: GetPrintOptions,
): RangePrinter | undefined {
  switch (format) {
    case 'simple':
      return packedSimple(options, how);
    case 'json':
      return packedJson(options);
    case 'fields':
      return packedFields(options);
    case 'protobuf':
      return packedProtobuf(options);
    default:
      return undefined;
  }
}
