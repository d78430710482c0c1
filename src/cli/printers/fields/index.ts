/** fields/: prints one `"Name" : value` line per field. Strings and bytes are quoted like Go's %q. */
import type { PrinterOptions } from '../options.ts';
import type { Printer } from '../printer.ts';
import { authPrinter } from './auth.ts';
import { clusterPrinter } from './cluster.ts';
import { kvPrinter } from './kv.ts';
import { printPage } from './page.ts';

export function fieldsPrinter(options: PrinterOptions): Partial<Printer> {
  const print = printPage(options);
  const printRenewal: Printer['leaseKeepAlive'] = ({ header, ID, TTL }) =>
    print((page) => {
      page.header(header);
      page.leaseId('ID', ID);
      page.field('TTL', TTL);
    });
  return {
    ...kvPrinter(options),
    ...clusterPrinter(options),
    ...authPrinter(options),
    leaseGrant: printRenewal,
    leaseKeepAlive: printRenewal,
    leaseRevoke: (_id, { header }) => print((page) => page.header(header)),
    leaseTimeToLive: ({ header, ID, TTL, grantedTTL, keys }) =>
      print((page) => {
        page.header(header);
        page.leaseId('ID', ID);
        page.field('TTL', TTL);
        page.field('GrantedTTL', grantedTTL);
        for (const key of keys) page.quoted('Key', key);
      }),
    leaseList: ({ header, leases }) =>
      print((page) => {
        page.header(header);
        for (const { ID } of leases) page.leaseId('ID', ID);
      }),
    snapshotStatus: ({ hash, revision, liveKeys, totalSize, version }) =>
      print((page) => {
        page.field('Hash', hash);
        page.field('Revision', revision);
        page.field('Keys', liveKeys);
        page.field('Size', totalSize);
        if (!page.isOldLayout) page.field('Version', version);
      }),
    offlineHashKv: ({ hash, hashRevision, compactRevision }) =>
      print((page) => {
        page.field('Hash', hash);
        page.field('Hash revision', hashRevision);
        page.field('Compact revision', compactRevision);
      }),
  };
}

/** Also prints reports, for commands whose reports have fields. */
export const fieldsReportPrinter = (options: PrinterOptions): Partial<Printer> => ({
  ...fieldsPrinter(options),
  report: (report) => printPage(options)((page) => report.fields?.(page)),
});
