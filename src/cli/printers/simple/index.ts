/** simple/: the default format. Prints keys and values as raw bytes, and a short text for other responses. */
import type { Printer, PrinterOptions } from '../printer.ts';
import { offlineHashRows, type Rows, snapshotRows } from '../rows.ts';
import { authPrinter } from './auth.ts';
import { clusterPrinter } from './cluster.ts';
import { kvPrinter } from './kv.ts';
import { leasePrinter } from './lease.ts';
import { memberPrinter } from './member.ts';
import { reportPrinter } from './report.ts';

export function simplePrinter(options: PrinterOptions): Omit<Printer, 'outcome' | 'line' | `decoded${string}`> {
  const sayRows = ({ rows }: Rows): void => rows.forEach((row) => options.out.write(`${row.join(', ')}\n`));
  return {
    ...kvPrinter(options),
    ...leasePrinter(options),
    ...memberPrinter(options),
    ...clusterPrinter(options),
    ...authPrinter(options),
    ...reportPrinter(options),
    snapshotStatus: (status) => sayRows(snapshotRows(status)),
    offlineHashKv: (hash) => sayRows(offlineHashRows(hash)),
  };
}
