/** table/: prints tables with box-drawing characters. On a terminal, tables are fitted to its width. */
import type { Printer, PrinterOptions } from '../printer.ts';
import { contextFieldRows, contextRows } from '../context-rows.ts';
import { doctorRows } from '../doctor-rows.ts';
import { hashKvRows, healthRows, type Rows } from '../rows.ts';
import {
  changeRows,
  groupRows,
  offlineHashRows,
  problemRows,
  restoredRows,
  snapshotRows,
  verificationRows,
} from '../snapshot-rows.ts';
import { keptRows } from '../saved-snapshot.ts';
import { statusRows } from '../status-columns.ts';
import { usageRows } from '../usage-rows.ts';
import { authTables } from './auth.ts';
import { clusterTables } from './cluster.ts';
import { jobTables } from './jobs.ts';
import { kvTables } from './kv.ts';
import { leaseTables } from './lease.ts';
import { showTo } from './show.ts';

/** The titles of columns with keys or parts of them. */
const keyTitles = ['KEY', 'NAME', 'PREFIX', 'NAMESPACE', 'KIND'];

/** Every response has a table. What --decode prints is in decoded.ts, because few commands need it. */
export function tablePrinter(options: PrinterOptions): Omit<Printer, 'report' | `decoded${string}`> {
  const { hex } = options;
  const show = showTo(options);
  const showKeys = ({ head, rows }: Rows): void => show({ head, rows, texts: keyTitles });
  return {
    ...kvTables(show, hex),
    ...leaseTables(show, hex),
    ...clusterTables(show),
    ...authTables(show, hex),
    ...jobTables(show),
    endpointHealth: (list) => show(healthRows(list)),
    endpointStatus: (list) => show(statusRows(list)),
    endpointColumns: (list, columns) => show(statusRows(list, columns)),
    endpointHashKv: (list) => show(hashKvRows(list)),
    doctor: (report) => show(doctorRows(report)),
    snapshotFiles: (list) => show(keptRows(list)),
    snapshotStatus: (status) => show(snapshotRows(status)),
    snapshotVerify: (verification) => {
      show(verificationRows(verification));
      if (verification.problems.length > 0) show(problemRows(verification));
    },
    snapshotRestore: (restored) => show(restoredRows(restored)),
    snapshotDiff: (changes) => showKeys(changeRows(changes, hex)),
    snapshotList: (groups) => showKeys(groupRows(groups, hex)),
    snapshotUsage: (groups) => showKeys(groupRows(groups, hex)),
    offlineHashKv: (hash) => show(offlineHashRows(hash)),
    usage: (usage) => showKeys(usageRows(usage, hex)),
    contextList: (list) => show(contextRows(list)),
    contextShow: (entry) => show(contextFieldRows(entry)),
  };
}
