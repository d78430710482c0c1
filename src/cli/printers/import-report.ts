import type { ImportReport as Counts } from '../../operations/transfer/index.ts';

/** What an import did, or with `--dry-run` would do. */
export type ImportReport = Counts & { readonly isDryRun: boolean };
