import type { ResponseHeader } from '../../protocol/wire/index.ts';

/** Creates a header that contains only the revision. The member fills in the ids and the term. */
export function headerAt(revision: bigint): ResponseHeader {
  return { cluster_id: 0n, member_id: 0n, revision, raft_term: 0n };
}
