import type { MemberStatus } from '../cluster/index.ts';
import { freeBytes } from './report.ts';

/** `--min-free`: the least that a member has to give back. Both have to be reached. */
export interface MinFree {
  readonly bytes: bigint;
  /** Per cent of the file. */
  readonly percent: number;
}

/** Which members are left out of a defragmentation. */
export interface Thresholds {
  readonly minFree: MinFree;
  /** `--max-usage` in per cent of the quota: from there on `minFree` does not count. */
  readonly maxUsage: number | undefined;
}

export const noThresholds: Thresholds = { minFree: { bytes: 0n, percent: 0 }, maxUsage: undefined };

export const hasMinFree = ({ minFree }: Thresholds): boolean => minFree.bytes > 0n || minFree.percent > 0;

/**
 * Whether a member is known to have too little to give back.
 * @param quota of the database in bytes; zero or less if there is none. If it is unknown, the member may be full.
 */
export function isSkipped(status: MemberStatus, quota: bigint | undefined, { minFree, maxUsage }: Thresholds): boolean {
  const size = Number(status.dbSize);
  if (maxUsage !== undefined && (quota === undefined || (quota > 0n && size * 100 >= Number(quota) * maxUsage)))
    return false;
  const free = freeBytes(status);
  if (free === undefined) return false;
  return free < minFree.bytes || Number(free) * 100 < size * minFree.percent;
}
