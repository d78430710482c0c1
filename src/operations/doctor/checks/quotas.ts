/** Compares the members' quotas, so that no fix removes data while one member merely has too small a quota. */
import { formatSize } from '../../../base/index.ts';
import { withMetrics } from '../../cluster/index.ts';
import type { Facts } from '../facts.ts';
import { memberName } from '../finding.ts';

/**
 * Whether a database is far enough below its quota. A request raises NOSPACE if it would exceed the quota, so even the
 * largest requests must fit.
 */
const hasRoom = (size: number, quota: number): boolean => size < 0.8 * quota && quota - size > 16_000_000;

export interface Room {
  /** The fix that gives the full members the largest quota. Undefined if every database has room already. */
  readonly quotaFix: string | undefined;
}

/** Returns undefined unless every member's database is known to have room within the largest quota in the cluster. */
export async function roomInLargestQuota(facts: Facts): Promise<Room | undefined> {
  const databases = (await facts.metrics()).flatMap(({ state: { member, status }, metrics }) => {
    const quota = Number(withMetrics(status, metrics.samples ?? []).dbSizeQuota ?? 0n);
    return quota > 0 ? { name: memberName(member), size: Number(status.dbSize), quota } : [];
  });
  if (facts.isBehindProxy || databases.length < facts.members.length) return undefined;
  const largest = Math.max(...databases.map(({ quota }) => quota));
  if (!databases.every(({ size }) => hasRoom(size, largest))) return undefined;
  const full = databases.filter(({ size, quota }) => !hasRoom(size, quota));
  if (full.length === 0) return { quotaFix: undefined };
  const small = full.map(({ name, quota }) => `${name} (${formatSize(quota)})`).join(' and ');
  return {
    quotaFix: `the members' quotas differ: restart ${small} with --quota-backend-bytes=${largest}, which is the largest quota in the cluster`,
  };
}
