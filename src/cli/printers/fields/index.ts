/** fields/: prints one `"Name" : value` line per field. Strings and bytes are quoted like Go's %q. */
import type { Printer, PrinterOptions } from '../printer.ts';
import { authPrinter } from './auth.ts';
import { clusterPrinter } from './cluster.ts';
import { kvPrinter } from './kv.ts';
import { leasePrinter } from './lease.ts';
import { printPage } from './page.ts';
import { snapshotPrinter } from './snapshot.ts';

export function fieldsPrinter(options: PrinterOptions): Partial<Printer> {
  return {
    ...kvPrinter(options),
    ...leasePrinter(options),
    ...clusterPrinter(options),
    ...snapshotPrinter(options),
    ...authPrinter(options),
  };
}

/** Also prints reports, for commands whose reports have fields. */
export const fieldsReportPrinter = (options: PrinterOptions): Partial<Printer> => ({
  ...fieldsPrinter(options),
  report: (report) => printPage(options)((page) => report.fields?.(page)),
});
