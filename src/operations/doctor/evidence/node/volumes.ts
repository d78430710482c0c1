/** Judges the free space on the file systems of the member's database and write-ahead log. */
import { DEFAULT_QUOTA_BYTES } from '../../../../base/etcd/default-quota.ts';
import { sizeInUseOf } from '../databases.ts';
import { classified } from '../facts.ts';
import { valueOf, type Volume } from '../../../../host/machine/facts/index.ts';
import { type Situation, situations } from './situation.ts';

/** The size of a write-ahead log file. etcd preallocates each file, and exits if it cannot. */
export const SEGMENT_BYTES = 64_000_000;
/**
 * etcd normally keeps five log files and preallocates a sixth. If the log is much larger, it has entries that no
 * snapshot covers yet.
 */
export const USUAL_WAL_BYTES = 8 * SEGMENT_BYTES;
const LOW_SHARE = 0.05;

/** `copyBytes` is the size of the second database that `defrag` or a snapshot from the leader writes. */
export const volumes = classified(situations, async (situation, facts) => {
  const inUseBytes = situation.own && (await sizeInUseOf(facts, situation.own.member));
  return (situation.node.data?.volumes() ?? []).map((volume) => {
    const copyBytes = volume.databaseBytes === 0 ? 0 : inUseBytes || volume.databaseBytes;
    const values = { path: volume.path, free_bytes: volume.freeBytes, total_bytes: volume.totalBytes };
    return { volume, copyBytes, values, kind: classify(situation, volume, copyBytes) };
  });
});

function classify({ settings }: Situation, volume: Volume, copyBytes: number) {
  const { freeBytes, totalBytes, databaseBytes, hasFreeInodes } = volume;
  if (!hasFreeInodes) return 'no-inodes' as const;
  if (freeBytes < SEGMENT_BYTES) return 'full' as const;
  if (freeBytes < copyBytes + SEGMENT_BYTES) return 'no-room-for-copy' as const;
  if (freeBytes >= totalBytes * LOW_SHARE) return 'enough' as const;
  // A low percentage of free space is not a problem by itself. On a large disk, it can still be more than etcd could
  // ever fill, unless a negative quota has turned the limit off.
  const quota = Number(valueOf(settings, 'quota-backend-bytes')) || DEFAULT_QUOTA_BYTES;
  if (quota < 0) return 'low-without-quota' as const;
  const growthBytes = Math.max(quota - databaseBytes, 0) + USUAL_WAL_BYTES;
  return freeBytes < growthBytes ? ('low' as const) : ('enough' as const);
}
