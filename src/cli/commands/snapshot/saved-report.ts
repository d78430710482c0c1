import { formatSize } from '../../../base/index.ts';
import type { SavedSnapshot } from '../../../operations/backup/index.ts';
import type { SavedJson } from '../../printers/documents/snapshots.ts';
import { jsonObject } from '../../printers/shapes/struct.ts';
import { factTable, type Report } from '../../printers/report.ts';

export const savedReport = ({
  path,
  size,
  sha256,
  revision,
  keys,
  removed,
  isCurrent,
  warnings,
}: SavedSnapshot): Report => ({
  lines: () => [path],
  shape: () =>
    jsonObject<SavedJson>({
      path,
      size,
      sha256,
      revision,
      keys,
      removed,
      current: isCurrent,
      warnings: warnings.map(({ text }) => text),
    }),
  table: () => factTable({ file: path, size: formatSize(size), revision, keys, sha256, removed }),
});
