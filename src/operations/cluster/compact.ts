import type { CallBounds } from '../../client/index.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import { readLinearizable } from './probe.ts';

/** Reads the revision of the cluster. Without a linearizable read, a member's status may have an older one. */
export async function latestRevision(access: ClusterAccess): Promise<bigint> {
  const client = await access.client();
  const header =
    (await readLinearizable(client, access.freshBounds())) ??
    (await client.maintenance.status(access.freshBounds())).header;
  return header?.revision ?? 0n;
}

/**
 * Compacts the history. With `physical`, waits until it is removed from the database of the member that answers.
 * @param keep the number of revisions to leave
 * @param freshBounds limits the compaction itself
 * @returns the revision up to which the history is compacted, perhaps by an earlier compaction; 0 if none is old enough
 */
export async function compactLatest(
  access: ClusterAccess,
  { keep, physical }: { readonly keep: bigint; readonly physical: boolean },
  freshBounds: () => CallBounds,
): Promise<bigint> {
  const revision = (await latestRevision(access)) - keep;
  if (revision <= 0n) return 0n;
  const { kv } = await access.client();
  try {
    await kv.compact({ revision, physical }, freshBounds());
  } catch (error) {
    const { isCompacted } = await import('../../client/pages.ts');
    if (!isCompacted(error)) throw error;
  }
  return revision;
}
