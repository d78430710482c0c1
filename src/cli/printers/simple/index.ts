/** simple/: the default format. Prints keys and values as raw bytes, and a short text for other responses. */
import type { Printer, PrinterOptions } from '../printer.ts';
import { authPrinter } from './auth.ts';
import { clusterPrinter } from './cluster.ts';
import { contextPrinter } from './context.ts';
import { sayDoctor } from './doctor.ts';
import { kvPrinter } from './kv.ts';
import { leasePrinter } from './lease.ts';
import { memberPrinter } from './member.ts';
import { snapshotPrinter } from './snapshot.ts';
import { usagePrinter } from './usage.ts';

export function simplePrinter(
  options: PrinterOptions,
): Omit<
  Printer,
  'outcome' | 'line' | 'defrag' | 'replacement' | 'alarmResolution' | 'imported' | 'rollback' | `decoded${string}`
> {
  return {
    ...kvPrinter(options),
    ...leasePrinter(options),
    ...memberPrinter(options),
    ...clusterPrinter(options),
    ...snapshotPrinter(options),
    ...usagePrinter(options),
    ...contextPrinter(options),
    ...authPrinter(options),
    report: (report) => options.out.write(`${report.lines().join('\n')}\n`),
    doctor: (report) => sayDoctor(report, options),
  };
}
