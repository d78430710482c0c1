import { GrpcError } from '../../protocol/grpc/index.ts';
import { hasReason } from '../reasons.ts';
import { mayBeLost } from '../retry.ts';
import type { Read } from './history.ts';

/**
 * Whether the last compaction was at exactly this revision. etcd cancels a watch from an earlier revision by itself.
 * @param key a key that the user may read
 * @throws GrpcError if the cluster did not respond
 */
export async function isCompactedRevision(revision: bigint, key: Uint8Array, read: Read): Promise<boolean> {
  const isGone = (at: bigint): Promise<boolean> =>
    read({ key, revision: at, count_only: true }).then(
      () => false,
      (error: unknown) => {
        if (!(error instanceof GrpcError) || mayBeLost(error)) throw error;
        return hasReason(error.details, 'compacted');
      },
    );
  return (await isGone(revision - 1n)) && !(await isGone(revision));
}
