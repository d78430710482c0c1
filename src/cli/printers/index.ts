/**
 * printers/: prints every response in every output format. `createPrinter` returns the printer for
 * a command's settings. It rejects a format that does not support the command's responses before
 * any request is sent. Each format is loaded on demand.
 *
 * Keys and values are printed as raw bytes where the format allows it. Output is buffered to keep
 * the number of writes small.
 */
export { createPrinter } from './create.ts';
export type { EndpointHealth, EndpointStatus } from './endpoints.ts';
export type { PrinterOptions, Writer } from './options.ts';
export type {
  Format,
  GetPrintOptions,
  PrintedEvent,
  PrintedUpdate,
  Printer,
  PrinterMethod,
  RemainingTtls,
} from './printer.ts';
export type { Facts } from './report.ts';
