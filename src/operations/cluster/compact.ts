import type { CallBounds } from '../../client/index.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import { readLinearizable } from './probe.ts';

/** Reads the cluster's revision with a linearizable read, because a member's status may report an older revision. */
export async function latestRevision(access: ClusterAccess): Promise<bigint> {
  const client = await access.client();
  const header =
    (await readLinearizable(client, access.freshBounds())) ??
    (await client.maintenance.status(access.freshBounds())).header;
  return header?.revision ?? 0n;
}

/**
 * Compacts the history. With `physical`, waits until the answering member has removed the history from its database.
 * @param keep the number of revisions to keep
 * @param freshBounds returns the deadline for the compaction request
 * @returns the revision up to which the history is now compacted, even if an earlier compaction did that, or 0 if no
 * revision is old enough
 */
export async function compactLatest(
  access: ClusterAccess,
  { keep, physical }: { readonly keep: bigint; readonly physical: boolean },
  freshBounds: () => CallBounds,
): Promise<bigint> {
  return compactTo(access, { revision: (await latestRevision(access)) - keep, physical }, freshBounds);
}

/** Like `compactLatest`, up to a given revision. */
export async function compactTo(
  access: ClusterAccess,
  { revision, physical }: { readonly revision: bigint; readonly physical: boolean },
  freshBounds: () => CallBounds,
): Promise<bigint> {
  if (revision <= 0n) return 0n;
  const { kv } = await access.client();
  try {
    await kv.compact({ revision, physical }, freshBounds());
  } catch (error) {
    const { isCompacted } = await import('../../client/pages/pages.ts');
    if (!isCompacted(error)) throw error;
  }
  return revision;
}
