import { prefixRange } from '../../../base/index.ts';
import { type ListedEntry, listEntries } from '../../../offline/rescue/index.ts';
import { defineCommand } from '../../program/command.ts';
import { badArgs, commandError } from '../../errors/errors.ts';
import { bool, freeText, uint64 } from '../../flags/index.ts';
import { entriesReport } from './reports.ts';
import { only } from '../../command-parts/arguments.ts';
import { keyBytes } from '../../command-parts/ranges.ts';
import { realFiles, walDirFlag } from './rescue.ts';

const flags = {
  walDir: walDirFlag,
  key: freeText('', 'list only the entries that write, delete or compare this key', { empty: 'meaningful' }),
  prefix: bool(false, 'treat --key as a prefix'),
  fromIndex: uint64(0n, 'first index to list'),
  toIndex: uint64(0n, 'last index to list (0: the end of the log)'),
} as const;

export const command = defineCommand({
  usage: '<data-dir|wal-dir>',
  flags,
  offline: true,
  prints: () => ['report'],
  options({ walDir, key, prefix, fromIndex, toIndex }, parsed) {
    const dataDir = only(parsed, 'wal requires exactly one data directory');
    const hasKey = parsed.given.has('key');
    if (prefix && !hasKey) throw badArgs('--prefix requires --key');
    if (toIndex > 0n && toIndex < fromIndex) throw badArgs('--to-index must not be less than --from-index');
    const keys = prefix ? prefixRange(keyBytes(key)) : { key: keyBytes(key) };
    return {
      dataDir,
      walDir: walDir || undefined,
      fromIndex,
      toIndex: toIndex || undefined,
      keys: hasKey ? keys : undefined,
    };
  },
  async run({ print, settings }, options) {
    // A table needs all rows for the widths of its columns.
    const rows: ListedEntry[] | undefined = settings.format === 'table' ? [] : undefined;
    const { damages, fix } = await listEntries(realFiles, options, (entry) => {
      if (rows) rows.push(entry);
      else print.report(entriesReport([entry]));
    });
    if (rows) print.report(entriesReport(rows));
    if (damages.length === 0) return;
    throw commandError('the log is damaged, so entries may be missing', [...damages, fix]);
  },
});
