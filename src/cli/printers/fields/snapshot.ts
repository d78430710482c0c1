import type { Printer, PrinterOptions } from '../printer.ts';
import { printPage } from './page.ts';

export function snapshotPrinter(options: PrinterOptions): Pick<Printer, 'snapshotStatus' | 'offlineHashKv'> {
  const print = printPage(options);
  return {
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
