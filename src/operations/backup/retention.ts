import { DAY_MS } from '../../base/day.ts';
import { groupBy } from '../../base/group-by.ts';
import type { BackupFile } from './files.ts';

/** How many snapshots to keep. If all fields are 0, no snapshot is removed. */
export interface Retention {
  readonly last: number;
  readonly daily: number;
  readonly weekly: number;
}

export const hasRules = ({ last, daily, weekly }: Retention): boolean => Math.max(last, daily, weekly) > 0;

const dayOf = ({ savedAt }: BackupFile): number => Math.floor(savedAt.getTime() / DAY_MS);
/** Weeks begin on Monday, and the first day of the epoch was a Thursday. */
const weekOf = (file: BackupFile): number => Math.floor((dayOf(file) + 3) / 7);

/**
 * Returns the snapshots to remove, because no rule keeps them. The newest snapshot is always kept.
 * @param files valid snapshots with no restore or wipe of the cluster between them, the newest first
 */
export function outdated(files: readonly BackupFile[], { last, daily, weekly }: Retention): readonly BackupFile[] {
  const kept = new Set([
    ...files.slice(0, Math.max(1, last)),
    ...newestOfEach(files, dayOf).slice(0, daily),
    ...newestOfEach(files, weekOf).slice(0, weekly),
  ]);
  return files.filter((file) => !kept.has(file));
}

const newestOfEach = (files: readonly BackupFile[], periodOf: (file: BackupFile) => number): BackupFile[] =>
  [...groupBy(files, (file) => String(periodOf(file))).values()].map(([newest]) => newest);
