/** table/: prints tables with box-drawing characters. On a terminal, tables are fitted to its width. */
import type { Printer, PrinterOptions } from '../printer.ts';
import { factTable } from '../report.ts';
import { hashKvRows, healthRows, offlineHashRows, snapshotRows } from '../rows.ts';
import { statusRows } from '../status-columns.ts';
import { authTables } from './auth.ts';
import { clusterTables } from './cluster.ts';
import { kvTables } from './kv.ts';
import { leaseTables } from './lease.ts';
import { showTo } from './show.ts';

/** Every response has a table. What --decode prints is in decoded.ts, because few commands need it. */
export function tablePrinter(options: PrinterOptions): Omit<Printer, `decoded${string}`> {
  const { hex } = options;
  const show = showTo(options);
  return {
    ...kvTables(show, hex),
    ...leaseTables(show, hex),
    ...clusterTables(show),
    ...authTables(show, hex),
    outcome: (_text, facts) => {
      if (facts !== undefined) show(factTable(facts));
    },
    line: () => undefined,
    report: (report) => [report.table(options)].flat().forEach((table) => show({ texts: table.head, ...table })),
    endpointHealth: (list) => show(healthRows(list)),
    endpointStatus: (list) => show(statusRows(list)),
    endpointColumns: (list, columns) => show(statusRows(list, columns)),
    endpointHashKv: (list) => show(hashKvRows(list)),
    snapshotStatus: (status) => show(snapshotRows(status)),
    offlineHashKv: (hash) => show(offlineHashRows(hash)),
  };
}
